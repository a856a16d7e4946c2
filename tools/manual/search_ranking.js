// mdBook either requires every word of a query, or lets one frequent word outrank a full match.
// This lists every section that has any of the words, and first those that have the most.
// make_manual.py appends this file to searchindex.js.
{
  const { Index, tokenizer } = Reflect.get(globalThis, "elasticlunr");
  const search = Index.prototype.search;
  Index.prototype.search = function (/** @type {string} */ query, /** @type {unknown} */ options) {
    const counts = new Map();
    for (const word of new Set(tokenizer(query)))
      for (const { ref } of search.call(this, word, options))
        counts.set(ref, (counts.get(ref) ?? 0) + 1);
    /** @type {{ ref: string }[]} */
    const hits = search.call(this, query, options);
    return hits.sort((a, b) => counts.get(b.ref) - counts.get(a.ref));
  };
}

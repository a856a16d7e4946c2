// Builds elements. Whatever comes from a run or a client enters the page as text, never as markup.
'use strict';

var Fencepost = {};

Fencepost.dom = (() => {
  /**
   * Skips attributes that are false or undefined, and children that are falsy but not 0.
   * A function is added as the listener for the event of that name.
   * @param {string} selector a tag with its classes: "li.batch.open"
   * @param {Record<string, string | number | boolean | undefined | ((event: any) => void)>} attributes
   * @param {...unknown} children
   */
  function element(selector, attributes, ...children) {
    const [tag, ...classes] = selector.split('.');
    const it = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
      if (value === false || value === undefined) continue;
      if (typeof value === 'function') it.addEventListener(name, value);
      else if (name === 'style') it.style.cssText = String(value);
      else it.setAttribute(name, value === true ? '' : String(value));
    }
    if (classes.length > 0) it.classList.add(...classes.filter(Boolean));
    return fill(it, children);
  }

  /** @param {HTMLElement} parent @param {...unknown} children */
  function fill(parent, ...children) {
    parent.replaceChildren();
    for (const child of children.flat(Infinity))
      if (child || child === 0) parent.append(child instanceof Node ? child : String(child));
    return parent;
  }

  /** @param {number} level @param {...unknown} children */
  const heading = (level, ...children) => element(`h${Math.min(level, 6)}.label`, {}, children);

  /**
   * Lets a long name wrap after its underscores.
   * @param {string} name
   */
  const breakable = name => name.split(/(?<=_)/).map(part => [part, element('wbr', {})]);

  /**
   * A <details> that stays open when it is drawn again.
   * @param {Set<string>} opened
   * @param {string} key
   * @param {string} summary
   * @param {unknown} content
   */
  const folded = (opened, key, summary, content) =>
    element(
      `details.${key}`,
      {open: opened.has(key)},
      // The event `toggle` comes later, and so can miss a redraw.
      element(
        'summary',
        {
          'data-key': key,
          click: event => opened[event.currentTarget.parentElement.open ? 'delete' : 'add'](key),
        },
        summary,
      ),
      content,
    );

  return {element, fill, heading, breakable, folded};
})();

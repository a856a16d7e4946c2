// The arrow keys scroll a wide table, code block or diagram. mdBook would leave the page instead.
for (const block of document.querySelectorAll(".table-wrapper, pre > code"))
  if (block.scrollWidth > block.clientWidth) block.setAttribute("tabindex", "0");
document.querySelector("main")?.addEventListener("keydown", (event) => {
  if (event.key.startsWith("Arrow")) event.stopPropagation();
});

// Draws the page's ```mermaid blocks. Only a page that has one loads the library.
{
  const blocks = [...document.querySelectorAll("pre:has(> code.language-mermaid)")];
  const drawDiagrams = async () => {
    const mermaid = Reflect.get(globalThis, "mermaid");
    mermaid.initialize({ startOnLoad: false, theme: "neutral", suppressErrorRendering: true });
    for (const [index, block] of blocks.entries()) {
      const text = block.querySelector("code")?.textContent;
      const diagram = document.createElement("div");
      diagram.className = "diagram";
      diagram.tabIndex = 0; // it scrolls on a phone
      diagram.innerHTML = (await mermaid.render(`diagram-${index}`, text)).svg;
      block.replaceWith(diagram);
    }
    // The diagrams have moved the headings below them.
    document.querySelector(":target")?.scrollIntoView();
  };
  if (blocks.length && document.currentScript instanceof HTMLScriptElement) {
    const library = document.createElement("script");
    library.src = new URL("../mermaid.js", document.currentScript.src).href;
    library.onload = drawDiagrams;
    document.head.append(library);
  }
}

#!/usr/bin/env python3
"""Builds the project's manual, and small manuals with one mistake each."""

import functools
import sys
import tempfile
from pathlib import Path

from shell import ROOT, run

sys.path[:0] = [str(ROOT / it) for it in ("tests/interop", "tests/course", "tools/manual")]
import cases
from download import download
from make_manual import make_manual
from manual_reader import (
    QUICK_CHECKS,
    Page,
    Reader,
    answers_to_workers,
    manual_diagrams_are_drawn,
    manual_links_lead_to_files,
)

CONTENTS = "tools/manual/CONTENTS.md"
PROJECT = {
    "LICENSE": "A licence",
    CONTENTS: "# Manual\n\n## Task\n\n* [A](../../a.md): why\n  * [B](../../b/README.md)\n",
    "a.md": "# A\n",
    "b/README.md": "# B\n\n## `P.end_txn`: what's new?\n\n## Twice\n\n## Twice\n",
    "c/my code.h": "#include <vector>\n</pre><script>&amp;\n",
    "scenarios/exercises/x/exercise.yaml": "PUBLIC",
    "scenarios/exercises/x/solution.md": "SECRET",
    "scenarios/exercises/x/alternatives/other.yaml": "SECRET",
    "scenarios/exercises/draft/solution.yaml": "SECRET",
    "my-exercises/exam/exercise.yaml": "PUBLIC",
    "my-exercises/exam/solution.md": "SECRET",
    "my-exercises/exam/cheats/skip.yaml": "SECRET",
    ".github/pull_request_template.md": "# Not a page",
}
MISTAKES = [
    ({"a.md": "[x](gone.md)"}, "a.md: gone.md does not exist"),
    ({"a.md": "[x][1]\n\n[1]: c/gone.h"}, "a.md: c/gone.h does not exist"),
    ({"a.md": "![x](gone.png)"}, "a.md: gone.png does not exist"),
    ({"a.md": "[x](..)"}, "a.md: .. does not exist"),
    ({"a.md": "[x](#gone)"}, "a.md: a.md has no anchor #gone"),
    ({"a.md": "[x](b/README.md#twice-2)"}, "a.md: b/README.md has no anchor #twice-2"),
    ({"a.md": "![x](https://example.org/x.png)"}, "another host"),
    ({"a.md": "Name the <topic> here."}, "`<topic>` found in `a.md`"),
    ({"a.md": "[x](scenarios/exercises/x/solution.md)"}, "gives away a solution"),
    ({"a.md": "[x](c)", "c/a.b.txt": "1", "c/a-b.txt": "2"}, "would both become"),
    ({"c/new.md": "# New"}, "c/new.md has no place"),
    ({CONTENTS: PROJECT[CONTENTS] + "* [C](../../c.md)"}, "c.md is not a page"),
    ({CONTENTS: PROJECT[CONTENTS] + "* [A](../../a.md)"}, "a.md is listed twice"),
]
GITHUB_MARKDOWN = """\
# A
A list needs no blank line:
* --flag "quoted" `<topic>` {{#include x}}
  * nested

| a | b |
|---|---|
| `x\\|y` | [1](b/README.md#pend_txn-whats-new) [2](b#twice-1) [3](c) |

    auto f = [](int it) { return "<a href="gone">"; };

```mermaid
sequenceDiagram
  A->>B: EndTxn
```
"""


def write_project(work, changes):
    root = Path(tempfile.mkdtemp(dir=work))
    for name, text in (PROJECT | changes).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


def build(root):
    make_manual(root, root / "build/manual", has_course=False)
    return root / "build/manual"


def refusal(root, output):
    try:
        make_manual(root, output, has_course=False)
    except ValueError as error:
        return str(error)
    return "it was built"


def each_mistake_fails_the_build_and_keeps_the_last_manual(work):
    manual = build(write_project(work, {}))
    before = (manual / "a.html").read_text()
    for changes, expected in MISTAKES:
        message = refusal(write_project(work, changes), manual)
        assert expected in message, (expected, message)
        assert (manual / "a.html").read_text() == before


def only_a_manual_is_replaced(work):
    root = write_project(work, {})
    stale = build(root) / "stale.html"
    stale.touch()
    build(root)
    assert not stale.exists()
    assert "holds other files" in refusal(root, root / "c")
    assert (root / "c/my code.h").exists()


def markdown_is_read_as_on_github(work):
    manual = build(write_project(work, {"a.md": GITHUB_MARKDOWN}))
    text = "".join(Page(manual / "a.html").texts)
    for part in ('--flag "quoted" <topic> {{#include x}}', "x|y", '<a href="gone">'):
        assert part in text, part
    content = (manual / "a.html").read_text().split("<main>")[1]
    assert [content.count(it) for it in ("<ul>", "<td>", '"language-mermaid"')] == [2, 2, 1]
    assert PROJECT["c/my code.h"] in Page(manual / "source/c/my code-h.html").texts
    manual_links_lead_to_files(manual)
    manual_diagrams_are_drawn(manual)


def search_finds_names_inside_expressions(work):
    manual = build(write_project(work, {"a.md": "# A\n\nCall `it.set_timer(time::Deadline)`."}))
    with Reader((manual / "index.html").as_uri() + "?search=set_timer+Deadline") as reader:
        reader.until("document.querySelector('#mdbook-searchresults a[href^=a]')")


def search_lists_the_sections_with_the_most_words_first(work):
    pages = {"a.md": "# Zombie\n\nzombie zombie", "b/README.md": "# B\n\nAn epoch stops a zombie."}
    manual = build(write_project(work, pages))
    links = "[...document.querySelectorAll('#mdbook-searchresults a')]"
    with Reader((manual / "index.html").as_uri() + "?search=zombie+epoch+absent") as reader:
        reader.until(f"{links}.length")
        assert reader.ask(f"{links}.map(it => it.hash)") == ["#b", "#zombie"]


def images_and_documents_are_copied(work):
    files = {"c/a.JPEG": "\0JFIF", "c/b.webp": "RIFF\0", "c/c.pdf": "%PDF", "c/d.SVG": "<svg/>"}
    links = "".join(f"[x](/{it}) " for it in files)
    contents = PROJECT[CONTENTS] + "- [Week 1](../../b/Week%201.md)\n"
    manual = build(write_project(work, files | {CONTENTS: contents, "b/Week 1.md": links}))
    assert {it: (manual / "source" / it).read_text() for it in files} == files
    manual_links_lead_to_files(manual)


def answers_are_left_out_however_their_heading_is_typed(work):
    for heading in ("## Reference Answers ", "### reference answer:", "## **Reference answers** ##"):
        manual = build(write_project(work, {"a.md": f"# A\n\nPUBLIC\n\n{heading}\r\nSECRET\n"}))
        text = (manual / "a.html").read_text()
        assert "PUBLIC" in text and "SECRET" not in text, heading


def solutions_and_untracked_files_are_not_published(work):
    root = write_project(work, {"a.md": "[All files](.)\n\n## Reference answers\n\nSECRET\n"})
    run("git", "init", cwd=root)
    run("git", "add", ".", cwd=root)
    (root / "exam.md").write_text("SECRET")
    published = b"".join(it.read_bytes() for it in build(root).rglob("*") if it.is_file())
    assert b">PUBLIC<" in published and b"SECRET" not in published


def the_projects_manual_builds(work):
    run(ROOT / "tools/site", "--manual-only", "--output", work)


def only_the_manual_for_an_exam_lacks_the_answers_to_workers(work):
    assert {"DESIGNS.html", "SERVICES.html", "searchindex.js"} <= answers_to_workers(work / "manual")
    run(ROOT / "tools/site", "--manual-only", "--no-solutions", "--output", work / "exam")
    assert not (answering := answers_to_workers(work / "exam")), answering
    assert "Learn or teach exactly-once" in (work / "exam/manual/README.html").read_text()


BUILD_CHECKS = [
    each_mistake_fails_the_build_and_keeps_the_last_manual,
    only_a_manual_is_replaced,
    markdown_is_read_as_on_github,
    search_finds_names_inside_expressions,
    search_lists_the_sections_with_the_most_words_first,
    images_and_documents_are_copied,
    answers_are_left_out_however_their_heading_is_typed,
    solutions_and_untracked_files_are_not_published,
    the_projects_manual_builds,
    only_the_manual_for_an_exam_lacks_the_answers_to_workers,
]

if __name__ == "__main__":
    download("mdBook and Mermaid", sys.executable, ROOT / "tools/manual/manual_tools.py")
    with tempfile.TemporaryDirectory() as folder:
        calls = [functools.partial(it, Path(folder)) for it in BUILD_CHECKS]
        calls += [functools.partial(it, Path(folder, "manual")) for it in QUICK_CHECKS]
        cases.run([(it.func.__name__, it) for it in calls])

"""Checks of a built manual, for manual.py and tests/long/site. Each takes the manual's folder."""

import contextlib
import functools
import http.server
import json
import re
import sys
import threading
from html.parser import HTMLParser
from urllib.parse import unquote, urlsplit

import browser
from shell import ROOT
from student import Student


class Page(HTMLParser):
    def __init__(self, file):
        super().__init__()
        self.links, self.loads, self.ids, self.texts = [], [], set(), []
        self.feed(file.read_text())

    def handle_starttag(self, tag, attributes):
        found = dict(attributes)
        self.ids.add(found.get("id"))
        if address := found.get("href") or found.get("src"):
            (self.links if tag == "a" else self.loads).append(address)

    def handle_data(self, data):
        self.texts.append(data)


class Reader(Student):
    def __init__(self, address):
        if not browser.program():
            print("skipped: this test needs Chromium (tools/prepare browser)")
            sys.exit(77)
        self.has_loaded = False
        super().__init__(address)

    def read(self):
        message = super().read()
        self.has_loaded |= message.get("method") == "Page.loadEventFired"
        return message

    def follow(self, selector):
        """Follows a link to another page. No script is asked while the page changes."""
        self.until(f"document.querySelector({json.dumps(selector)})")
        self.has_loaded = False
        self.ask(f"setTimeout(() => document.querySelector({json.dumps(selector)}).click())")
        while not self.has_loaded:
            self.read()


def manual_links_lead_to_files(manual):
    """Reads the finished files with another parser than the build's."""
    pages = {file.resolve(): Page(file) for file in manual.rglob("*.html")}
    assert pages
    for file, page in pages.items():
        assert not any(urlsplit(it).netloc for it in page.loads), file
        for url in map(urlsplit, page.links + page.loads):
            if not url.scheme:
                target = (file.parent / unquote(url.path or file.name)).resolve()
                assert target.is_file(), (file, url)
                if url.fragment and target in pages:
                    assert unquote(url.fragment) in pages[target].ids, (file, url)


def manual_has_no_solutions(manual):
    names = [str(it.relative_to(manual)) for it in manual.rglob("*")]
    assert not [it for it in names if "solution" in it or "alternatives" in it]
    for chapter in ROOT.glob("scenarios/course/[0-9]*.md"):
        ids = Page(manual / f"scenarios/course/{chapter.stem}.html").ids
        assert "exercises" in ids and "reference-answers" not in ids, chapter
    assert "#reference-answers" not in (manual / "searchindex.js").read_text()


def answers_to_workers(site):
    """The names of the files that have a line from the solution of an exercise with workers."""
    line = re.compile(r"unique: (inbox|orders)|into: \[orders, outbox\]|- txn_offset_commit: \{offsets: consumed\}")
    files = [*site.rglob("content.js"), *site.rglob("searchindex.js"), *site.rglob("*.html")]
    # Students need this starter, whose task is about what follows its constraint.
    starter = json.dumps((ROOT / "scenarios/exercises/worker-4-outbox/starter.yaml").read_text())
    return {it.name for it in files if line.search(it.read_text().replace(starter, ""))}


def manual_diagrams_are_drawn(manual):
    block = '<code class="language-mermaid"'
    counts = {file: file.read_text().count(block) for file in manual.rglob("*.html")}
    assert any(counts.values())
    with Reader((manual / "index.html").as_uri()) as reader:
        for file, count in counts.items():
            if count:
                reader.open(file.as_uri())
                reader.until(f"document.querySelectorAll('.diagram > svg').length === {count}")


def manual_can_be_searched_offline_and_on_a_host(manual):
    class Handler(http.server.SimpleHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def handle(self):
            with contextlib.suppress(ConnectionError):  # the browser has left the page
                super().handle()

    handler = functools.partial(Handler, directory=manual.parent)
    host = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=host.serve_forever, daemon=True).start()
    for top in (manual.as_uri(), f"http://127.0.0.1:{host.server_port}/{manual.name}"):
        with Reader(f"{top}/index.html?search=Testcontainers") as reader:
            reader.follow("#mdbook-searchresults a[href$='#testcontainers']")
            reader.follow("main a[href*=Containerfile]")
            assert reader.text("code") == (ROOT / "tools/packaging/Containerfile").read_text()
    host.shutdown()


def manual_fits_a_phone(manual):
    with Reader((manual / "index.html").as_uri()) as reader:
        reader.resize(375, 667)
        for page in Page(manual / "toc.html").links:
            reader.open((manual / page).as_uri())
            reader.until("!document.querySelector('code.language-mermaid')")
            assert reader.ask("""[...document.querySelectorAll('html, .content')]
                .every(it => it.scrollWidth <= it.clientWidth)"""), page
            assert reader.ask("[...document.images].every(it => it.naturalWidth)"), page
        reader.open((manual / "tools/check/README.html").as_uri())
        assert reader.ask("""[...document.querySelectorAll('th')].find(it => it.textContent == 'Verdict')
            .getBoundingClientRect().right <= innerWidth""")


def manual_and_course_link_to_each_other(manual):
    with Reader((manual.parent / "index.html").as_uri()) as reader:
        for link in ("#/staged-offsets", "#/exercises?name=relay-3-crash"):
            reader.follow("#contents a[href^=manual]")
            reader.follow("main a[href*=staged-offsets]")
            reader.follow(f"main a[href$='{link}']")
            reader.sees("#main", "A crash between two writes")


QUICK_CHECKS = [
    manual_links_lead_to_files,
    manual_has_no_solutions,
    manual_diagrams_are_drawn,
    manual_can_be_searched_offline_and_on_a_host,
]
MANUAL_CHECKS = [*QUICK_CHECKS, manual_fits_a_phone, manual_and_course_link_to_each_other]

"""Checks the links of the rendered pages, and publishes the files and folders that they name.

A source file becomes an HTML page, because a browser would download most of them.
"""

import html
import posixpath
import re
import shutil
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

from source_tree import SourceTree

CONTENTS = "tools/manual/CONTENTS.md"
# mdBook writes every attribute in double quotes, and escapes the "<" of text and code.
ADDRESS = re.compile(r'(<\w+\b[^<>]*? (href|src)=")([^"]*)')
ANCHOR = re.compile(r'<\w+\b[^<>]*? (?:id|name)="([^"]*)"')
SOURCE_PAGE = """\
<!DOCTYPE html>
<html lang="en" class="light">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="icon" href="{top}/favicon.svg">
<link rel="stylesheet" href="{top}/css/variables.css">
<link rel="stylesheet" href="{top}/css/general.css">
<link rel="stylesheet" href="{top}/highlight.css">
<link rel="stylesheet" href="{top}/theme/manual.css">
<main class="source">
<p><a href="{top}/index.html">Fencepost manual</a></p>
<h1>{title}</h1>
{body}
</main>
<script src="{top}/highlight.js"></script>
<script>hljs.initHighlighting()</script>
</html>
"""


def page_address(page: str) -> str:
    return "index.html" if page == CONTENTS else page.removesuffix(".md") + ".html"


def relative(address: str, start: str) -> str:
    """The link from the page at `start`. Both addresses are relative to the manual's folder."""
    return "../" * start.count("/") + quote(address)


class Links:
    def __init__(self, tree: SourceTree, site: Path, has_course: bool) -> None:
        self.tree, self.site, self.has_course = tree, site, has_course
        self.rendered = {it: (site / page_address(it)).read_text("utf-8") for it in tree.pages}
        self.anchors = {page: set(ANCHOR.findall(text)) for page, text in self.rendered.items()}
        self.published: dict[str, str] = {}  # the path behind each address

    def finish_page(self, page: str) -> list[str]:
        """Rewrites the page's links, and returns a line for each broken one."""
        errors = []

        def replace(match: re.Match[str]) -> str:
            try:
                link = self.resolve(page, html.unescape(match[3]), is_loaded=match[2] == "src")
            except ValueError as error:
                errors.append(f"{page}: {error}")
                return match[0]
            return match[1] + html.escape(link)

        head, content, foot = re.split(r"</?main>", self.rendered[page])
        content = ADDRESS.sub(replace, content)
        content = content.replace("</h1>", "</h1>" + self.course_link(page), 1)
        (self.site / page_address(page)).write_text(f"{head}<main>{content}</main>{foot}", "utf-8")
        return errors

    def course_link(self, page: str) -> str:
        chapter = re.fullmatch(r"scenarios/course/(?:\d+-)?(.*)\.md", page)
        if not self.has_course or not (chapter or page == CONTENTS):
            return ""
        link = relative("../index.html", page_address(page)) + f"#/{chapter[1] if chapter else ''}"
        label = "Open this page in the course" if chapter else "Open the course"
        return f'<p><a href="{link}">{label}</a> to run its experiments and exercises.</p>'

    def resolve(self, page: str, link: str, is_loaded: bool) -> str:
        url, start = urlsplit(link), page_address(page)
        if url.scheme or url.netloc:
            if is_loaded:
                raise ValueError(f"{link} would be loaded from another host")
            return link
        name = unquote(url.path) or posixpath.basename(page)
        path = posixpath.normpath(posixpath.join(posixpath.dirname(page), name).lstrip("/"))
        if path.endswith(".html") and path not in self.tree.files:
            path = path.removesuffix(".html") + ".md"  # as it was before mdBook changed it
        if f"{path}/README.md" in self.tree.pages:
            path += "/README.md"
        if path in self.tree.solutions:
            raise ValueError(f"{path} is not published, because it gives away a solution")
        if path not in self.tree.files and path not in self.tree.folders:
            raise ValueError(f"{path} does not exist, or Git does not track it")
        if url.fragment and unquote(url.fragment) not in self.anchors.get(path, ()):
            raise ValueError(f"{path} has no anchor #{url.fragment}")
        if not url.path:
            return link
        if self.has_course and f"{path}/exercise.yaml" in self.tree.files:
            return relative("../index.html", start) + f"#/exercises?name={Path(path).name}"
        return relative(self.publish(path), start) + (url.fragment and f"#{url.fragment}")

    def publish(self, path: str) -> str:
        """Returns the address of a page, file or folder, and writes it if that is still to do."""
        if path in self.tree.pages:
            return page_address(path)
        # Many web hosts hide names that start with a dot.
        address = f"source/{path}".replace("/.", "/dot-")
        is_copied = path in self.tree.files and not self.tree.is_text(path)
        if not is_copied:
            # Apache would take the "py" of "name.py.html" for a script to run.
            address = address.replace(".", "-") + ".html"
        file = self.site / address
        if address in self.published:
            if (other := self.published[address]) != path:
                raise ValueError(f"{path} and {other} would both become {address}; rename one")
            return address
        self.published[address] = path
        file.parent.mkdir(parents=True, exist_ok=True)
        if is_copied:
            shutil.copyfile(self.tree.root / path, file)
            return address
        body = self.listing(path, address) if path in self.tree.folders else self.code(path)
        top = relative(".", address)
        file.write_text(SOURCE_PAGE.format(title=html.escape(path), top=top, body=body), "utf-8")
        return address

    def code(self, file: str) -> str:
        language = html.escape(Path(file).suffix[1:] or "plaintext")
        text = html.escape(self.tree.text(file))
        return f'<pre><code class="hljs language-{language}" tabindex="0">{text}</code></pre>'

    def listing(self, folder: str, address: str) -> str:
        prefix = "" if folder == "." else f"{folder}/"
        text = "<ul>\n"
        for file in sorted(it for it in self.tree.files if it.startswith(prefix)):
            link, name = relative(self.publish(file), address), file.removeprefix(prefix)
            text += f'<li><a href="{link}">{html.escape(name)}</a></li>\n'
        text += "</ul>"
        if any(it.startswith(prefix) for it in self.tree.solutions):
            text += "<p>Files that give away solutions are only in Fencepost's source.</p>"
        return text

"""Settings of Sphinx for `make site`. The site has the layout of the repository, so that links also work on GitHub."""

import os
import re
import shutil
from pathlib import Path
from typing import Any

project = html_title = "auditor"
extensions = ["myst_parser"]
root_doc = "README"
source_suffix = {".md": "markdown"}
include_patterns = ["*.md", "docs/**", "policies/*.md", "reports/*.md", "fixtures/traps/README.md"]
exclude_patterns = [".*", "auditor", "dist", "tests", "fixtures/*/*/*"]  # only saves the time to list them
myst_heading_anchors = 6
smartquotes = False
highlight_language = "none"
suppress_warnings = [
    "misc.highlighting_failure",  # examples have placeholders, and diagrams are shown as text
    "myst.header",  # policies/VOCABULARY.md is a part of another page, and has no title
]
html_theme = "furo"
html_copy_source = html_show_copyright = html_use_index = False

CONTENTS = (Path(__file__).parent / "README.md").read_text("utf-8")
SECTIONS = {
    section.partition("\n")[0]: re.findall(r"(?m)^- \[(.+?)\]\((.+?)\.md\)", section)
    for section in CONTENTS.split("\n## ")[1:]
}
"""Heading in docs/README.md -> the title and the path of each of its pages."""


def add_navigation(_: Any, page: str, source: list[str]) -> None:
    """Add the contents to the first page as navigation. Pages that it does not list are left out of the search."""
    listed = {Path("docs", path).as_posix().removeprefix("docs/../") for s in SECTIONS.values() for _, path in s}
    if page == root_doc:
        source[0] += "\n```{toctree}\n:hidden:\nContents <docs/README>\n```\n"
        for heading, pages in SECTIONS.items():
            entries = "".join(f"{title} <docs/{path}>\n" for title, path in pages)
            source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {heading}\n{entries}```\n"
    elif page not in {*listed, "docs/README"}:
        source[0] = f"---\norphan: true\nnosearch: true\n---\n{source[0]}"


def offer_downloads(app: Any, tree: Any) -> None:
    """Turn links to folders, and to Markdown files that are no pages, into downloads. MyST does this for other files."""
    from sphinx import addnodes

    for link in list(tree.findall(addnodes.pending_xref)):
        if link.get("refdomain") == "doc":
            target = Path(app.srcdir, f"{link['reftarget']}.md")
            if link["reftarget"] in app.env.found_docs or not target.is_file():
                continue
        else:
            folder = Path(app.srcdir, app.env.relfn2path(link["reftarget"])[0])
            if not folder.is_dir():
                continue
            target = Path(shutil.make_archive(str(app.doctreedir / folder.relative_to(app.srcdir)), "zip", folder))
        path = f"/{os.path.relpath(target, app.srcdir)}"
        link.replace_self(addnodes.download_reference("", "", *link.children, reftarget=path))


def copy_first_page(app: Any, error: Exception | None) -> None:
    """Offer the first page also as index.html, which web servers open for a folder."""
    if error is None:
        shutil.copyfile(Path(app.outdir, f"{root_doc}.html"), Path(app.outdir, "index.html"))


def setup(app: Any) -> None:
    """Register the hooks."""
    app.connect("source-read", add_navigation)
    app.connect("build-finished", copy_first_page)
    app.connect("doctree-read", offer_downloads, priority=400)  # before Sphinx collects the downloads

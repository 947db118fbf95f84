"""The manual is short, ordered and complete, and its links work on GitHub. `make site` checks those of the site."""

from __future__ import annotations

import functools
import html
import re
import runpy
from collections import Counter
from pathlib import Path
from urllib.parse import unquote

import cmarkgfm
import pytest

from auditor import config
from tests import key_table, moved_pages, sources
from tests.analysis.production import table as production_table
from tests.auditing import ROOT

POINTERS = {ROOT / former for former in moved_pages.MOVED}
PAGES = set((ROOT / "docs").rglob("*.md")) - POINTERS
GENERATED = {ROOT / f"docs/reference/{name}.md" for name in ("commands", "configuration", "controls", "facts")}
DOCUMENTS = sorted(
    path for pattern in ("*.md", "docs/**/*.md", "policies/*.md", "reports/*.md") for path in ROOT.glob(pattern)
)
PRINTED = [
    "CONTRIBUTING.md",
    "docs/evaluation.md#controls",
    "docs/facts.md",
    "docs/gocdnext.md",
    "docs/pull-requests.md",
    "docs/python.md",
    "policies/README.md",
    "policies/VOCABULARY.md",
]
"""Links that earlier releases have written to reports, messages and help texts. Never remove one."""


@functools.cache
def render(path: Path) -> str:
    return cmarkgfm.github_flavored_markdown_to_html(path.read_text(encoding="utf-8"))


@functools.cache
def anchors(path: Path) -> set[str]:
    """Return the anchors that GitHub gives to the headings of a page."""
    headings = [html.unescape(re.sub("<.*?>", "", text)) for text in re.findall(r"<h\d>(.*)</h\d>", render(path))]
    counts = Counter(re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings)
    return {f"{name}-{number}" if number else name for name, count in counts.items() for number in range(count)}


def is_broken(link: str, page: Path) -> bool:
    file, _, anchor = unquote(link).partition("#")
    target = (page.parent / file).resolve() if file else page
    return not target.exists() or (bool(anchor) and target.suffix == ".md" and anchor not in anchors(target))


def broken_links(page: Path) -> list[str]:
    links = re.findall(r'<(?:a href|img src)="(?!\w+:)([^"]*)"', render(page))
    return [link for link in links if is_broken(link, page)]


@pytest.mark.parametrize("page", DOCUMENTS, ids=lambda path: str(path.relative_to(ROOT)))
def test_links_lead_to_files_and_headings(page):
    assert broken_links(page) == []


def test_a_missing_file_and_a_missing_heading_are_found(tmp_path):
    page = tmp_path / "a.md"
    page.write_text("# `A.b` c\n[1](#ab-c) [2](a.md#ab-c-1) [3](b.md) ![4][x] `[5](c.md)`\n\n[x]: x.png\n")
    assert broken_links(page) == ["a.md#ab-c-1", "b.md", "x.png"]


def test_links_of_earlier_releases_still_work():
    assert [link for link in PRINTED if is_broken(link, ROOT / "README.md")] == []


def test_messages_and_docstrings_name_current_pages():
    modules = sources.modules().values()
    texts = [text for module in modules for text in module.docstrings]
    texts += [text for module in modules for _, text in module.strings]
    texts += [(ROOT / name).read_text(encoding="utf-8") for name in (".pre-commit-hooks.yaml", "action.yml")]
    named = set(re.findall(r"(?<![\w/])(?:docs|policies)/[\w/-]+\.md(?:#[\w-]+)?", "\n".join(texts)))
    assert "docs/reference/facts.md" in named
    outdated = [link for link in named if link.partition("#")[0] in moved_pages.MOVED]
    assert outdated + [link for link in named if is_broken(link, ROOT / "README.md")] == []


def test_troubleshooting_quotes_real_messages():
    quoted = re.findall(r"\*\*`(.+?)`", (ROOT / "docs/troubleshooting.md").read_text(encoding="utf-8"))
    messages = "\n".join(text for module in sources.modules().values() for _, text in module.strings)
    assert quoted
    assert [text for text in quoted if text not in messages] == []


def test_the_manual_has_at_most_25000_words():
    """Code blocks count, generated text does not. Before you add a paragraph, consider a docstring or `--help`."""
    pages = [ROOT / "README.md", *(PAGES - GENERATED)]
    generated = len(production_table.rows().split())
    assert sum(len(page.read_text(encoding="utf-8").split()) for page in pages) - generated <= 25_000


def test_contents_and_navigation_list_each_page_once():
    """The navigation of the site is derived from docs/README.md. Pointers are not listed."""
    sections = runpy.run_path(str(ROOT / "docs/conf.py"))["SECTIONS"]
    listed = [(ROOT / f"docs/{path}.md").resolve() for pages in sections.values() for _, path in pages]
    assert sorted(page for page in listed if ROOT / "docs" in page.parents) == sorted(PAGES - {ROOT / "docs/README.md"})


def test_each_key_of_the_configuration_has_a_description():
    """Write it as a docstring below the field."""
    described = {f"{key.parent}.{key.name}": key.description for key in key_table.keys()}  # noqa: SIM118
    assert {".fail_on", "waivers[].expires", "sources.registry.hosts.NAME.url"} <= described.keys()
    assert [key for key, description in described.items() if not description] == []


def test_the_example_of_the_configuration_is_valid(tmp_path):
    (tmp_path / "auditor.yaml").write_text(key_table.EXAMPLE)
    assert config.load(tmp_path / "auditor.yaml").scope.organization == "my-org"

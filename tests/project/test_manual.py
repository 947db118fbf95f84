"""The manual is ordered and complete, and its links work on GitHub. `make site` checks those of the site."""

import functools
import html
import re
import runpy
from collections import Counter
from pathlib import Path
from urllib.parse import unquote

import pytest

from auditor import __version__, config
from auditor.cli import COMMANDS, run
from tests.auditing import ROOT, library
from tests.generators import command_table, key_table
from tests.helpers import sources

PAGES = set((ROOT / "docs").rglob("*.md"))
GENERATED = {ROOT / f"docs/reference/{name}.md" for name in ("commands", "configuration", "controls", "facts")}
DOCUMENTS = sorted(
    path for pattern in ("*.md", "docs/**/*.md", "policies/*.md", "reports/*.md") for path in ROOT.glob(pattern)
)
PRINTED = [
    "CONTRIBUTING.md",
    "docs/concepts/evaluation.md#controls",
    "docs/guides/pull-requests.md",
    "docs/reference/controls.md",
    "docs/reference/facts.md",
    "docs/sources/gocdnext.md",
    "policies/README.md",
    "policies/VOCABULARY.md",
]
"""Links that release 1.3.0 writes to reports, messages and help texts."""


@functools.cache
def render(path: Path) -> str:
    return pytest.importorskip("cmarkgfm").github_flavored_markdown_to_html(path.read_text(encoding="utf-8"))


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


def test_help_has_examples_and_the_commands_of_the_tutorial(capsys):
    assert run(["--help"]) == 0
    sections = dict(re.findall(r"(?m)^(\w.*):\n((?:  .*\n)+)", capsys.readouterr().out))
    assert list(sections)[1:] == ["Examples", "Commands of the tutorial", "Other commands", "Options"]
    tutorial = re.findall(r"(?m)^\$ auditor (\w+)", (ROOT / "docs/tutorial.md").read_text(encoding="utf-8"))
    assert set(re.findall(r"(?m)^  (\w+)", sections["Commands of the tutorial"])) == set(tutorial)
    assert set(re.findall(r"\w+", sections["Other commands"])) >= set(COMMANDS) - set(tutorial)


@pytest.mark.parametrize("command", ["audit", "evaluate"])
def test_the_help_of_a_command_has_its_exit_codes(capsys, command):
    assert run([command, "--help"]) == 0
    assert re.findall(r"(?m)^ +(\d)  \w", capsys.readouterr().out) == ["0", "1", "2", "3", "4"]


def test_help_begins_with_both_questions_of_the_readme(capsys):
    questions = re.findall(r"(?m)^- \*\*(.+\?)\*\*", (ROOT / "README.md").read_text(encoding="utf-8"))
    assert run(["--help"]) == 0
    assert len(questions) == 2
    assert [line.strip() for line in capsys.readouterr().out.splitlines()[1:3]] == questions


def test_the_reference_describes_a_common_option_once():
    page = command_table.page()
    assert page.count("Print only errors on stderr.") == page.count("Use no servers and no cached responses.") == 1
    sections = dict(re.findall(r"(?ms)^## `auditor (\w+)`$(.*?)(?=^#|\Z)", page))
    assert "`--offline`" in sections["audit"]
    assert "--offline" not in sections["verify"]
    assert "--starting-point  " in sections["audit"]


def test_the_page_on_the_release_flow_names_existing_controls():
    named = set(re.findall(r"`(\w+\.\w+)`", (ROOT / "docs/concepts/release-flow.md").read_text(encoding="utf-8")))
    controls = {name for name in named if not name.startswith("scope.") and not name.endswith(".yaml")}
    assert controls
    assert controls - library().controls.keys() == set()


def test_the_steps_for_upgrading_have_at_most_15_lines():
    changelog = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    assert f"\n## {__version__}\n" in changelog
    sections = re.findall(r"(?ms)^### Upgrading\n(.*?)(?=^#|\Z)", changelog)
    assert "auditor upgrade" in sections[0]
    for lines in (section.strip().splitlines() for section in sections):
        assert len(lines) <= 15
        assert max(map(len, lines)) <= 120


def test_no_text_refers_to_a_tag_or_download_of_auditor():
    """Users name their own copy by a commit or digest. The manual has no file name with a version."""
    paths = [*(set(DOCUMENTS) - GENERATED), ROOT / "action.yml", ROOT / ".pre-commit-hooks.yaml"]
    texts = [path.read_text(encoding="utf-8") for path in paths]
    texts += [text for module in sources.modules().values() for _, text in module.strings]
    tagged = r"auditor(?:\.git)?(?:[@:]v?\d+(?:\.|\b)|[@:]latest|/releases/(?:download|latest|tag)|-\d+\.\d)\S*|\brev: v?\d\S*"
    assert re.findall(tagged, "\n".join(texts)) == []


def test_messages_and_docstrings_name_current_pages():
    modules = sources.modules().values()
    texts = [text for module in modules for text in module.docstrings]
    texts += [text for module in modules for _, text in module.strings]
    texts += [(ROOT / name).read_text(encoding="utf-8") for name in (".pre-commit-hooks.yaml", "action.yml")]
    named = set(re.findall(r"(?<![\w/])(?:docs|policies)/[\w/-]+\.md(?:#[\w-]+)?", "\n".join(texts)))
    assert "docs/reference/facts.md" in named
    assert [link for link in named if is_broken(link, ROOT / "README.md")] == []


def test_troubleshooting_quotes_real_messages():
    quoted = re.findall(r"\*\*`(.+?)`", (ROOT / "docs/troubleshooting.md").read_text(encoding="utf-8"))
    messages = "\n".join(text for module in sources.modules().values() for _, text in module.strings)
    assert quoted
    assert [text for text in quoted if text not in messages] == []


def test_contents_and_navigation_list_each_page_once():
    """The navigation of the site is derived from docs/README.md."""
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

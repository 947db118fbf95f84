"""Reports link to the page of a source, if there is one."""

import json

import pytest

from auditor.model.place import At
from auditor.reports import html, markdown, sarif, sarif_github, text
from auditor.reports.common import shared
from tests.reports import minimal

COMMIT = "3f2a9c1b7d10" + "0" * 28
PAGE = f"https://github.com/my-org/pay/blob/{COMMIT}/.gocdnext/prod.yaml"
SETTING = "https://github.com/my-org/app/settings/branches"


def report(page=PAGE):
    sources = minimal.SOURCES | {
        "hosted": minimal.source("my-org/pay@3f2a9c1b7d10/.gocdnext/prod.yaml", collector="gocdnext", page=page),
        "rules": minimal.source(
            "https://api.github.com/repos/my-org/app/rules/branches/main", "live", collector="github", page=SETTING
        ),
    }
    results = [
        minimal.result(
            "digests.plugins_pinned", "fail", "my-org/pay#prod/lint", findings=[minimal.finding("by tag", "hosted", 12)]
        ),
        minimal.result(
            "branches.no_bypass",
            "fail",
            "my-org/app@main",
            aspect="implementation",
            findings=[minimal.finding("ops may bypass", "rules", 3)],
        ),
    ]
    return minimal.make(results, sources=sources, gaps=[], waivers=[])


def test_files_link_to_their_line():
    """The link contains the commit and the line. Settings link to their page, without a line."""
    assert shared.page_url(report(), At(source="hosted", line=12)) == f"{PAGE}#L12"
    assert shared.page_url(report(), At(source="rules", line=3)) == SETTING
    assert shared.page_url(report(), At(source="prod", line=3)) == ""


@pytest.mark.parametrize(
    ("render", "file", "setting"),
    [
        (html.render, f'href="{PAGE}#L12"', f'href="{SETTING}"'),
        (markdown.render, f"]({PAGE}#L12)", f"]({SETTING})"),
        (text.render, f"{PAGE}#L12\n", f"{SETTING}\n"),
    ],
)
def test_formats_for_people_contain_the_link(render, file, setting):
    """HTML and Markdown have a link, and text has the URL on one line."""
    output = render(report())
    assert file in output
    assert setting in output


@pytest.mark.parametrize(
    "page",
    ["javascript:alert(1)", "https://x/) [y](https://z", 'https://x/" onclick="alert(1)', "https://x/\n::error::y"],
)
def test_untrusted_url_is_escaped(page):
    """It cannot be a script, end the link or begin a new line."""
    url = shared.page_url(report(page), At(source="hosted", line=1))
    assert not set(url) & set("()\"' \n[]<>")
    assert "javascript" not in url


def test_files_of_other_repositories():
    """Code scanning shows their findings in auditor.yaml, with the real location in the message. The complete log has
    the URL of the file."""
    uploaded = json.loads(sarif_github.render(report()))["runs"][0]["results"]
    assert {result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] for result in uploaded} == {
        "auditor.yaml"
    }
    assert f"Location: {PAGE}#L12." in uploaded[0]["message"]["text"] + uploaded[1]["message"]["text"]
    results = json.loads(sarif.render(report()))["runs"][0]["results"]
    assert PAGE in {result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] for result in results}

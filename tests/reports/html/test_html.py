"""The HTML report, without a browser."""

import base64
import hashlib
import re
import zlib
from unittest import mock

import msgspec
import pytest

from auditor.analysis.questions import build_questions
from auditor.model.evidence import Unsupported
from auditor.model.report import Finding, Reason
from auditor.reports import html
from auditor.reports.common import view
from auditor.reports.html import lazy_rows, pages, tables
from tests.reports import minimal, sample
from tests.reports.html.reading import Reader


@pytest.mark.parametrize("make", [sample.report, sample.hostile, lambda: sample.many(40)])
def test_page_is_valid_and_self_contained(make: object) -> None:
    """Every element is closed, nothing is loaded, no attribute contains code or styles, and links are http URLs or lead
    into the page."""
    elements = Reader(html.render(make())).found  # type: ignore[operator]
    assert not {tag for tag, _ in elements} & {"link", "img", "iframe", "object", "embed", "base"}
    for _, attributes in elements:
        assert not [name for name in attributes if name.startswith("on") or name in ("src", "style", "action")]
        assert re.match(r"#|https?://", attributes.get("href") or "#")


def test_names_are_escaped() -> None:
    """Names with HTML, end tags or direction overrides are shown as text."""
    page = html.render(sample.hostile())
    assert page.count("<script") == 2
    assert "<img" not in page
    assert not set(page) & set("\x1b\x07\x00\u202e\u2066")
    assert "&lt;script&gt;alert(1)&lt;/script&gt;\\x1b[31m\\u202egnp.exe" in page


def test_content_security_policy() -> None:
    """The policy allows only the script and the style with these hashes."""
    page = html.render(sample.report())
    policy = re.search(r'Content-Security-Policy" content="([^"]+)"', page)
    assert policy
    assert policy[1].startswith("default-src &#39;none&#39;;")
    for tag in ("style", "script"):
        text = re.search(rf"<{tag}>(.*?)</{tag}>", page, re.DOTALL)
        assert text
        assert base64.b64encode(hashlib.sha256(text[1].encode()).digest()).decode() in policy[1]


def test_output_is_reproducible() -> None:
    """Rendering the same report twice gives the same bytes."""
    assert html.render(sample.report()) == html.render(sample.report())


def test_page_contains_everything() -> None:
    """It contains every result, gap, source with its hash, waiver, assumption and control, and the identification of
    the run."""
    report = sample.report()
    page = html.render(report)
    for result in report.results:
        assert result.subject in page.replace("&#39;", "'") or result.subject == "*"
        if result.status not in pages.LISTED_BY_NAME:
            assert f'id="{pages.anchor(result)}"' in page
    for source in report.sources.values():
        assert source.sha256 in page
    for text in (*(g.reason for g in report.gaps), *(w.reason for w in report.waivers), *report.controls, *(a.value.split("'")[0].split("`")[0] for a in report.assumed),
                 report.evidence_sha256, report.policies_sha256, report.configuration_sha256, report.engine["wheel_sha256"], report.as_of):  # fmt: skip
        assert text in page


def test_no_claim_of_compliance() -> None:
    """The page maps controls to clauses, but never claims that a clause is met."""
    page = html.render(sample.report())
    assert '<dt>Compliance mapping</dt><dd><span class="fw">SOC 2' in page
    remaining = re.sub(r"Compliance mapping", "", page)
    assert not re.search(r"complian|certif|satisf", remaining, re.IGNORECASE)


def test_clauses_list_their_controls() -> None:
    """Each clause lists the controls with relevant evidence, their relationship and status. Clauses are sorted by
    number."""
    report = sample.report()
    by_title = {title: clauses for title, _, _, clauses in tables.criteria(report)}
    clauses = {clause.id: clause for clause in by_title["SOC 2, Trust Services Criteria"]}
    assert ("duties.gate_quorum", "supports", "fail") in clauses["CC6.3"].controls
    assert ("duties.changes_reviewed", "supports", None) in clauses["CC6.3"].controls
    assert [c.id for c in by_title["CIS Software Supply Chain Security Guide"]] == ["1.1.3", "4.3.1", "5.1.7", "5.2.3"]
    assert "slsa-1.2" in by_title


def test_links_to_results_are_permanent() -> None:
    """The anchor of a result depends only on control, aspect and subject."""
    first, two = sample.report().results[0], sample.report().results[0]
    assert pages.anchor(first) == pages.anchor(two)
    assert len({pages.anchor(r) for r in sample.many(30).results}) == len(sample.many(30).results)


@pytest.mark.slow
def test_a_thousand_repositories() -> None:
    """The page for a thousand repositories with 33 controls each is smaller than 6 MB, and contains every finding and
    unknown result."""
    report = sample.many(1000)
    page = html.render(report)
    assert len(page.encode()) < 6_000_000
    assert page.count('<li class="item ') == sum(r.status not in pages.LISTED_BY_NAME for r in report.results)
    assert view.verdict(report)[0] == "Failed"


def test_long_lists_are_compressed() -> None:
    """Without JavaScript, each finding and unknown result still has a line with its location."""
    report = sample.many(100)
    complete = html.render(report)
    with mock.patch.object(lazy_rows, "MOST_CHARACTERS", dict.fromkeys(lazy_rows.MOST_CHARACTERS, 0)):
        page = html.render(report)
    assert len(page) < len(complete)
    Reader(page)
    packed = [
        zlib.decompress(base64.b64decode(text), -15).decode() for text in re.findall(r'data-packed="([^"]+)"', page)
    ]
    assert sum(text.count('<li class="item ') for text in [page, *packed]) == complete.count('<li class="item ')
    assert sum(text.count('<tr id="s-') for text in [page, *packed]) == complete.count('<tr id="s-')
    for result in report.results:
        assert result.status in pages.LISTED_BY_NAME or f'id="{pages.anchor(result)}"' in page
        assert result.subject in page or any(result.subject in text for text in packed)


def test_same_cause_is_explained_once() -> None:
    """The first result contains what to do, and the others link to it."""
    reason = [Reason(gap=0)]
    page = html.render(
        minimal.make(
            [minimal.result("duties.gate_quorum", "unknown", f"my-org/app#prod/{n}", reasons=reason) for n in range(4)]
        )
    )
    assert page.count('<span class="msg">the file is not valid YAML') == 4
    assert page.count("What to do</span> mend it") == 1
    assert page.count('Same reason as <a href="#r-') == 3


def test_not_applicable_is_not_passed() -> None:
    """A family whose controls have no resource is `not applicable`, and its controls are not listed as passed."""
    report = minimal.make([minimal.result("duties.gate_quorum", "not_applicable", "*")])
    bare = msgspec.structs.replace(
        minimal.full().prerequisites["1"], status="not_applicable", assessed=1, controls=1, counts={"not_applicable": 1}
    )
    page = html.render(minimal.changed(report, prerequisites={"1": bare}))
    assert re.search(r'<td class="soft" colspan="\d">not applicable</td>', page)
    assert 'id="g-not_applicable"' in page
    assert 'id="g-pass"' not in page


def test_scope_at_the_top() -> None:
    """The page lists the production scope, other deployment targets, the configuration, and unsupported products."""
    unread = [Unsupported(product="GitHub Actions", files=[".github/workflows/ci.yml"])]
    report = minimal.changed(sample.report(), other_namespaces=["shop-stage"], unsupported=unread)
    report = minimal.changed(report, questions=build_questions(report))
    assert "receives deployments, but is not production" in html.render(report)
    head = html.render(report).partition('<section id="findings"')[0]
    for text in (
        view.production(report),
        "<dt>Configuration</dt><dd>auditor.yaml",
        "GitHub Actions (.github/workflows/ci.yml)",
    ):
        assert text in head


def test_each_fix_is_shown_once() -> None:
    """The fix of a finding is shown with it. The fix of the control is shown only if a finding has none of its own."""
    own, general = (
        "Fix this line",
        minimal.make([minimal.result("duties.gate_quorum", "pass", "x")]).controls["duties.gate_quorum"].remediation,
    )
    mended = [msgspec.structs.replace(minimal.finding(f"wrong {n}", "prod", n), fix=own) for n in (1, 2)]
    bare = minimal.finding("wrong", "prod", 3)

    def fixes(*findings: list[Finding]) -> list[str]:
        results = [
            minimal.result("duties.gate_quorum", "fail", f"my-org/app#prod/{n}", findings=finding)
            for n, finding in enumerate(findings)
        ]
        page = html.render(minimal.make(results))
        return re.findall(r'class="fix"><h5>How to fix it</h5><p>([^<]*)', page)

    assert fixes(mended) == [own]
    assert fixes(mended, [bare], [bare]) == [own, general.split("\n\n")[0].replace("\n", " ")]


def test_invalid_waiver() -> None:
    """The number of resources in a waiver can differ from the number of waived findings. An invalid waiver covers no
    finding."""
    report = minimal.make(
        [minimal.result("digests.deploy_by_digest", "fail", "my-org/app#prod/deploy", findings=[minimal.finding()])]
    )
    waiver = msgspec.structs.replace(
        minimal.WAIVERS[0], state="approved by its requester", matched=["my-org/app#prod/deploy", "x"]
    )
    assert '<td class="n">2</td><td class="n">0</td></tr>' in html.render(minimal.changed(report, waivers=[waiver]))
    assert '<td class="n">1</td><td class="n">1</td></tr>' in html.render(minimal.full())

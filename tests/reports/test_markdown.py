import pytest

from auditor.model.evidence import Unsupported
from auditor.model.report import Reason
from auditor.reports import markdown
from auditor.reports.markdown.escaping import code, link, text
from tests.reports import minimal


def test_order_of_sections() -> None:
    """The verdict and the first fixes are visible. All results are folded, the findings first."""
    page = markdown.render(minimal.full())
    assert page.startswith("## auditor: 💥 ")
    order = [
        "| Service | Ready | People |", "### Problems: ", "**Not read:** ", "**Next:** ", "<details><summary>Problems (3)</summary>",
        "`signatures.admission_policy` (critical)",
        "- `default/prod|ghcr.io/my-org/*`: `cluster/kyverno policy.yaml:7`", "<summary>Errors (1)", "<summary>Open questions (2)",
        "Reasons by service (2)", "❌ signatures: ", "| Separation of duties | 💥 error |",
        "<details><summary>Waived (1)</summary>", "OPS-7", "<details><summary>Not evaluated (1)</summary>", "no server is read",
        "<details><summary>Assumptions (", "<summary>Scope and evidence",
    ]  # fmt: skip
    places = [page.index(text) for text in order]
    assert places == sorted(places)
    assert page.count("<details>") == page.count("</details>") == 10
    assert page.count("Do what digests.plugins\\_pinned says.") == 1


def test_unknown_family_is_not_passed() -> None:
    """The number of passed results does not matter."""
    results = [minimal.result("duties.gate_quorum", "pass", str(n)) for n in range(9)] + minimal.UNDECIDED[:1]
    page = markdown.render(minimal.make(results))
    assert "## auditor: ❓ Unknown" in page
    assert "| Separation of duties | ❓ unknown |  | 1 |  | 9 | 1 of 2 |" in page


def test_family_without_results_has_no_status() -> None:
    """Without a result, it has no status."""
    assert "| Branch protection | not evaluated |" in markdown.render(minimal.make([]))


@pytest.mark.slow
@pytest.mark.parametrize(("count", "length", "character"), [(10_000, 1, "y"), (300, 900, "é"), (100, 5_000, "🚀")])
def test_page_has_a_maximum_length(count: int, length: int, character: str) -> None:
    """With many or long findings and unknown results, the page has at most 65,000 bytes and shows how many entries are
    missing."""
    failed = [
        minimal.result(
            "duties.gate_quorum", "fail", f"{n}" + "x" * length, findings=[minimal.finding(character * length)]
        )
        for n in range(count)
    ]
    unknown = [
        minimal.result("digests.plugins_pinned", "unknown", f"{n}", reasons=[Reason(text=f"{n}" + "z" * length)])
        for n in range(count)
    ]
    page = markdown.render(minimal.make([*failed, *unknown]))
    assert 30_000 < len(page.encode()) <= 65_000
    assert page.count("<details>") == page.count("</details>")
    assert "Left out because of the size limit: " in page
    assert "\n- … " in page
    assert "<summary>Problems (1)" in page
    assert f"<summary>Open questions ({count})" in page
    assert "  - `digests.plugins_pinned` `0`" in page


@pytest.mark.parametrize(
    ("source", "written"),
    [
        ("<script>x</script>", "&lt;script&gt;x&lt;/script&gt;"),
        ("a | b", r"a \| b"),
        ("ask @kim", "ask @\u200bkim"),
        ("[x](https://evil.example)", "\\[x\\](`https://evil.example`)"),
        ("::error::x", "\\::error::x"),
        ("www.evil.example", "www\u200b.evil.example"),
        ("*b* _i_ ~s~ # $m$ \\", "\\*b\\* \\_i\\_ \\~\u200bs\\~ \\# \\$m\\$ \\\\"),
        ("my-org/app#7 GH-7 #x", "my-org/app\\#\u200b7 GH-\u200b7 \\#x"),
        ("commit 3f2a9c1 is bad", "commit `3f2a9c1` is bad"),
        ("/close", "\\/close"),
        ("1. - x", "1\\. - x"),
        ("--- 1.5", "\\--- 1.5"),
        ("1.5", "1.5"),
        ("set `docker: <true>` off", "set `docker: <true>` off"),
        ("one ` tick", r"one \` tick"),
        ("a\nb\x1b", r"a b\\x1b"),
    ],
)
def test_untrusted_text_is_escaped(source: str, written: str) -> None:
    """It creates no links, mentions or HTML. Text between backticks is code."""
    assert text(source) == written


def test_links_create_no_references() -> None:
    """GitHub adds a reference to each linked issue and pull request, unless the URL is a redirect."""
    assert (
        link("`a`", "https://github.com/my-org/app/pull/7#x")
        == "[`a`](https://redirect.github.com/my-org/app/pull/7#x)"
    )
    assert (
        link("`a`", "https://github.com/my-org/app/blob/main/a(1).md")
        == "[`a`](https://github.com/my-org/app/blob/main/a%281%29.md)"
    )
    assert link("`a`", "javascript:alert(1)") == link("`a`", "") == "`a`"


def test_code_spans_cannot_be_closed() -> None:
    """An empty name creates no code span."""
    assert code("a``b") == "```a``b```"
    assert code("`a`") == "`` `a` ``"
    assert code("\n") == ""


def test_code_in_a_fix_is_a_code_block() -> None:
    """The block keeps its lines, and its text cannot close it."""
    evil = "Do this:\n\n    a:\n      b: ```\n\nThen <that>.\n"
    controls = minimal.CONTROLS | {"duties.gate_quorum": minimal.control("duties.gate_quorum", remediation=evil)}
    page = markdown.render(
        minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[minimal.finding()])], controls=controls)
    )
    assert "As above:\n\n  ````yaml\n  a:\n    b: ```\n  ````\n\n  Then &lt;that&gt;.\n" in page


def test_unknown_results_are_grouped_by_reason() -> None:
    """Each entry lists the resources."""
    many = [
        minimal.result("duties.gate_quorum", "unknown", f"my-org/app#prod/{n:02d}", reasons=[Reason(gap=0)])
        for n in range(25)
    ]
    page = markdown.render(
        minimal.make(
            [*many, minimal.result("digests.plugins_pinned", "unknown", "my-org/app#prod/00", reasons=[Reason(gap=0)])]
        )
    )
    assert page.count("the file is not valid YAML") == 1
    assert "1 open question affects 26 results" in page
    assert "`my-org/app#prod/19` and 5 more\n" in page
    assert "\n  - `digests.plugins_pinned` `my-org/app#prod/00`\n" in page


def test_result_is_one_entry() -> None:
    """Further findings are below the first. A fix of its own replaces the fix of the control."""
    findings = [
        minimal.finding("by tag", "prod", 12, fix="Pin it:\n\n    image: a@sha256:1"),
        minimal.finding("by tag", "prod", 19, fix="Pin it:\n\n    image: a@sha256:1"),
    ]
    page = markdown.render(minimal.make([minimal.result("digests.plugins_pinned", "fail", "a", findings=findings)]))
    assert "- `a`: `.gocdnext/prod.yaml:12`\n  - `.gocdnext/prod.yaml:19`\n" in page
    assert (page.count("Pin it"), page.count("image: a@sha256:1"), page.count("Do what")) == (1, 1, 0)
    assert "<summary>Problems (1)" in page


def test_the_scope_is_listed() -> None:
    """Unsupported products are visible. The details have the configuration and the deployment targets."""
    unsupported = [Unsupported(product="GitHub Actions", files=[".github/workflows/ci.yml"])]
    page = markdown.render(minimal.make([], other_namespaces=["stage"], unsupported=unsupported))
    assert "GitHub Actions (add `github_actions` to `sources`)" in page.partition("<details>")[0]
    assert "evaluated with `auditor.yaml`." in page
    assert "- Production: namespaces prod, production; environments prod, production\n" in page
    assert "`stage` receives deployments, but is not production" in page

import re

from auditor.model.report import Reason
from auditor.reports import github
from tests.reports import minimal

COMMAND = re.compile(r"::(error|warning|notice) ([^:]*)::(.*)")


def commands(report) -> list[tuple[str, dict[str, str], str]]:
    parsed = []
    for line in github.render(report).splitlines():
        kind, properties, message = COMMAND.fullmatch(line).groups()
        parsed.append((kind, dict(pair.split("=", 1) for pair in properties.split(",")), message))
    return parsed


def test_annotations_are_sorted() -> None:
    """Findings come first, in the order of their fixes. Unknown results are warnings at the location of their gap. The
    last notice contains the totals."""
    annotations = commands(minimal.full())
    assert [kind for kind, _, _ in annotations] == ["error", "error", "notice", "error", "warning", "warning", "notice"]
    assert annotations[1][1]["title"] == "branches.no_bypass"
    assert annotations[0][1] == {
        "file": "cluster/kyverno policy.yaml",
        "line": "7",
        "col": "3",
        "title": "signatures.admission_policy",
    }
    assert (annotations[4][1]["file"], annotations[4][1]["line"]) == (".gocdnext/prod.yaml", "4")
    assert annotations[-1][2].startswith("Error: 3 failed, 1 error, 2 unknown")
    assert "5 of 6 controls evaluated. Evaluated as of 2026-11-24 14:30 UTC." in annotations[-1][2]


def test_every_annotation_has_a_location() -> None:
    """GitHub shows annotations only at a line. Without a line, it is line 1. Without a file of the repository, it is in
    auditor.yaml."""
    annotations = commands(
        minimal.make(
            [minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding(source="prod", line=0)])]
        )
    )
    assert annotations[0][1] == {"file": ".gocdnext/prod.yaml", "line": "1", "title": "digests.plugins_pinned"}
    assert all({"file", "line"} <= properties.keys() for _, properties, _ in commands(minimal.full())[:-1])
    _, properties, message = commands(minimal.make(minimal.FAILED[:1]))[0]
    assert (properties["file"], properties["line"]) == ("auditor.yaml", "11")
    assert message.endswith("%0ALocation: gh api repos/my-org/app/rules/branches/main")


def test_one_annotation_for_each_problem() -> None:
    """It contains the risk, the resource, the first finding, the fix and the other locations."""
    annotations = commands(minimal.make(minimal.FAILED[1:2]))
    assert [message for _, _, message in annotations[:-1]] == [
        (
            "Problem 1: What digests.plugins_pinned prevents can happen: `prod/lint`.%0AResource my-org/app#prod/lint: by tag"
            "%0AHow to fix it: Do what digests.plugins_pinned says.%0AAlso at: .gocdnext/prod.yaml:19"
        )
    ]


def test_open_question_has_its_results_and_its_answer() -> None:
    """It never contains the risk."""
    assert commands(minimal.make(minimal.UNDECIDED[:1]))[0][2] == (
        "the file is not valid YAML. 1 unknown result: duties.gate_quorum. mend it"
    )


def many(count: int) -> list:
    return [
        minimal.result(name, "fail", f"my-org/{n}#a", container=f"my-org/{n}", findings=[minimal.finding(line=n + 1)])
        for name in ("duties.gate_quorum", "digests.deploy_by_digest", "digests.plugins_pinned")
        for n in range(count)
    ]


def test_at_most_ten_annotations_of_a_type() -> None:
    """The last notice contains the number of results that are left out."""
    annotations = commands(
        minimal.make(
            many(40), controls={name: minimal.changed(c, prerequisite=None) for name, c in minimal.CONTROLS.items()}
        )
    )
    kinds = [kind for kind, _, _ in annotations]
    assert {kind: kinds.count(kind) for kind in set(kinds)} == {"error": 10, "warning": 10, "notice": 10}
    assert "91 more annotations not shown here" in annotations[-1][2]


def test_advice_is_a_notice() -> None:
    """This does not depend on its severity and status."""
    advised = [
        minimal.result("duties.gate_quorum", "fail", "a", enforced=False, findings=[minimal.finding()]),
        minimal.result("duties.gate_quorum", "error", "b", enforced=False, reasons=[Reason(text="x")]),
    ]
    assert {kind for kind, _, _ in commands(minimal.make(advised))} == {"notice"}


def test_report_without_results() -> None:
    """There is only the notice with the totals."""
    assert len(commands(minimal.make([]))) == 1


def test_special_characters_are_escaped() -> None:
    """Percent signs, line breaks, colons and commas are escaped as the runner expects, so that no name begins a
    command."""
    evil = "a%0A::error::b\n::set-output name=x::y\r::z\x1b"
    sources = minimal.SOURCES | {"evil": minimal.source("x,line=9:%\n.yaml")}
    text = github.render(
        minimal.make(
            [minimal.result("duties.gate_quorum", "fail", evil, findings=[minimal.finding(evil, "evil")])],
            sources=sources,
        )
    )
    assert len(text.splitlines()) == 2
    assert "a%250A::error::b ::set-output" in text
    assert "file=x%2Cline=9%3A%25\\n.yaml,line=7," in text
    assert "\x1b" not in text


def test_no_duplicate_annotations_for_manifests_and_cluster() -> None:
    """GitHub shows only ten annotations of each type."""
    fields = {"findings": [minimal.finding("at once")]}
    results = [
        minimal.result("digests.plugins_pinned", "fail", "default/app", aspect=aspect, **fields)
        for aspect in ("design", "implementation")
    ]
    first, last = commands(minimal.make(results))
    assert "default/app: at once" in first[2]
    assert last[1]["title"] == "auditor"

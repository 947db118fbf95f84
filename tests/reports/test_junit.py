import xml.etree.ElementTree as ET

from auditor.model.report import Reason
from auditor.reports import junit
from tests.reports import minimal


def suites(report) -> ET.Element:
    return ET.fromstring(junit.render(report))


def test_one_case_for_each_result() -> None:
    """Failed results are failures, unknown results and errors are errors. Waived, not applicable and not evaluated are
    skipped."""
    root = suites(minimal.full())
    cases = [
        (case.get("classname"), [(child.tag, child.get("type")) for child in case]) for case in root.iter("testcase")
    ]
    assert len(cases) == len(minimal.full().results) + 1
    assert ("signatures.admission_policy", [("failure", "critical")]) in cases
    assert ("duties.gate_quorum", [("error", "unknown"), ("system-out", None)]) in cases
    assert ("duties.gate_quorum", [("error", "error")]) in cases
    assert ("digests.deploy_by_digest", []) in cases
    messages = [child.get("message") for child in root.iter("skipped")]
    assert any(message.startswith("waived: moving, OPS-7") for message in messages)
    assert "not evaluated: no server is read: sources.gocdnext.url" in messages


def test_counts_match_the_cases() -> None:
    """This applies to each suite and to the complete document."""
    root = suites(minimal.full())
    for suite in root:
        assert int(suite.get("tests")) == len(suite)
        for name, tag in (("failures", "failure"), ("errors", "error"), ("skipped", "skipped")):
            assert int(suite.get(name)) == len(list(suite.iter(tag)))
    assert int(root.get("tests")) == len(list(root.iter("testcase")))
    assert int(root.get("failures")) == 3
    assert int(root.get("errors")) == 3


def test_one_suite_for_each_family() -> None:
    """This includes the control families of users."""
    controls = minimal.CONTROLS | {"house.rules": minimal.control("house.rules")}
    root = suites(
        minimal.make(
            [*minimal.FAILED, minimal.result("house.rules", "fail", findings=[minimal.finding()])], controls=controls
        )
    )
    assert [suite.get("name") for suite in root] == [
        "Image signatures", "Digest pinning", "Separation of duties", "Branch protection", "House",
    ]  # fmt: skip


def test_advice_is_skipped() -> None:
    """The message contains the finding."""
    root = suites(
        minimal.make(
            [minimal.result("duties.gate_quorum", "fail", enforced=False, findings=[minimal.finding("one vote")])]
        )
    )
    assert root.get("failures") == "0"
    assert any(
        "advice: What duties.gate_quorum prevents can happen. one vote." in child.get("message")
        for child in root.iter("skipped")
    )


def test_xml_is_always_valid() -> None:
    """Quotes, tags and characters that XML does not allow are escaped."""
    evil = "a\x00\x1b[31m\ufffe\ud800<b>&\"']]>\n\u202e"
    results = [
        minimal.result("duties.gate_quorum", "fail", evil, findings=[minimal.finding(evil)]),
        minimal.result("duties.gate_quorum", "unknown", evil + "2", reasons=[Reason(text=evil)]),
    ]
    text = junit.render(minimal.make(results, organization=evil, gaps=[]))
    case = next(ET.fromstring(text.encode()).iter("testcase"))
    assert "<b>&\"']]>" in case.get("name")
    assert "\u202e" not in text


def test_failure_has_its_own_fix() -> None:
    """It replaces the fix of the control, keeps its lines, and contains no command for CI logs."""
    fix = "Pin it:\n\n    image: a@sha256:1\n::error::x"
    case = next(
        suites(minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[minimal.finding(fix=fix)])])).iter(
            "failure"
        )
    )
    assert case.text.endswith("How to fix it: Pin it:\n\n    image: a@sha256:1\n\\::error::x")
    assert "Do what" not in case.text

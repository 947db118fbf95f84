import json as plain

import msgspec
import pytest

from auditor.errors import EvidenceError
from auditor.reports import json
from auditor.reports.common.problems import list_lines
from auditor.reports.common.unread import list_unread
from tests.reports import minimal


def test_round_trip() -> None:
    """Decoding and rendering a report gives the same bytes."""
    text = json.render(minimal.full())
    assert json.decode(text.encode()) == minimal.full()
    assert json.render(json.decode(text.encode())) == text


def test_encoding_is_canonical() -> None:
    """Keys are sorted, the indentation is two spaces, and the file ends with one line feed."""
    report = minimal.full()
    text = json.render(report)
    assert text == plain.dumps(plain.loads(text), indent=2, sort_keys=True, ensure_ascii=False) + "\n"
    turned = minimal.changed(
        report, sources=dict(reversed(report.sources.items())), controls=dict(reversed(report.controls.items()))
    )
    assert json.render(turned) == text


def test_lone_surrogates_are_replaced() -> None:
    """Names that cannot be encoded cause no error."""
    text = json.render(minimal.make([minimal.result("duties.gate_quorum", "pass", "my-org/app/\udce9")]))
    assert json.decode(text.encode()).results[0].subject == "my-org/app/�"


def spoilt(*path: str | int, value: object) -> bytes:
    data = plain.loads(json.render(minimal.full()))
    place = data
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = value
    return plain.dumps(data).encode()


@pytest.mark.parametrize(
    ("data", "problem"),
    [
        (b"{", "invalid JSON: "),
        (b"\xff\xfe", "invalid JSON: "),
        (b"[" * 100_000, "not a report: "),
        (b"[]", "not a report: "),
        (b"{}", "it names no format"),
        (spoilt("schema_version", value="9"), "it has format 9"),
        (spoilt("nonsense", value=1), "nonsense"),
        (spoilt("results", 0, "status", value="green"), "results[0].status"),
        (spoilt("results", 0, "extra", value="x"), "results[0]"),
        (spoilt("results", 0, "control", value="no.such"), "results[0].control: there is no control no.such"),
        (spoilt("results", 0, "container", value="no"), "results[0].container"),
        (spoilt("results", 0, "waiver", value=7), "results[0].waiver: there is no waiver 7"),
        (spoilt("results", 0, "findings", 0, "at", "source", value="no"), "results[0].findings: there is no source no"),
        (spoilt("results", 6, "reasons", 0, "gap", value=-1), "results[6].reasons: there is no gap -1"),
        (spoilt("gaps", 0, "source", value="no"), "gaps[0].source"),
        (spoilt("waivers", 0, "at", "source", value="no"), "waivers[0].at"),
        (spoilt("results", 0, "status", value="pass"), "summary.pass is 1, but 2 results are pass"),
    ],
)
def test_invalid_reports_are_refused(data: bytes, problem: str) -> None:
    """Invalid JSON, unknown fields, invalid references and wrong counts are refused, with their location."""
    with pytest.raises(EvidenceError) as caught:
        json.decode(data)
    assert problem in str(caught.value)


def test_duplicate_results_are_refused() -> None:
    """Each control, aspect and subject has exactly one result."""
    twice = [minimal.result("duties.gate_quorum", "fail"), minimal.result("duties.gate_quorum", "pass")]
    with pytest.raises(EvidenceError, match="second status"):
        json.decode(json.render(minimal.make(twice)).encode())


@pytest.mark.parametrize("count", [json.BATCH - 1, json.BATCH, json.BATCH + 1, 3 * json.BATCH])
def test_pieces_equal_the_complete_report(count):
    """This does not depend on the number of results, sources and gaps."""
    small = minimal.full()
    results = [msgspec.structs.replace(small.results[0], subject=f"s{number} \ud800") for number in range(count)]
    sources = {
        f"s{number}": source for number in range(count, 0, -1) for source in [next(iter(small.sources.values()))]
    }
    large = msgspec.structs.replace(small, results=results, sources=sources, gaps=[])
    large = msgspec.structs.replace(large, problems=list_lines(large), unread=list_unread(large))
    complete = json._replace_surrogates(msgspec.to_builtins(large, order="sorted"))
    complete = {name: value for name, value in complete.items() if value or name not in json.OPTIONAL}
    assert (
        json.render(large)
        == msgspec.json.format(msgspec.json.encode(complete, order="sorted"), indent=2).decode() + "\n"
    )
    assert max(map(len, json.pieces(large))) < 250_000

import json
from types import SimpleNamespace
from urllib.parse import unquote

import pytest

from auditor.model.report import Reason
from auditor.reports import sarif
from tests.reports import minimal, schema


def run(report) -> dict:
    return schema.validate(sarif.render(report))["runs"][0]


def of(log: dict, subject: str) -> dict:
    """Return the result for a subject."""
    return next(result for result in log["results"] if result["properties"]["subject"] == subject)


@pytest.mark.parametrize(
    "report",
    [
        minimal.full(),
        minimal.complete(),
        minimal.make([]),
        minimal.make([], controls={}, sources={}, gaps=[], waivers=[]),
    ],
)
def test_every_log_is_valid(report) -> None:
    """The schema of OASIS accepts the full profile for every status, and for an empty report."""
    run(report)


@pytest.mark.slow
def test_more_than_five_thousand_results_are_kept() -> None:
    """The full profile has no size limit."""
    results = [
        minimal.result(
            "digests.plugins_pinned", "fail", f"{minimal.REPOSITORY}#p/{n}", findings=[minimal.finding(line=n + 2)]
        )
        for n in range(5_001)
    ]
    assert len(json.loads(sarif.render(minimal.make(results)))["runs"][0]["results"]) == 5_001


def test_kind_and_level_match_the_status() -> None:
    """Failed and waived results have the kind `fail` and a level. All others have the level `none`. Both properties are
    always written."""
    combinations = {
        (result["properties"]["status"], result["kind"], result["level"]) for result in run(minimal.full())["results"]
    }
    assert combinations == {
        ("fail", "fail", "error"), ("fail", "fail", "note"), ("waived", "fail", "warning"), ("pass", "pass", "none"),
        ("not_applicable", "notApplicable", "none"), ("unknown", "open", "none"), ("error", "open", "none"),
    }  # fmt: skip


def test_round_trip_of_findings() -> None:
    """The file contains every result with the message, file and line of each finding."""
    report = minimal.full()
    expected = {
        (result.control, result.aspect, result.subject, result.status): [
            (f.message, minimal.SOURCES[f.at.source].uri, f.at.line) for f in result.findings
        ]
        for result in report.results
    }
    parsed = {}
    for result in run(report)["results"]:
        places = [*result["locations"], *result.get("relatedLocations", [])]
        row = (result["ruleId"], *(result["properties"][key] for key in ("aspect", "subject", "status")))
        parsed[row] = [
            (place["message"]["text"], *read(place["physicalLocation"])) for place in places if "message" in place
        ]
    assert parsed == expected
    assert len(run(report)["results"]) == len(report.results)


def read(place: dict) -> tuple[str, int]:
    return unquote(place["artifactLocation"]["uri"]), place.get("region", {}).get("startLine", 0)


def test_first_sentence_is_complete() -> None:
    """It contains the risk and the resource. Further locations are links to related locations. Names never create a
    link."""
    findings = [
        minimal.finding("by tag", "prod", 12),
        minimal.finding("by tag", "prod", 19),
        minimal.finding("not by [us](1)", "odd", 3),
        minimal.finding("late...", "chart", 4),
    ]
    sources = minimal.SOURCES | {"odd": minimal.source("a[b].yaml")}
    result = run(
        minimal.make([minimal.result("digests.plugins_pinned", "fail", "app", findings=findings)], sources=sources)
    )["results"][0]
    assert result["message"]["text"] == (
        "What digests.plugins_pinned prevents can happen (app). by tag. Also at [.gocdnext/prod.yaml:19](1). "
        "Also: not by [us] (1) ([a\\[b\\].yaml:3](2)). Also: late... (charts/app (rendered):4)."
    )
    assert [place["id"] for place in result["relatedLocations"]] == [1, 2, 3]


def test_fix_of_a_finding_is_in_the_message() -> None:
    """The fix of the control is in the help of the rule."""
    findings = [minimal.finding("by tag", fix="Pin it:\n\n    image: a@sha256:1")] * 2
    text = run(minimal.make([minimal.result("digests.plugins_pinned", "fail", "app", findings=findings)]))["results"][
        0
    ]["message"]["text"]
    assert text.endswith("\n\nHow to fix it: Pin it:\n\n    image: a@sha256:1")
    assert text.count("How to fix it") == 1


def test_all_findings_are_in_the_message() -> None:
    """The full profile has no length limit."""
    findings = [minimal.finding(f"{number} " + "x" * 1500, "prod", number + 2) for number in range(50)]
    text = run(minimal.make([minimal.result("digests.plugins_pinned", "fail", findings=findings)]))["results"][0][
        "message"
    ]["text"]
    assert all(finding.message in text for finding in findings)


def test_long_texts_are_complete() -> None:
    """This applies to titles, tags, locations and reasons. Each further location is a link."""
    long = "y" * 5000
    clauses = {"slsa-1.2": [f"threat-{number}" for number in range(20)]}
    controls = minimal.CONTROLS | {
        "duties.gate_quorum": minimal.control("duties.gate_quorum", summary=long, frameworks=clauses)
    }
    findings = [minimal.finding(f"no {number}", "prod", number + 2) for number in range(150)]
    results = [
        minimal.result("duties.gate_quorum", "fail", findings=findings),
        minimal.result("duties.gate_quorum", "unknown", "b", reasons=[Reason(gap=0)]),
    ]
    gaps = [minimal.changed(minimal.GAPS[0], reason=long)]
    log = run(minimal.make(results, controls=controls, gaps=gaps))
    rule = next(rule for rule in log["tool"]["driver"]["rules"] if rule["id"] == "duties.gate_quorum")
    assert rule["shortDescription"]["text"] == long
    assert len([tag for tag in rule["properties"]["tags"] if tag.startswith("external/")]) == 20
    assert long in log["invocations"][0]["toolExecutionNotifications"][0]["message"]["text"]
    assert "(149)" in log["results"][0]["message"]["text"]


@pytest.mark.parametrize(
    ("urls", "homepage"),
    [
        (["Homepage, https://auditor.example/"], "https://auditor.example/"),
        (["Source, https://auditor.example/src"], None),
        (None, None),
    ],
)
def test_information_uri(monkeypatch, urls, homepage) -> None:
    """It is the homepage in the metadata of the package, if there is one."""
    metadata = {"Project-URL": urls}
    monkeypatch.setattr("importlib.metadata.metadata", lambda name: SimpleNamespace(get_all=metadata.get))
    assert run(minimal.full())["tool"]["driver"].get("informationUri") == homepage


def test_waived_results_are_suppressed() -> None:
    """The suppression contains the reason and the location of the waiver. If one result has suppressions, all must have
    the property."""
    log = run(minimal.full())
    result = of(log, "my-org/app#prod/deploy")
    waived = next(result for result in log["results"] if result["properties"]["status"] == "waived")
    assert waived["suppressions"][0]["kind"] == "external"
    assert waived["suppressions"][0]["status"] == "accepted"
    assert "OPS-7" in waived["suppressions"][0]["justification"]
    assert waived["suppressions"][0]["location"]["physicalLocation"]["region"]["startLine"] == 31
    assert all("suppressions" in result for result in log["results"])
    assert result is not None
    assert not any("suppressions" in result for result in run(minimal.make(minimal.FAILED))["results"])


def test_unknown_results_have_a_notification() -> None:
    """Each gap is a notification with its location. An unknown result without a gap has its own."""
    notes = run(minimal.make(minimal.UNDECIDED[:2]))["invocations"][0]["toolExecutionNotifications"]
    assert [note["level"] for note in notes] == ["warning", "warning"]
    assert notes[0]["locations"][0]["physicalLocation"]["region"]["startLine"] == 4
    assert notes[1]["associatedRule"]["id"] == "duties.gate_quorum"
    message = of(run(minimal.make(minimal.UNDECIDED[:1])), "my-org/app#prod/deploy")["message"]["text"]
    assert "not valid YAML" in message


def test_error_makes_the_run_unsuccessful() -> None:
    """The notification has the level `error`."""
    invocation = run(minimal.make(minimal.UNDECIDED[2:]))["invocations"][0]
    assert invocation["executionSuccessful"] is False
    assert invocation["exitCode"] == 2
    assert "error" in {note["level"] for note in invocation["toolExecutionNotifications"]}
    assert run(minimal.complete())["invocations"][0]["executionSuccessful"] is True


def test_every_control_is_a_rule() -> None:
    """This includes controls without results. Each index refers to its rule."""
    assert [rule["id"] for rule in run(minimal.make([]))["tool"]["driver"]["rules"]] == sorted(minimal.CONTROLS)
    log = run(minimal.full())
    assert all(
        log["tool"]["driver"]["rules"][result["ruleIndex"]]["id"] == result["ruleId"] for result in log["results"]
    )


def test_frameworks_are_taxonomies() -> None:
    """Rules refer to the related clauses. No relationship claims that a clause is met."""
    text = sarif.render(minimal.full())
    log = schema.validate(text)["runs"][0]
    assert [taxonomy["name"] for taxonomy in log["taxonomies"]] == ["slsa-1.2", "soc2-tsc-2017-2022"]
    related = [relation for rule in log["tool"]["driver"]["rules"] for relation in rule["relationships"]]
    for relation in related:
        target = relation["target"]
        taxonomy = log["taxonomies"][target["toolComponent"]["index"]]
        assert taxonomy["name"] == target["toolComponent"]["name"]
        assert taxonomy["taxa"][target["index"]]["id"] == target["id"]
        assert relation["properties"]["relationship"] in {"supports", "partially_supports", "evidence_for"}
    assert len(related) == 3 * len(minimal.CONTROLS)
    assert not any(word in text.lower() for word in ("satisf", "compliant", "certified"))


def test_provenance() -> None:
    """The commit is included only if the repository and the revision are known, and never with credentials."""
    assert run(minimal.full())["versionControlProvenance"][0]["revisionId"] == "3f2a9c1b7d10"
    for checkout in (
        None,
        minimal.Checkout(uri="https://github.com/my-org/app"),
        minimal.Checkout(uri="https://x:y@host/a", revision="1"),
    ):
        assert "versionControlProvenance" not in run(minimal.changed(minimal.full(), checkout=checkout))


def test_locations_without_a_file() -> None:
    """Responses have their URL as the location. If there is none, the result has only the resource as its logical
    location."""
    log = run(minimal.full())
    live = of(log, "my-org/app@main")["locations"][0]
    assert live["physicalLocation"] == {"artifactLocation": {"uri": minimal.SOURCES["rules"].uri}}
    assert live["logicalLocations"] == [{"fullyQualifiedName": "my-org/app@main", "kind": "repository", "name": "main"}]
    report = minimal.make(
        [minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding(source="chart")])]
    )
    assert "physicalLocation" not in run(report)["results"][0]["locations"][0]


def test_untrusted_names_are_escaped() -> None:
    """Control characters, direction overrides, lone surrogates and links are removed or escaped, and the log is
    valid."""
    evil = "my-org/app/\x1b[31m\u202e\ud800[click](https://evil.example)"
    results = [
        minimal.result("digests.plugins_pinned", "fail", evil, findings=[minimal.finding(evil)]),
        minimal.result("duties.gate_quorum", "unknown", evil, reasons=[Reason(text=evil)]),
    ]
    text = sarif.render(minimal.make(results))
    schema.validate(text)
    text.encode()
    assert not any(character in text for character in ("\x1b", "\\u001b", "\u202e"))
    assert "](https" not in "".join(result["message"]["text"] for result in schema.validate(text)["runs"][0]["results"])

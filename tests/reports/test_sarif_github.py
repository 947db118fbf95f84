import json
from urllib.parse import unquote

import pytest

from auditor.errors import EvidenceError, NothingToUpload
from auditor.model.place import At
from auditor.model.report import Checkout, Reason
from auditor.reports import sarif_github
from auditor.reports.common.sarif_model import run as sarif_run
from auditor.reports.common.sarif_model.rules import rules
from tests.reports import minimal, schema


def run(report) -> dict:
    return schema.validate(sarif_github.render(report))["runs"][0]


def prints(report) -> set[str]:
    """Return the fingerprints of all results."""
    return {result["partialFingerprints"]["primaryLocationLineHash"] for result in run(report)["results"]}


def test_each_finding_has_a_file() -> None:
    """Each enforced finding is one result with a fingerprint and a line in the repository. Waived, passed and advisory
    results are left out."""
    advised = minimal.result(
        "digests.deploy_by_digest", "fail", "advised", enforced=False, findings=[minimal.finding()]
    )
    results = run(minimal.make([*minimal.FAILED, *minimal.SOUND, advised]))["results"]
    assert [result["ruleId"] for result in results] == [
        "signatures.admission_policy",
        "branches.no_bypass",
        "digests.plugins_pinned",
    ]
    for result in results:
        assert result["kind"] == "fail"
        assert len(result["locations"]) == 1
        place = result["locations"][0]["physicalLocation"]
        assert place["artifactLocation"]["uriBaseId"] == "%SRCROOT%"
        assert place["region"]["startLine"] == place["region"]["endLine"] >= 1
        assert "suppressions" not in result


@pytest.mark.parametrize("result", minimal.UNDECIDED)
def test_unknown_results_keep_their_alert_open(result) -> None:
    """An unknown result or an error is a warning with the fingerprint of its finding. The message contains the
    reason."""
    before = minimal.make([minimal.result(result.control, "fail", result.subject, findings=[minimal.finding()])])
    after = minimal.make([result])
    assert prints(after) == prints(before)
    warning = run(after)["results"][0]
    assert (warning["kind"], warning["level"]) == ("fail", "warning")
    texts = {
        "my-org/app#prod/deploy": "the file is not valid YAML. mend it",
        "my-org/app#prod/two": "but nothing is read",
        "my-org/app#prod/three": "ran out of time",
    }
    assert f"{texts[result.subject]}." in warning["message"]["text"]


def test_location_of_unknown_results() -> None:
    """It is the line that could not be read, or auditor.yaml if this line is not in the repository."""
    locations = [
        result["locations"][0]["physicalLocation"] for result in run(minimal.make(minimal.UNDECIDED[:2]))["results"]
    ]
    assert [(place["artifactLocation"]["uri"], place["region"]["startLine"]) for place in locations] == [
        (".gocdnext/prod.yaml", 4),
        ("auditor.yaml", 11),
    ]


@pytest.mark.parametrize(("allowed", "sent"), [(["duties.gate_quorum"], 1), (["*"], 3), (["duties.*"], 3)])
def test_unknown_results_are_accepted_by_full_id(allowed, sent) -> None:
    """If `allow_unknown` contains the full ID of the control, the result is left out. A glob only affects the exit
    code. Errors cannot be accepted."""
    report = minimal.changed(minimal.make(minimal.UNDECIDED), allow_unknown=allowed)
    assert len(run(report)["results"]) == sent


def test_advice_is_left_out() -> None:
    """An unknown advisory result does not prevent the upload."""
    unknown = minimal.result("duties.gate_quorum", "unknown", "*", enforced=False, reasons=minimal.UNDECIDED[0].reasons)
    assert len(run(minimal.make([*minimal.FAILED, unknown]))["results"]) == 3


def lost(kind: str, path: str, population: list[str], *others: str, **fields):
    """Return a report in which evidence is missing that determines which resources exist."""
    control = minimal.control("duties.gate_quorum", reads={"population": population})
    gap = minimal.Gap(kind=kind, path=path, reason="it has a tab", hint="take it out", code="test.unread", **fields)
    results = [minimal.result("duties.gate_quorum", "pass", subject) for subject in others]
    return minimal.make(
        [*minimal.FAILED, *results, minimal.result("duties.gate_quorum", "unknown", path, reasons=[Reason(gap=0)])],
        controls=minimal.CONTROLS | {"duties.gate_quorum": control}, gaps=[gap],
    )  # fmt: skip


HIDING = {
    "a file of jobs": lost("job", "my-org/app/.gocdnext/prod.yaml", ["job.touches"], "my-org/app#main/deploy"),
    "a repository whose branches count if it has pipelines": lost(
        "repository.remote", "my-org/app", ["branch.production", "repository.remote"]
    ),
    "a job that may make its pipeline a subject": lost(
        "job.publishes", "my-org/app#b/job", ["job.publishes", "pipeline.name"], "my-org/app#a"
    ),
    "a control that is required and was not asked": minimal.make(
        [minimal.result("duties.gate_quorum", "unknown", "*", reasons=[Reason(text="it is required")])]
    ),
    "a policy that broke for a whole repository": minimal.make(
        [minimal.result("duties.gate_quorum", "error", reasons=[Reason(text="it ran out of time")])]
    ),
}
ITSELF = {
    "a job of which one field is unread": lost("job.touches", "my-org/app#prod/deploy", ["job.touches"]),
    "a job beside other jobs": lost(
        "job.publishes", "my-org/app#b/job", ["job.publishes", "pipeline.name"], "my-org/app#a/job"
    ),
    "a job of a pipeline that is a subject": lost(
        "job.publishes", "my-org/app#a/job", ["job.publishes", "pipeline.name"], "my-org/app#a"
    ),
    "a file in a language that no run reads": lost(
        "migration", "my-org/app/migrations/2.go", ["migration"], unsupported=True
    ),
}


@pytest.mark.parametrize("report", HIDING.values(), ids=HIDING)
def test_no_file_if_resources_are_unknown(report) -> None:
    """An upload would close their alerts. A file is written only if the control is accepted by its full ID."""
    with pytest.raises(NothingToUpload, match="could not be listed"):
        sarif_github.render(minimal.changed(report, allow_unknown=["*"]))
    if all(result.status != "error" for result in report.results):
        accepted = minimal.changed(report, allow_unknown=["duties.gate_quorum"])
        assert "duties.gate_quorum" not in {result["ruleId"] for result in run(accepted)["results"]}


@pytest.mark.parametrize("report", ITSELF.values(), ids=ITSELF)
def test_gap_in_one_resource_does_not_prevent_the_upload(report) -> None:
    """Its result keeps its own alert open, and hides no other resource."""
    assert "duties.gate_quorum" in {result["ruleId"] for result in run(report)["results"]}


def test_message_if_there_is_no_file() -> None:
    """It contains each reason once, even if several fact types are missing, and the line for auditor.yaml."""
    with pytest.raises(NothingToUpload) as raised:
        sarif_github.render(HIDING["a file of jobs"])
    assert str(raised.value).endswith("my-org/app/.gocdnext/prod.yaml: it has a tab. take it out.")
    assert raised.value.hint == "Fix this, or accept it in `auditor.yaml` with `allow_unknown: [duties.gate_quorum]`."


@pytest.mark.parametrize("report", [minimal.make([]), minimal.make(minimal.SOUND[2:])])
def test_no_file_if_nothing_is_in_scope(report) -> None:
    """An empty upload would close every alert."""
    with pytest.raises(NothingToUpload):
        sarif_github.render(report)


def test_selection_has_its_own_category() -> None:
    """In the category of the complete audit, it would close all other alerts. The order of the selected controls does
    not matter."""

    def category(*only: str) -> str:
        return run(minimal.changed(minimal.complete(), only=list(only)))["automationDetails"]["id"].rpartition("/")[0]

    assert category() == "auditor/my-org"
    assert category("duties.*", "branches.no_bypass") == category("branches.no_bypass", "duties.*")
    assert len({category(), category("duties.*"), category("duties.?*"), category("duties.gate_quorum")}) == 4
    assert category("duties.gate_quorum").startswith("auditor/my-org/only-duties.gate_quorum-")


def test_passed_run_uploads_only_rules() -> None:
    """This closes the alerts of fixed findings."""
    log = run(minimal.make(minimal.SOUND))
    assert log["results"] == []
    assert len(log["tool"]["driver"]["rules"]) == len(minimal.CONTROLS)


def anchored(sources: list[str], **fields) -> dict:
    selected = {name: minimal.SOURCES[name] for name in sources}
    report = minimal.make(minimal.FAILED[:1], sources=selected, gaps=[], waivers=[], **fields)
    return run(report)["results"][0]


@pytest.mark.parametrize(
    ("sources", "uri", "line"),
    [
        (["prod", "owners", "rules", "configuration"], "auditor.yaml", 11),
        (["prod", "owners", "rules"], ".github/CODEOWNERS", 1),
        (["prod", "rules", "kyverno"], ".gocdnext/prod.yaml", 1),
        (["kyverno", "rules"], "cluster/kyverno%20policy.yaml", 1),
    ],
)
def test_fallback_location(sources, uri, line) -> None:
    """A finding without a file is shown in auditor.yaml, CODEOWNERS, a pipeline file or another file, with its real
    location in the message."""
    result = anchored(sources)
    place = result["locations"][0]["physicalLocation"]
    assert (place["artifactLocation"]["uri"], place["region"]["startLine"]) == (uri, line)
    assert "Location: gh api repos/my-org/app/rules/branches/main." in result["message"]["text"]


def test_no_file_without_a_location() -> None:
    """If no file was read, there is no upload, because it could not contain the finding."""
    with pytest.raises(NothingToUpload, match="no file"):
        anchored(["rules", "chart", "outside"])


def test_paths_are_relative_to_the_repository() -> None:
    """This applies if the configuration is in a subfolder. Files outside the repository have no path."""
    result = anchored(
        ["configuration", "rules"],
        checkout=Checkout(uri="https://github.com/my-org/mono", revision="1", path="services/app"),
    )
    assert result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == "services/app/auditor.yaml"
    outside = minimal.make(
        [minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding(source="outside")])]
    )
    assert run(outside)["results"][0]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == "auditor.yaml"


def test_finding_without_a_line() -> None:
    """It is shown at line 1."""
    report = minimal.make(
        [minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding(source="prod", line=0)])]
    )
    region = run(report)["results"][0]["locations"][0]["physicalLocation"]["region"]
    assert region == {"startLine": 1, "startColumn": 1, "endLine": 1, "endColumn": 2}


def many(count: int):
    results = [
        minimal.result(
            "digests.plugins_pinned", "fail", f"{minimal.REPOSITORY}#p/{n:05}", findings=[minimal.finding(line=n + 2)]
        )
        for n in range(count)
    ]
    return minimal.make([*results, minimal.FAILED[2]])


@pytest.mark.slow
def test_at_most_five_thousand_results() -> None:
    """The least severe results are left out, and a notification contains their number."""
    log = run(many(5_200))
    assert len(log["results"]) == 5_000
    assert log["results"][0]["ruleId"] == "signatures.admission_policy"
    assert "201 more results left out" in log["invocations"][0]["toolExecutionNotifications"][0]["message"]["text"]


def test_category() -> None:
    """Everything before the last slash contains the tool and the organization. The time follows it."""
    assert run(minimal.complete())["automationDetails"]["id"] == "auditor/my-org/2026-11-24T14:30:00Z"
    odd = minimal.changed(minimal.complete(), organization=" ü/%\n")
    assert run(odd)["automationDetails"]["id"].startswith("auditor/organization/")


def test_security_severity() -> None:
    """The numbers are strings, one for each severity, and never 9.0. There are at most ten tags, and the first is
    `security`."""
    rules = run(minimal.complete())["tool"]["driver"]["rules"]
    assert {rule["properties"]["security-severity"] for rule in rules} == {"9.5", "8.0", "5.5", "2.0"}
    assert all(rule["properties"]["tags"][0] == "security" for rule in rules)


def test_long_texts_are_shortened() -> None:
    """Rules with long texts and many clauses do not exceed the limits."""
    long = minimal.control(
        "duties.gate_quorum",
        risk="t" * 2_000,
        summary="d" * 2_000,
        frameworks={"cis-sscs-1.0": [f"1.1.{n}" for n in range(30)]},
    )
    log = run(minimal.make(minimal.SOUND, controls=minimal.CONTROLS | {"duties.gate_quorum": long}))
    rule = next(rule for rule in log["tool"]["driver"]["rules"] if rule["id"] == "duties.gate_quorum")
    assert len(rule["shortDescription"]["text"]) == len(rule["fullDescription"]["text"]) == 1_024
    assert len(rule["properties"]["tags"]) == 10


def test_uploaded_files_exist() -> None:
    """Each path is a file that was read."""
    places = [
        place
        for result in run(minimal.complete())["results"]
        for place in [*result["locations"], *result.get("relatedLocations", [])]
    ]
    uris = {unquote(place["physicalLocation"]["artifactLocation"]["uri"]) for place in places}
    assert len(uris) == 3
    assert uris <= {source.uri for source in minimal.SOURCES.values() if source.kind in {"file", "configuration"}}


def test_fallback_location_was_read() -> None:
    """Folders and unread files have no hash, so no alert is shown in them."""
    sources = minimal.SOURCES | {"folder": minimal.source("charts", sha256="", status="seen")}
    finding = minimal.Finding(message="x", at=At(source="folder"))
    log = run(minimal.make([minimal.result("digests.plugins_pinned", "fail", findings=[finding])], sources=sources))
    assert log["results"][0]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == "auditor.yaml"
    assert json.dumps(log)


def test_invalid_file_is_not_written(monkeypatch: pytest.MonkeyPatch) -> None:
    """Every file is checked first. Here, a rule is missing."""
    monkeypatch.setattr(sarif_run, "rules", lambda report, *, unlimited: rules(report, unlimited=unlimited)[1:])
    with pytest.raises(EvidenceError, match="preflight rule-index"):
        sarif_github.render(minimal.make(minimal.FAILED))

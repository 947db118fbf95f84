"""Comparison of the evidence with the recorded API responses."""

import shutil
from collections import defaultdict

import msgspec
import pytest

from auditor import config, evidence
from auditor.evidence.chunks import hash_pieces
from auditor.readers.text import files
from auditor.runs.bundle import compare_replay, parallel, replay
from auditor.runs.bundle.archive import InvalidBundle
from auditor.runs.bundle.replay_differences import CLUSTERS, REDACTED, SERVER_KINDS, ReplayComparison
from auditor.workers import Workers
from tests.releases.rewording import FILLER
from tests.runs.bundle.responses import (
    RULES_REQUEST,
    change_response,
    collect_base,
    remove_code_owners,
    reword_replay,
    save_run,
)

DIFFERENCE = '[{"code_owners":true}] in the evidence, [{"code_owners":false}] in the responses'


def compare(store, most=0):
    return compare_replay.check(store, store.runs(), defaultdict(int), most, lambda _: None)


@pytest.mark.parametrize("base", ["github", "registry"])
def test_responses_match_the_evidence(base, tmp_path):
    """This includes image signatures, which are verified with the saved public keys."""
    result = compare(save_run(tmp_path, base=base))
    assert (result.state, result.details) == ("proven", [])
    assert "match the evidence" in result.said


def test_cluster_responses_are_not_compared(tmp_path):
    """Evidence from manifests requires no responses."""
    result = compare(save_run(tmp_path, base="cluster-live"))
    assert result.state == "not proven"
    assert any(CLUSTERS in text for text in result.details)
    files_alone = compare(save_run(tmp_path / "files", base="kyverno"))
    assert (files_alone.state, files_alone.said) == (
        "proven",
        "All evidence comes from files. There are no responses to compare.",
    )


def test_changed_response_is_detected(tmp_path):
    """The build that created the evidence must get the same facts. The message contains both values."""
    with pytest.raises(InvalidBundle, match="Run 1: its evidence does not match the recorded responses") as raised:
        compare(save_run(tmp_path, change_response))
    assert any(DIFFERENCE in text for text in raised.value.details), raised.value.details
    assert raised.value.hint


@pytest.mark.slow
def test_workers_detect_a_changed_response(tmp_path, monkeypatch):
    monkeypatch.setattr(parallel, "RUNS_PER_PROCESS", 1)
    monkeypatch.setattr(compare_replay, "_write_files", None)  # only the workers have the function
    save_run(tmp_path)
    store = save_run(tmp_path, change_response)
    with Workers(2) as workers, pytest.raises(InvalidBundle, match="Run 2: its evidence does not match"):
        compare_replay.check(store, store.runs(), defaultdict(int), 0, lambda _: None, workers=workers, evaluated={1})


@pytest.mark.parametrize(("change", "build"), [(change_response, "another"), (remove_code_owners, "")])
def test_explained_differences_are_not_proven(change, build, tmp_path):
    """Another build can give other facts, and a response can change during an audit."""
    result = compare(save_run(tmp_path, change, build=build))
    assert result.state == "not proven"
    assert "differ from the evidence" in result.said
    assert any(DIFFERENCE in text for text in result.details)


def test_missing_response_is_not_proven(tmp_path):
    result = compare(save_run(tmp_path, lambda answers: answers.used.pop(RULES_REQUEST)))
    assert (result.state, "differ" in result.said) == ("not proven", False)
    assert any("The recorded responses do not contain" in text for text in result.details)


@pytest.mark.slow
def test_missing_response_is_skipped_in_other_words(tmp_path, monkeypatch):
    """The error and its gap come from the same replay."""
    reword_replay(monkeypatch)
    result = compare(save_run(tmp_path, lambda answers: answers.used.pop(RULES_REQUEST)))
    assert (result.state, "differ" in result.said) == ("not proven", False)
    assert any(FILLER in text for text in result.details)


def test_redacted_secret_is_no_difference(tmp_path):
    evidence = collect_base()[0]
    name, change = next(iter(evidence.change.items()))
    titled = msgspec.structs.replace(change, title="feat: token: [redacted]")
    compared = ReplayComparison(evidence, Replayed(evidence, {name: titled}), [])
    assert compared.result().not_compared == [REDACTED]
    assert compared.result().differing == 0


@pytest.mark.parametrize("word", ["password", "word"])
def test_changed_image_manifest_is_detected(word, tmp_path):
    """A removed secret also changes the digest, and is no manipulation."""

    def more(answers):
        for name, response in answers.used.items():
            if "/manifests/sha256:b9545" in name:
                body = response.body[:-1] + b',"annotations":{"%s":"abcdefghijkl"}}' % word.encode()
                answers.used[name] = msgspec.structs.replace(response, body=body, sha256=hash_pieces([body]))

    store = save_run(tmp_path, more, "registry")
    if word == "password":
        result = compare(store)
        assert result.state == "not proven"
        assert result.details[-1] == f"run 1: a part was not compared: {REDACTED}"
    else:
        with pytest.raises(InvalidBundle) as raised:
            compare(store)
        assert any("does not match its digest" in text for text in raised.value.details), raised.value.details


class Replayed:
    """The evidence of a replay, with changes."""

    def __init__(self, item, changes):
        self.facts = {kind: getattr(item, kind) for kind in SERVER_KINDS}
        self.facts["change"] = {**item.change, **changes}
        self.gaps = item.gaps


def test_removed_gap_is_detected(tmp_path):

    def refused(answers):
        answers.used[RULES_REQUEST] = msgspec.structs.replace(
            answers.used[RULES_REQUEST], status=403, body=b"{}", sha256=hash_pieces([b"{}"])
        )

    with pytest.raises(InvalidBundle) as raised:
        compare(save_run(tmp_path, refused))
    assert any("missing in the responses" in text or "null" in text for text in raised.value.details), (
        raised.value.details
    )


@pytest.mark.parametrize(
    ("said", "reason"),
    [
        ({"configuration": {}}, "it was saved without its configuration"),
        ({"configuration": {config.NAME: "sources: ["}}, "its configuration is invalid: auditor.yaml:2"),
        ({"answers": None}, "1 run without recorded responses"),
    ],
)
def test_runs_without_recorded_data_are_not_proven(said, reason, tmp_path):
    result = compare(save_run(tmp_path, **said))
    assert (result.state, result.said) == ("not proven", "The recorded responses cannot be compared with the evidence.")
    assert any(reason in text for text in result.details), result.details


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
def test_a_configuration_in_utf16_is_proven(tmp_path, encoding):
    assert compare(save_run(tmp_path, encoding=encoding)).state == "proven"


def test_changed_configuration_is_detected(tmp_path):
    texts = collect_base()[2]
    other = {**texts, config.NAME: texts[config.NAME].replace("release-bot", "mallory")}
    with pytest.raises(InvalidBundle) as raised:
        compare(save_run(tmp_path, configuration=other))
    assert "the hash of auditor.yaml does not match the evidence" in raised.value.details


def test_equal_responses_are_compared_once(tmp_path, monkeypatch):
    """Only the last run with the same responses is compared."""
    store = save_run(tmp_path)
    save_run(tmp_path)
    save_run(tmp_path, lambda answers: answers.used.pop(RULES_REQUEST))
    read = []
    monkeypatch.setattr(
        compare_replay,
        "_replay_run",
        lambda _, run, *__, **___: read.append(run.number) or (replay.ReplayResult(), 0.0),
    )
    result = compare(store)
    assert (result.state, result.said.endswith(". 1 other run had the same responses, or none.")) == ("proven", True)
    assert read == [2, 3]
    assert compare(store, most=1).details == ["1 run not compared"]


def test_replay_has_a_time_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(compare_replay, "TIMEOUT", 0.01)
    assert "did not finish within 0.01 seconds" in compare(save_run(tmp_path)).details[0]


def test_crash_is_not_reported_as_a_timeout(tmp_path, monkeypatch):
    store = save_run(tmp_path)  # the audit needs the real executable
    monkeypatch.setattr(compare_replay.sys, "executable", str(tmp_path / "missing"))
    assert "cannot start the program" in compare(store).details[0]


OUTSIDE = """\
organization: my-org
scope: {signers: [{name: a, public_key: ../../outside.pub}, {name: b, public_key: ABSOLUTE/outside.pub}]}
policies: [../../nowhere, /nowhere]
baseline: ../../outside.yaml
sources:
  repository: {path: ../..}
  kubernetes: {cluster: production, manifests: [../..]}
  github: {repositories: [my-org/pay], api_url: "https://github.example.com/api/v3"}
  registry: {images: ["ghcr.io/my-org/my-app:v1"], trusted_root: ABSOLUTE/outside.json}
"""


def test_replay_reads_no_files_outside_its_folder(tmp_path):
    """The configuration of a bundle can be malicious."""
    folder = tmp_path / "a/b"
    folder.mkdir(parents=True)
    for name in ("outside.pub", "outside.yaml", "outside.json"):
        (tmp_path / name).write_text("[")
        shutil.copy(tmp_path / name, tmp_path / "a" / name)
    before = sorted(tmp_path.rglob("*"))
    text = OUTSIDE.replace("ABSOLUTE", str(tmp_path))
    texts = {config.NAME: text, "../../new.pub": "x", f"{tmp_path}/new.pub": "x", "\0": "x", "auditor.yaml/x": "x"}
    compare_replay._write_files(folder / replay.FILES, texts)
    (folder / replay.EVIDENCE).write_bytes(evidence.encode(collect_base()[0]))
    with files.track_opened_files() as opened:
        result = replay.replay(folder)
    assert result.error == ""
    assert opened == {(folder / replay.FILES / config.NAME).stat().st_ino}
    assert set(tmp_path.rglob("*")) - set(before) == {
        folder / replay.EVIDENCE,
        folder / replay.FILES,
        folder / replay.FILES / config.NAME,
    }


def test_an_invented_time_of_a_ruleset_is_detected():
    evidence = collect_base()[0]
    name, rule = next(iter(evidence.branch_rule.items()))
    dated, undated = (
        msgspec.structs.replace(evidence, branch_rule={name: msgspec.structs.replace(rule, saved=saved)})
        for saved in ("2026-11-23T09:00:00Z", msgspec.UNSET)
    )
    assert ReplayComparison(dated, Replayed(undated, {}), []).result().unexplained == 1
    assert ReplayComparison(undated, Replayed(dated, {}), []).result().differing == 0

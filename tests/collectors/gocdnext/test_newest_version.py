"""The behavior of gocdnext 0.131, and how it differs from 0.93."""

import pytest

from auditor.collectors.gocdnext import Config
from auditor.collectors.gocdnext.server.approvers import is_listed
from auditor.collectors.gocdnext.server.records import User
from auditor.runs.anonymize import anonymize
from tests import auditing

NEW = "0.131"
HEAD = "variables: {TAG: v1, NS: prod}"
PLUGIN = "uses: ghcr.io/klinux/gocdnext-plugin-"
KUBECTL = PLUGIN + "kubectl@v1\nsecrets: [KEY]\nwith: {command: rollout status deployment/a, %s}"
DEPLOY = "image: a\nscript: [x]\nsecrets: [KEY]\ndeploy: {environment: e, version: '%s'}"


def test_default_version():
    assert Config().version == NEW


@pytest.mark.parametrize(
    ("body", "old", "new"),
    [
        (KUBECTL % "kubeconfig: '${{ secrets.KEY }}'", ["no-reference"], []),
        (KUBECTL % "namespace: '${{ vars.NS }}'", ["no-reference"], []),
        (KUBECTL % "kubeconfig: '${{ secrets.TAG }}'", ["no-reference"], ["secret-not-listed"]),
        (KUBECTL % "kubeconfig: '${{ vars.KEY }}'", ["no-reference"], ["variable-not-declared"]),
        (KUBECTL % "namespace: '${{ env.NS }}'", ["no-reference"], ["unclear"]),
        (KUBECTL % "continue_on_error: 'true'", ["unknown-input"], []),
        (KUBECTL % "later: a", ["unknown-input"], ["unclear"]),
        (DEPLOY % "${{ vars.TAG }}", ["invalid-value", "no-reference"], []),
        (DEPLOY % "${{ TAG }}", ["invalid-value"], ["invalid-value"]),
        (DEPLOY % "${{ secrets.KEY }}", ["invalid-value", "no-reference"], ["invalid-value"]),
        ("later: a", ["unknown-key"], ["unclear"]),
        ("oidc: {audience: a}", ["unknown-key"], ["unknown-key"]),
        ("approval: {exclude_pr_author: true}", ["unknown-key"], ["unknown-key"]),
        ("approval: {approvers: ['sub:oidc']}", [], ["invalid-value"]),
    ],
)
def test_diagnostics(job, codes, body, old, new):
    for version, expected in (("0.93", old), (NEW, new)):
        file = job(body, version, HEAD)
        assert codes(file.refused + file.ignored + file.unclear) == expected


def test_unknown_syntax_is_a_gap(collect):
    """No control passes for a file that gocdnext may reject."""
    found = collect({"p.yaml": "stages: [s]\nlater: a\njobs: {j: {stage: s}}"}, NEW)
    assert [file.refused for file in found.facts["pipeline_file"].values()] == [None]
    assert [gap.kind for gap in found.gaps if gap.unapplied] == ["pipeline"]


def test_references_with_a_namespace_are_resolved(does):
    (touch,) = does(KUBECTL % "kubeconfig: '${{ secrets.KEY }}', namespace: '${{ vars.NS }}'", NEW, HEAD).touches
    assert (touch.credential, touch.namespace) == ("KEY", "prod")


@pytest.mark.parametrize(("value", "can_fail"), [("false", True), ("true", False), ("YES", False), ("$X", False)])
def test_continue_on_error(does, value, can_fail):
    (touch,) = does(KUBECTL % f"continue_on_error: '{value}'", NEW).touches
    assert (not touch.why) == can_fail


@pytest.mark.parametrize("version", ["0.93", NEW])
@pytest.mark.parametrize("name", ["continue_on_error", "continue-on-error"])
def test_continue_on_error_counts_with_each_server(does, version, name):
    assert does(KUBECTL % f"{name}: true", version).touches[0].why


@pytest.mark.parametrize(("tag", "can_fail"), [(":0.113.0", True), (":0.114.0", False), ("@sha256:" + "a" * 64, False)])
def test_continue_on_error_depends_on_the_release_of_the_plugin(does, tag, can_fail):
    assert (not does(KUBECTL.replace("@v1", tag) % "continue_on_error: true", NEW).touches[0].why) == can_fail


@pytest.mark.parametrize(("secrets", "expected"), [("[HOOK]", []), ("[]", ["secret-not-listed"])])
def test_references_of_notifications_are_checked(job, codes, secrets, expected):
    inputs = "{webhook: '${{ secrets.HOOK }}', channel: '${{ vars.NS }}'}"
    head = f"{HEAD}\nnotifications: [{{on: failure, {PLUGIN}slack@v1, secrets: {secrets}, with: {inputs}}}]"
    file = job("image: a\nscript: [x]", NEW, head)
    assert codes(file.refused + file.ignored + file.unclear) == expected


@pytest.mark.parametrize(
    ("version", "reference", "expected"),
    [
        ("0.93", "@v1", "bundle"),
        ("0.93", ":0.131.0", "bundle"),
        ("0.93", "@sha256:" + "a" * 64, "legacy"),
        (NEW, "@v1", "bundle"),
        (NEW, ":0.126.0", "legacy"),
        (NEW, "@sha256:" + "a" * 64, "unknown"),
        (NEW, ":v1@sha256:" + "a" * 64, "unknown"),
        (NEW, ":0.126.0@sha256:" + "a" * 64, "legacy"),
    ],
)
def test_signature_format(does, version, reference, expected):
    assert does(f"{PLUGIN}cosign{reference}\nwith: {{image: r.io/a}}", version).signs[0].format == expected


@pytest.mark.parametrize(("track", "environment"), [("production", "production"), ("internal", "preview")])
def test_google_play(does, track, environment):
    assert does(f"{PLUGIN}google-play@v1\nwith: {{track: {track}}}", NEW).touches[0].environment == environment


def test_google_play_without_a_track_is_no_preview(does):
    assert does(f"{PLUGIN}google-play@v1", NEW).touches[0].environment == ""


def test_a_subject_matches_only_its_identity(job, collect):
    body = "approval: {approvers: ['sub:oidc:17']}"
    owner = User(id="1", email="a@example.com", role="maintainer", provider="oidc", external_id="17")
    other = User(id="2", email="b@example.com", role="maintainer", name="sub:oidc:17")
    for version, expected in ((NEW, [True, False]), ("0.93", [False, True])):
        assert [is_listed(user, job(body, version).pipeline.jobs["j"].approval) for user in (owner, other)] == expected
    (gate,) = collect({"p.yaml": f"stages: [s]\njobs: {{j: {{stage: s, {body}}}}}"}, NEW).facts["gate"].values()
    assert gate.has_subjects is True


@pytest.mark.parametrize(("version", "refs"), [("0.93", ["*"]), (NEW, [])])
def test_pull_requests_write_their_own_cache(does, version, refs):
    found = does("image: a\nscript: [x]\ncache: [{key: k, paths: [p]}]", version, "when: {event: [pull_request]}")
    assert [each.ref for each in found.inputs if each.type == "cache" and each.origin == "run"] == refs


def test_an_anonymized_subject_is_no_display_name(collect, tmp_path):
    collect({"p.yaml": "stages: [s]\njobs: {j: {stage: s, approval: {approvers: ['sub:oidc:dana']}}}"}, NEW)
    (gate,) = anonymize(auditing.collect(tmp_path)).gate.values()
    assert gate.approvers[0].startswith("sub:")
    assert "dana" not in gate.approvers[0]

"""Two teams that followed the advice release against real controllers.

docs/contributing/release-tests.md lists what is replaced for an offline run.
"""

import pytest

from tests.controllers.cluster import ReleaseCluster
from tests.controllers.team import Team
from tests.controllers.waiting import wait_until
from tests.journeys.prerequisites import github_actions, gocdnext

TEAMS = {"github_actions": ("acme/web", github_actions), "gocdnext": ("my-org/my-app", gocdnext)}
LIVE_CONTROLS = (
    "signatures.admission_policy",
    "signatures.admission_live",
    "signatures.unsigned_denied",
    "signatures.running_images_signed",
    "digests.running_by_digest",
    "rollouts.deployments_forbidden",
    "rollouts.analysis_can_fail",
    "attestations.admission_requires",
    "attestations.provenance_true",
)


@pytest.fixture(scope="module", params=TEAMS)
def team(request, tmp_path_factory):
    repository, journey = TEAMS[request.param]
    with ReleaseCluster(tmp_path_factory.mktemp("cluster")) as cluster:
        team = Team(repository, journey.follow_advice(tmp_path_factory.mktemp("team")), cluster)
        team.install()
        yield team
    assert cluster.blocked_requests == []


def read_rollout(team):
    [rollout] = team.list_objects("rollouts")
    return rollout


def read_revision(team):
    return int(read_rollout(team)["metadata"]["annotations"]["rollout.argoproj.io/revision"])


def list_analysis_results(team, revision):
    return {
        run["status"]["phase"]
        for run in team.list_objects("analysisruns")
        if run["metadata"]["annotations"]["rollout.argoproj.io/revision"] == str(revision)
    }


def test_a_good_release_completes_and_its_watch_succeeds(team):
    """The watch lasts through the pauses, and the analysis passes without a series for errors."""
    commit = team.commit()
    assert team.release(commit)
    watch = team.find_step("rollouts status")
    _, pause, after_pauses = watch.output.rpartition("CanaryPauseStep")
    assert pause
    assert "Healthy" in after_pauses.splitlines()
    assert list_analysis_results(team, read_revision(team)) == {"Successful"}
    team.wait_for_image(commit.image)


def test_an_unsigned_image_and_one_without_attestations_are_rejected(team):
    """Each namespace rejects them for these reasons, and admits the released image."""
    [released], signed = team.list_images(), team.commit()
    team.sign(signed)
    for namespace in team.namespaces:
        assert team.cluster.find_rejection(namespace, released) == ""
        assert "The image is not signed" in team.cluster.find_rejection(namespace, team.unsigned_image)
        assert "needs provenance" in team.cluster.find_rejection(namespace, signed.image)


def test_the_live_audit_of_two_namespaces_shows_five_check_marks(team):
    """The audit reads the cluster and the registry, and probes both namespaces."""
    report = team.audit()
    assert len(team.namespaces) == 2
    assert list(report["readiness"]["overall"].values()) == ["pass"] * 5
    live = [result for result in report["results"] if result["aspect"] != "design"]
    statuses = {name: {result["status"] for result in live if result["control"] == name} for name in LIVE_CONTROLS}
    assert statuses == {name: {"pass"} for name in LIVE_CONTROLS}


def test_a_rollback_does_not_repeat_the_canary(team):
    """The smoke test fails after a completed canary, and the pipeline restores the previous version."""
    [previous], revision = team.list_images(), read_revision(team)
    assert not team.release(team.commit(), fails_smoke_test=True)
    assert "Healthy" in team.find_step("rollouts status").output.splitlines()
    assert "Rollback was a success" in team.find_step("helm rollback").output
    team.wait_for_image(previous)
    wait_until("the Rollout is healthy", lambda: read_rollout(team)["status"]["phase"] == "Healthy")
    assert read_revision(team) == revision + 2
    assert list_analysis_results(team, revision + 2) == set()


def test_a_release_with_errors_aborts(team):
    """Prometheus measures the errors of the new Pods. The watch fails, and the previous version keeps running."""
    [previous], revision, commit = team.list_images(), read_revision(team), team.commit()
    team.cluster.kubelet.faulty_images.add(commit.image)
    assert not team.release(commit)
    watch = team.find_step("rollouts status")
    assert watch.code != 0
    assert "RolloutAborted" in watch.output
    assert "Failed" in list_analysis_results(team, revision + 1)
    team.wait_for_image(previous)

"""No failed request gives a pass, the exit code 0 or a resolved result that the healthy run does not give."""

import itertools

import pytest
from msgspec.structs import replace

from auditor.api.notify.summary import summarize
from auditor.collectors.kubernetes.live import api as cluster_api
from auditor.collectors.kubernetes.live.login import Login
from auditor.compare import Sides, compare
from auditor.errors import UsageError
from auditor.evidence.consistency import inconsistencies
from auditor.readers.http.response_store import ResponseStore
from tests import answering, auditing
from tests.collect.outages.faults import WAYS, Network
from tests.collect.outages.shop import APP, Shop
from tests.servers.github.server import GitHub
from tests.servers.github.world import World

pytestmark = pytest.mark.slow
RECORDED = {
    "cluster": ("cluster-live", "kubernetes/people-edit-live"),
    "registry": ("registry", "registry/wrong_key"),
    "gocdnext": ("gocdnext-server", "gocdnext/server-author-member"),
}


def list_faults(report, healthy, is_refusal):
    """Yield what a report claims although the healthy one does not."""
    passed = {each.key for each in healthy.results if each.status == "pass"}
    yield from (f"{each.key} passes" for each in report.results if each.status == "pass" and each.key not in passed)
    if report.exit_code == 0:
        yield "exit code 0"
    notification = summarize(replace(report, comparison=compare(Sides(healthy, report, "run 1"))))
    yield from (
        f"resolved: {each}" for each in (notification.causes if notification else ()) if each.effect == "resolved"
    )
    transient = [gap for gap in report.gaps if gap.transient]
    if not (transient or is_refusal) and auditing.statuses(report) != auditing.statuses(healthy):
        yield f"no gap is transient: {sorted({gap.reason for gap in report.gaps} - {gap.reason for gap in healthy.gaps})}"
    reasons = {gap.reason for gap in transient}
    yield from (f"{it.id} is {it.state}" for it in report.questions if it.text in reasons and it.fingerprint)


def fail_each_kind(folder, network, way, exit_code):
    numbers = itertools.count()

    def audit():
        evidence = auditing.collect(folder, responses=ResponseStore(folder.parent / f"cache-{next(numbers)}"))
        assert not list(inconsistencies(evidence))
        return auditing.judge(evidence)

    healthy, faults = audit(), []
    assert healthy.exit_code == exit_code
    kinds = [kind for kind in network.kinds if way != "failed query" or "/graphql" in kind]
    assert kinds
    for kind in kinds:
        network.fail(kind, way)
        is_refusal = way == "expired token" and "/v2/" in kind  # a registry hides private images in this way
        try:
            faults += [f"{kind}: {text}" for text in list_faults(audit(), healthy, is_refusal)]
        except UsageError:  # credentials that were never accepted end the run with exit code 2
            assert way == "expired token"
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(("change", "exit_code"), [(Shop.install_approving_app, 3), (Shop.expose_secret, 1)])
def test_github(tmp_path, monkeypatch, way, change, exit_code):
    monkeypatch.setenv("GITHUB_TOKEN", APP)
    with GitHub(World(), checked=False) as github:
        shop = Shop(github, tmp_path / "shop")
        change(shop)
        fail_each_kind(shop.folder, Network(monkeypatch), way, exit_code)


@pytest.mark.parametrize("way", ["status 502", "rate limit"])
def test_a_service_whose_questions_do_not_affect_the_exit_code(tmp_path, monkeypatch, way):
    monkeypatch.setenv("GITHUB_TOKEN", APP)
    with GitHub(World(), checked=False) as github:
        shop = Shop(github, tmp_path / "shop")
        shop.become_library()
        fail_each_kind(shop.folder, Network(monkeypatch), way, 1)


@pytest.mark.parametrize("way", [way for way in WAYS if way != "failed query"])
@pytest.mark.parametrize("server", RECORDED)
def test_other_servers(tmp_path, monkeypatch, server, way):
    base, trap = RECORDED[server]
    folder = auditing.lay(auditing.FIXTURES / "base" / base, auditing.FIXTURES / "traps" / trap, tmp_path / "company")
    monkeypatch.setenv("GOCDNEXT_TOKEN", "gnk_example")
    monkeypatch.setenv("GOCDNEXT_SERVER_URL", "https://ci.my-org.example")
    monkeypatch.setattr(cluster_api, "login", lambda _: Login("https://cluster.invalid", token="example"))
    fail_each_kind(folder, Network(monkeypatch, answering.recorded(folder)), way, 1)

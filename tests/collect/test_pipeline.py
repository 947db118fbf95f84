"""Collecting and judging as a whole: containers never mix, partial failure goes on, names are refused when they clash."""

import shutil
import tracemalloc

import pytest

from auditor import config, evidence
from auditor.collect import runner
from auditor.errors import ConfigurationError
from auditor.model import Gap
from auditor.reports import json as json_format
from tests import auditing

BASE = auditing.FIXTURES / "base/gocdnext-0.93"
CLUSTER = auditing.FIXTURES / "base/kyverno"


def configured(folder, text):
    (folder / "auditor.yaml").write_text(text)
    return auditing.collect(folder)


@pytest.fixture
def organisation(tmp_path):
    """Two services, the second with a gate of one vote; two clusters, the second with its policies in Audit mode."""
    for name in ("a", "b"):
        shutil.copytree(BASE, tmp_path / "my-org" / name, ignore=shutil.ignore_patterns("auditor.yaml"))
        shutil.copytree(CLUSTER / "cluster", tmp_path / f"cluster-{name}")
    shutil.copytree(CLUSTER / "keys", tmp_path / "keys")
    prod = tmp_path / "my-org/b/.gocdnext/prod.yaml"
    prod.write_text(prod.read_text().replace("required: 2", "required: 1"))
    signed = tmp_path / "cluster-b/signed.yaml"
    signed.write_text(
        signed.read_text().replace("failureAction: Enforce", "failureAction: Audit\n          mutateDigest: false")
    )
    text = (CLUSTER / "auditor.yaml").read_text().split("sources:")[0]
    text += "sources:\n  repository: {path: my-org/*}\n  gocdnext: {path: my-org/*/.gocdnext}\n  kubernetes:\n"
    text += "    - {cluster: one, manifests: [cluster-a/]}\n    - {cluster: two, manifests: [cluster-b/]}\n"
    return auditing.judge(configured(tmp_path, text))


def failing(report, control):
    return {result.container for result in report.results if result.control == control and result.status == "fail"}


def test_repositories_do_not_mix(organisation):
    """What is wrong in one repository fails there and passes in the other."""
    assert failing(organisation, "duties.gate_quorum") == {"my-org/b"}
    assert {r.container for r in organisation.results if r.control == "duties.gate_quorum" and r.status == "pass"} == {
        "my-org/a"
    }


def test_clusters_do_not_mix(organisation):
    """A policy of one cluster covers nothing in another."""
    assert failing(organisation, "signatures.admission_policy") == {"two"}


def test_findings_lead_to_the_cause(organisation):
    """The policy in Audit mode comes before what auditor.yaml declares, at which nothing is wrong."""
    [result] = [
        result
        for result in organisation.results
        if result.control == "signatures.admission_policy" and result.status == "fail"
    ]
    kinds = [organisation.sources[finding.at.source].kind for finding in result.findings]
    assert kinds[0] == "file"
    assert kinds[-1] == "configuration"


def test_a_collector_that_breaks_leaves_gaps_and_the_run_goes_on(tmp_path, monkeypatch):
    """Something nobody foresaw in one collector makes everything it reads unknown; the others are judged."""
    import auditor.collectors.gocdnext as broken

    folder = auditing.lay(BASE, None, tmp_path / "tree")

    def collect(_config, _reading):
        yield Gap("job", "organization", "before", "test.unread")
        raise RuntimeError("boom")

    monkeypatch.setattr(broken, "collect", collect)
    report = auditing.judge(auditing.collect(folder))
    mine = {result.status for result in report.results if result.control.startswith("pipelines.")}
    assert mine == {"unknown"}
    assert any(result.status == "pass" for result in report.results if result.control == "duties.code_owners_valid")


def test_two_repositories_of_one_name_are_refused(tmp_path):
    """Two checkouts of one remote cannot be told apart."""
    for name in ("x", "y"):
        (tmp_path / name / ".git").mkdir(parents=True)
        (tmp_path / name / ".git/HEAD").write_text("ref: refs/heads/main\n")
        (tmp_path / name / ".git/config").write_text('[remote "origin"]\n\turl = https://github.com/my-org/app.git\n')
    with pytest.raises(ConfigurationError) as caught:
        configured(tmp_path, "sources: {repository: [{path: x}, {path: y}]}\n")
    assert "both checkouts of the repository my-org/app" in str(caught.value)


def test_a_scope_without_any_repository_that_is_read_is_refused(tmp_path):
    """Nothing would be judged and nothing fail: for a name that was mistyped, or of a clone that lost its git folder."""
    scope = (
        "organization: acme\nscope: {production: {repositories: [%s]}}\nsources: {repository: [{path: x}, {path: y}]}\n"
    )
    for name in ("x", "y"):
        (tmp_path / name).mkdir()
    configured(tmp_path, scope % "x")
    with pytest.raises(
        ConfigurationError,
        match=r"auditor.yaml:2: `scope.production.repositories` matches none of the audited repositories: x, y",
    ):
        configured(tmp_path, scope % "z")


def test_a_cluster_and_a_repository_of_one_name_are_refused(tmp_path):
    """Ids are unique over all containers."""
    (tmp_path / "k").mkdir()
    (tmp_path / "k/p.yaml").write_text("apiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n")
    with pytest.raises(ConfigurationError) as caught:
        configured(
            tmp_path,
            "organization: acme\nsources: {repository: {path: .}, kubernetes: {cluster: acme, manifests: [k/]}}\n",
        )
    assert "is the name of both a repository and a cluster" in str(caught.value)


def test_the_same_reality_gives_the_same_bytes(tmp_path):
    """Collecting twice gives the same document, also from another place."""
    first = auditing.collect(auditing.lay(BASE, None, tmp_path / "one"))
    again = auditing.collect(auditing.lay(BASE, None, tmp_path / "two"))
    assert evidence.encode(first) == evidence.encode(again)


def test_evidence_of_every_base_is_consistent(tmp_path):
    """What collectors yield passes the checks that decoding makes."""
    for number, base in enumerate(sorted((auditing.FIXTURES / "base").glob("*/auditor.yaml"))):
        document = auditing.collect(auditing.lay(base.parent, None, tmp_path / str(number)))
        assert list(evidence.inconsistencies(document)) == []
        assert evidence.decode(evidence.encode(document)) == document


def test_evidence_of_the_example_organization_can_be_evaluated_again():
    auditing.check_reloading(auditing.demo())


def test_only_some_sources_can_be_collected(tmp_path):
    """--source narrows the run, and refuses names that are not configured."""
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    assert auditing.collect(folder, sources=["repository"]).job == {}
    from auditor.errors import UsageError

    with pytest.raises(UsageError):
        runner.create_tasks(config.load(folder / "auditor.yaml"), ["helm"])


def _create_services(folder, count):
    """Write `count` services and their auditor.yaml, and return the folder."""
    base = auditing.FIXTURES / "base/gocdnext-0.93"
    for number in range(count):
        shutil.copytree(base, folder / f"services/s{number:04}", ignore=shutil.ignore_patterns("auditor.yaml"))
    text = (
        "organization: my-org\nscope: {production: {images: ['ghcr.io/my-org/*']}}\n"
        "sources:\n  repository: {path: services/*}\n  gocdnext: {path: services/*/.gocdnext}\n"
    )
    (folder / "auditor.yaml").write_text(text)
    return folder


@pytest.mark.slow
def test_memory_grows_by_about_the_size_of_the_evidence(tmp_path, monkeypatch):
    """Collecting, judging and writing the report of more services takes about as much memory for each as the bytes of
    its evidence. Facts as objects would take several times as much."""
    monkeypatch.setattr("auditor.readers.text.memo._add_if_small", lambda *_: None)  # the cache has its own limit
    monkeypatch.setattr("auditor.collect.runner.PLAIN_JOBS", 512 * 1024)  # 30 services do not reach the default limit

    def cost(count):
        folder = _create_services(tmp_path / f"{count}-{len(list(tmp_path.iterdir()))}", count)
        tracemalloc.start()
        try:
            document = auditing.collect(folder)
            size = sum(map(len, evidence.pieces(document)))
            report = auditing.judge(document)
            del document
            assert sum(map(len, json_format.pieces(report))) > 0
            return tracemalloc.get_traced_memory()[1], size
        finally:
            tracemalloc.stop()

    cost(1)  # what is imported and kept by the process is not asked about

    def growth():
        few, many = cost(10), cost(30)
        return (many[0] - few[0]) / (many[1] - few[1])

    assert growth() < 1.5 or growth() < 1.5  # something else that the process keeps can only add to one of them

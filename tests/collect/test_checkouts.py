"""Repositories whose files a server gives."""

import tempfile
from pathlib import Path

import msgspec
import pytest

from auditor import collect as pipeline
from auditor import config, evidence
from auditor.collect import archives
from auditor.model.evidence import KINDS
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

CONFIG = (
    "organization: my-org\nscope: {{production: {{images: ['ghcr.io/my-org/*']}}, signers: {signers}}}\n"
    "sources:\n  github: {{repositories: {repositories}, files: true, api_url: '{url}'}}\n"
)
POLICY = (auditing.FIXTURES / "demo/prod-cluster/signatures.yaml").read_bytes()
FROM_FILES = (
    "repository",
    "code_owners",
    "risk_path",
    "migration",
    "schema_change",
    "pipeline_file",
    "pipeline",
    "job",
    "gate",
    "federation_trust",
)


@pytest.fixture
def github():
    with GitHub(compliant.world()) as server:
        yield server


@pytest.fixture
def collect(github, tmp_path, monkeypatch):
    """`collect("my-org/pay", more="repository: {path: x}")` gives the evidence."""
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    (tmp_path / "audit").mkdir()

    def run(*repositories, more="", signers="[]"):
        file = tmp_path / "audit/auditor.yaml"
        file.write_text(
            CONFIG.format(repositories=list(repositories), signers=signers, url=github.url)
            + (f"  {more}\n" if more else "")
        )
        got = pipeline.collect(
            config.load(file), auditing.library(), as_of=auditing.AS_OF, answers=ResponseStore(tmp_path / "answers")
        )
        return evidence.decode(evidence.encode(got))

    return run


def checkout(github, name, folder):
    """The repository as git clones it, without its objects."""
    made = github.world.repositories[name]
    for path, data in made.commits[made.branches["main"]].files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(data)
    (folder / ".git/refs/remotes/origin").mkdir(parents=True)
    (folder / ".git/refs/remotes/origin/HEAD").write_text("ref: refs/remotes/origin/main\n")
    (folder / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (folder / ".git/shallow").write_text("")
    (folder / ".git/config").write_text(f'[remote "origin"]\n\turl = {github.url}/{name}.git\n')


def without_places(facts):
    """What facts say, without where it stands."""

    def bare(value):
        if isinstance(value, dict):
            return {key: bare(item) for key, item in value.items() if key not in {"at", "path"}}
        return [bare(item) for item in value] if isinstance(value, list) else value

    return {identity: bare(msgspec.to_builtins(fact)) for identity, fact in facts.items()}


def test_one_configuration_reads_an_organisation(github, collect):
    """Settings and files of every repository are in one evidence; a file names repository and commit, and leads to it at that commit."""
    got = collect("my-org/*")
    assert set(got.repository) == set(got.hosted_repository) == {"my-org/pay", "my-org/shop"}
    commit = github.world.repositories["my-org/pay"].branches["main"]
    source = got.sources[got.pipeline_file["my-org/pay/.gocdnext/prod.yaml"].at.source]
    assert source.uri == f"my-org/pay@{commit[:12]}/.gocdnext/prod.yaml"
    assert source.page == f"{github.url}/my-org/pay/blob/{commit}/.gocdnext/prod.yaml"
    assert {"gocdnext", "repository", "helm", "terraform"} == set(got.assessable["design"])


def test_it_says_what_a_checkout_says(github, collect, tmp_path):
    """The facts are those of a clone of the same commit."""
    checkout(github, "my-org/pay", tmp_path / "audit/pay")
    there = collect("my-org/pay")
    here = collect(
        "my-org/shop",
        more=(
            "repository: {path: pay}\n  gocdnext: {path: pay/.gocdnext}\n  terraform: {paths: [pay/infra]}\n"
            "  helm: {charts: [{path: pay/charts/pay, set: {rollout.enabled: 'true'}}]}"
        ),
    )
    for kind in FROM_FILES:
        mine = {identity: fact for identity, fact in getattr(here, kind).items() if identity.startswith("my-org/pay")}
        assert without_places(getattr(there, kind)) == without_places(mine), kind
        assert kind == "schema_change" or mine


def test_a_checkout_beats_the_server(github, collect, tmp_path):
    """Of a repository that is checked out the files here are read, and that is said; its settings still come from the server."""
    checkout(github, "my-org/pay", tmp_path / "audit/pay")
    got = collect("my-org/pay", more="repository: {path: pay}")
    assert {source.uri.partition("/")[0] for source in got.sources.values() if source.kind == "file"} == {"pay"}
    assert [(assumption.what, assumption.value) for assumption in got.assumed] == [
        ("files of my-org/pay", "the checkout in pay")
    ]
    assert "my-org/pay" in got.hosted_repository


def test_what_was_not_sent_is_unread(github, collect):
    """Without one archive everything that its files could have held is unknown, and the other repository is read."""
    whole = auditing.judge(collect("my-org/*"))
    github.order("/repos/my-org/pay/git/trees/*", status=404, message="Not Found")
    part = collect("my-org/*")
    lost = {gap.kind for gap in part.gaps if gap.path == "my-org/pay"}
    assert {"repository", "job", "chart", "admission_policy", "federation_trust"} <= lost
    assert "my-org/shop" in part.repository
    report = auditing.judge(part)
    before = auditing.statuses(whole)
    changed = {status for subject, status in auditing.statuses(report).items() if status != before.get(subject)}
    assert changed == {"unknown"}


def test_an_empty_repository_takes_nothing_from_others(github, collect):
    """It holds no files, which is known."""
    made = github.world.repositories["my-org/pay"]
    made.branches.clear()
    made.commits.clear()
    github.order("/graphql", status=403)  # the fake's resolvers know no empty repository
    got = collect("my-org/*")
    assert {gap.reason for gap in got.gaps if gap.kind == "repository"} == {
        "The repository is empty: it has no branch main."
    }
    assert "kubernetes" not in got.assessable["design"]


def test_manifests_of_all_repositories_are_one_cluster(github, collect):
    """A policy in one repository covers what another runs; if the configuration names manifests of its own, those are
    the cluster, and that is said."""
    for name, text in (
        ("pay", POLICY),
        (
            "shop",
            b"apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: shop, namespace: prod}\nspec: {}\n",
        ),
    ):
        made = github.world.repositories[f"my-org/{name}"]
        made.commits[made.branches["main"]].files["deploy/objects.yaml"] = text
    got = collect("my-org/*")
    assert got.admission_policy
    assert "default/prod/Rollout/shop" in got.rollout
    assert list(got.cluster) == ["default"]
    assert {
        got.sources[fact.at.source].uri.split("@")[0]
        for fact in (*got.admission_policy.values(), got.rollout["default/prod/Rollout/shop"])
    } == {"my-org/pay", "my-org/shop"}
    got = collect("my-org/*", more="kubernetes: {manifests: [auditor.yaml]}")
    assert not got.admission_policy
    assert "files of my-org/pay that are not in sources.kubernetes" in {assumption.what for assumption in got.assumed}


def test_how_an_engine_is_installed_is_read_with_the_manifests(github, collect):
    """As in a clone: the file that installs it is no manifest, and says what the engine does."""
    made = github.world.repositories["my-org/pay"]
    helmfile = b"releases:\n- {name: kyverno, namespace: kyverno, chart: kyverno/kyverno, version: 3.5.2}\n"
    made.commits[made.branches["main"]].files |= {"deploy/policy.yaml": POLICY, "helmfile.yaml.gotmpl": helmfile}
    read = {source.uri.partition("/")[2] for source in collect("my-org/*").sources.values() if source.sha256}
    assert {name.partition("/")[2] for name in read} >= {"deploy/policy.yaml", "helmfile.yaml.gotmpl"}


def test_one_repository_that_nobody_foresaw_takes_no_other_along(github, collect, monkeypatch):
    """Whatever goes wrong with its files, they are unread, what was read of them before is forgotten, and the next repository is read."""
    original = archives.UnpackedRepositories._run

    def run(self, tasks, archive, page):
        original(self, tasks, archive, page)
        if archive.name == "my-org/pay":
            raise OSError("File name too long")

    monkeypatch.setattr(archives.UnpackedRepositories, "_run", run)
    got = collect("my-org/*")
    assert list(got.repository) == ["my-org/shop"]
    assert "Internal error while reading its files (OSError)." in {
        gap.reason for gap in got.gaps if gap.path == "my-org/pay"
    }


def test_keys_of_signers_lie_beside_the_configuration(github, collect, tmp_path):
    """They are read from there although the manifests come from a server."""
    made = github.world.repositories["my-org/pay"]
    made.commits[made.branches["main"]].files["deploy/policy.yaml"] = POLICY
    (tmp_path / "audit/keys").mkdir()
    (tmp_path / "audit/keys/cosign.pub").write_bytes((auditing.FIXTURES / "demo/keys/cosign.pub").read_bytes())
    got = collect("my-org/pay", signers="[{name: release, public_key: keys/cosign.pub}]")
    assert list(got.signer) == ["organization/signer/release"]
    assert not [gap for gap in got.gaps if gap.kind.startswith("signer")]


def test_nothing_stays_behind(collect, tmp_path, monkeypatch):
    """Each repository's files are gone before the next are unpacked, and the folder at the end."""
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "temporary"))
    (tmp_path / "temporary").mkdir()
    seen = []
    original = archives.UnpackedRepositories.read_repository

    def take(self, archive, **settings):
        seen.append([path for path in self.base.rglob("*") if path.is_file()])
        return original(self, archive, **settings)

    monkeypatch.setattr(archives.UnpackedRepositories, "read_repository", take)
    collect("my-org/*")
    assert seen == [[], []]
    assert not list(Path(tmp_path / "temporary").glob("auditor-*"))


def test_every_kind_of_file_can_be_lost():
    """What is lost with an archive is all that discovery could have read."""
    from auditor.collect.discover import DiscoveryResult, sources

    found = sources(DiscoveryResult(auditing.FIXTURES / "demo"))
    assert set(found) <= set(archives.file_collectors())
    assert {"admission_policy", "chart", "job"} <= set(KINDS)


def deploying(github, name, namespace, *, gate):
    """Give a repository one more pipeline, which deploys to a namespace."""
    made = github.world.repositories[name]
    gated = "  approve: {stage: gate, approval: {approver_groups: [a, b], required: 2}}\n" if gate else ""
    text = (
        f"name: more\nwhen: {{event: [manual]}}\nstages: [gate, deploy]\njobs:\n"
        f"{gated}  deploy: {{stage: deploy, image: alpine, script: ['kubectl apply -n {namespace} -f "
        f"a.yaml']}}\n"
    )
    made.commits[made.branches["main"]].files[".gocdnext/more.yaml"] = text.encode()


def test_production_is_what_all_repositories_call_so(github, collect):
    """Where the configuration declares no namespaces: one that a repository gates is production in the other, and the
    line that declares them is listed."""
    deploying(github, "my-org/pay", "checkout", gate=True)
    deploying(github, "my-org/shop", "checkout", gate=False)
    got = collect("my-org/*")
    assert "checkout" in got.scope.production.namespaces
    assert not {"prod", "production"} <= set(got.scope.production.namespaces)
    line = next(assumption.line for assumption in got.assumed if assumption.what == "scope.production.namespaces")
    assert '"checkout"' in line
    statuses = auditing.statuses(auditing.judge(got))
    assert statuses["duties.production_gated", "design", "my-org/shop#more/deploy"] == "fail"


def test_the_hint_for_a_reftable_repository_names_the_migration(tmp_path: Path) -> None:
    """The files are readable, so permissions are not the cause."""
    (tmp_path / ".git").mkdir()
    (tmp_path / ".git/HEAD").write_text("ref: refs/heads/.invalid\n")
    (tmp_path / ".git/config").write_text("[extensions]\n\trefstorage = reftable\n")
    (tmp_path / "auditor.yaml").write_text("sources: {repository: {path: .}}\n")
    (hint,) = {gap.hint for gap in auditing.collect(tmp_path).gaps if "reftable" in gap.reason}
    assert "git refs migrate" in hint

"""Reuse with files from GitHub: archives, and workflows of other repositories."""

from __future__ import annotations

import itertools

import pytest

from auditor import collect, config, evidence
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.collect.reuse.audits import Audits
from tests.collectors.github_actions.calls.organization import GATED, UNGATED, WORKFLOW, Organization, calling
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

ROLLOUT = b"apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: %b, namespace: prod}\nspec: {}\n"
CALLER = {".github/workflows/release.yml": calling(f"vendor/ci/{WORKFLOW}@main")}


@pytest.fixture
def github(monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    world = compliant.world()
    history.repository(world, "vendor/ci", {WORKFLOW: GATED.encode()}, private=False)
    history.repository(world, "my-org/r-web", {path: text.encode() for path, text in CALLER.items()})
    for name in ("a", "b"):
        history.repository(world, f"my-org/r-{name}", {"deploy/rollout.yaml": ROLLOUT % name.encode()})
    with GitHub(world, checked=False) as server:
        yield server


@pytest.fixture
def audit(github, tmp_path):
    """`audit(sources)` compares the evidence on a new machine, and returns the note and the downloaded repositories."""
    cache, numbers = Audits(), itertools.count()

    def read(**settings):
        answers = ResponseStore(tmp_path / f"responses/{next(numbers)}")
        configuration = config.load(tmp_path / "audit/auditor.yaml")
        return evidence.encode(
            collect.collect(configuration, auditing.library(), as_of=auditing.AS_OF, answers=answers, **settings)
        )

    def run(sources):
        (tmp_path / "audit").mkdir(exist_ok=True)
        (tmp_path / "audit/auditor.yaml").write_text(f"organization: my-org\nsources: {{{sources}}}\n")
        notes, first = [], len(github.log)
        reused = read(reader=collect.Reader(cache=cache, note=notes.append))
        downloads = [request.path.split("/")[3] for request in github.log[first:] if "/tarball/" in request.path]
        assert reused.split(b",") == read().split(b",")
        return "".join(notes), sorted(downloads)

    return run


def push(github, name, files):
    repository = github.world.repositories[name]
    head = repository.branches["main"]
    commit = history.commit(repository, files, "Change", "2026-11-20T00:00:00Z", None, parents=(head,))
    repository.branches["main"] = commit.sha


@pytest.mark.slow
def test_an_unchanged_commit_is_not_downloaded(github, audit):
    sources = f"github: {{repositories: [my-org/r-*], files: true, api_url: '{github.url}'}}"
    assert audit(sources) == ("", ["r-a", "r-b", "r-web"])
    assert audit(sources) == ("Reused 3 of 3 repositories.", [])
    push(github, "vendor/ci", {WORKFLOW: UNGATED.encode()})
    assert audit(sources) == ("Reused 2 of 3 repositories.", ["r-web"])
    push(github, "my-org/r-a", {"deploy/rollout.yaml": ROLLOUT % b"c"})
    assert audit(sources) == ("Reused 2 of 3 repositories.", ["r-a", "r-b"]), "the cluster needs all manifests"


def test_a_workflow_from_github_is_requested_in_each_audit(github, audit, tmp_path):
    Organization(tmp_path / "audit").commit("r-web", CALLER)
    sources = f"github: {{repositories: [my-org/r-web], api_url: '{github.url}'}}, github_actions: {{path: r-web/.github/workflows}}"
    assert audit(sources) == ("", [])
    assert audit(sources) == ("Reused 1 of 1 repository.", [])
    push(github, "vendor/ci", {WORKFLOW: UNGATED.encode()})
    assert audit(sources) == ("", [])

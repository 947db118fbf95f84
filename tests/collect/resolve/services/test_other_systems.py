"""Services that a system deploys which `auditor` does not read, on the simulated GitHub."""

import io
import zipfile

import pytest

from auditor import evidence as documents
from auditor.analysis.scope.services import OTHER_SYSTEM
from auditor.discovery.platforms import find_platforms
from auditor.model.control import PEOPLE_CONTROL
from auditor.readers.http.response_store import ResponseStore
from auditor.reports import access, html, markdown, text
from auditor.reports.access.listing import list_access
from tests import auditing
from tests.servers.github import compliant, history, platforms
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

ASSUMPTION = "deploys only `main`, no other branch gets its credentials, and no one deploys there directly"
OUTSIDER = b"""
on: issues
permissions: {contents: write}
jobs:
  greet: {runs-on: ubuntu-24.04, steps: [{run: "echo '${{ github.event.issue.title }}'"}]}
"""
CIRCLE = {".circleci/config.yml": b"version: 2.1\n"}
REPOSITORIES = {
    "reviewed": ("{deployed_by: Vercel}", {"vercel.json": b"{}"}),
    "open": ("{deployed_by: Vercel, process: reviewed}", {}),
    "bypassed": ("{deployed_by: Vercel}", {}),
    "outsider": ("{deployed_by: Vercel}", {".github/workflows/greet.yml": OUTSIDER}),
    "branch": ("{deployed_by: Vercel, branch: live}", {}),
    "typo": ("{deployed_by: Vercel, branch: lvie}", {}),
    "tags": ("{deployed_by: Vercel, tags: release-*}", {}),
    "locked": ("{deployed_by: Vercel, tags: [v*]}", {}),
    "circle": ("{deployed_by: Circle CI}", CIRCLE),
    "tested": ("{deployed_by: <b>Vercel</b>}", CIRCLE),
    "library": ("{jobs: []}", {}),
    "unlisted": ("", {"web/netlify.toml": b""}),
}
"""Name -> its entry and its files. `main` requires a review, except in `open` and `outsider`."""


def build_world():
    world = compliant.world()
    del world.repositories["my-org/pay"], world.repositories["my-org/shop"]
    for name, (_, files) in REPOSITORIES.items():
        made = history.repository(world, f"my-org/{name}", {"app.js": b"", **files}, private=name != "outsider")
        made.teams = {"sre-team": "write"}
        made.rulesets = [] if name in {"open", "outsider"} else [compliant.ruleset()]
        made.rulesets += [compliant.tags()] if name == "locked" else []
        if name == "open":
            made.environments = [Environment("Production", 71, ["sre-team"], administrators_bypass=False)]
        if name == "bypassed":
            made.rulesets[0].bypass_actors = [{"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}]
        if name in {"branch", "typo", "reviewed"}:
            made.branches["live"] = made.branches["main"]
    return world


@pytest.fixture(scope="module")
def github():
    with pytest.MonkeyPatch.context() as patch, GitHub(build_world(), checked=False) as server:
        patch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        yield server


def configure(folder, github, services, repositories="my-org/*", files="true"):
    source = f"{{repositories: [{repositories}], files: {files}, api_url: '{github.url}'}}"
    entries = "".join(f"  {line}\n" for line in services)
    (folder / "auditor.yaml").write_text(f"organization: my-org\nservices:\n{entries}sources: {{github: {source}}}\n")
    return folder


@pytest.fixture(scope="module")
def evidence(github, tmp_path_factory):
    entries = [f"my-org/{name}: {entry}" for name, (entry, _) in REPOSITORIES.items() if entry]
    folder = configure(tmp_path_factory.mktemp("organization"), github, entries)
    collected = auditing.collect(folder, responses=ResponseStore(folder / "responses"))
    assert list(auditing.inconsistencies(collected)) == []
    return collected


@pytest.fixture(scope="module")
def report(evidence):
    return auditing.judge(evidence)


def list_statuses(report, control):
    return {
        result.subject.removeprefix("my-org/"): result.status for result in report.results if result.control == control
    }


def test_the_rules_of_the_deployed_refs_give_the_result(report):
    assert list_statuses(report, PEOPLE_CONTROL) == {
        **dict.fromkeys(("reviewed", "locked", "circle", "tested"), "pass"),
        **dict.fromkeys(("open", "bypassed", "outsider", "branch", "tags"), "fail"),
        "typo": "unknown",
    }
    assert report.no_production is None


def test_a_path_names_the_system_and_has_no_gate(evidence):
    service = evidence.service["my-org/open"]
    (path,) = service.paths
    assert (path.name, path.other_system, path.approvals) == ("Vercel", True, 0)
    assert path.summary == "A change reaches `main` without a review, and `Vercel` deploys it."
    assert [(system.name, system.basis, system.branch) for system in service.deployed_by] == [
        ("Vercel", "declared", "main")
    ]
    assert service.process == "reviewed"


@pytest.mark.parametrize(
    ("name", "control"),
    [
        ("open", "branches.pull_request_required"),
        ("bypassed", "branches.no_bypass"),
        ("branch", "branches.pull_request_required"),
        ("tags", "branches.tags_restricted"),
    ],
)
def test_the_fixes_are_proven(evidence, name, control):
    fixes = evidence.service[f"my-org/{name}"].fixes
    assert control in {fix.control for fix in fixes}
    assert fixes[-1].least == 2


def test_an_outsider_can_push_with_the_token_of_a_workflow(evidence):
    assert [path.outsider for path in evidence.service["my-org/outsider"].open_paths] == ["Anyone on GitHub"]


def test_declared_refs_apply_only_to_their_repository(evidence):
    assert [name for name, fact in evidence.branch.items() if fact.production and fact.name == "live"] == [
        "my-org/branch@live"
    ]
    assert evidence.hosted_repository["my-org/tags"].release_tags == ["release-1.0.0"]
    assert evidence.hosted_repository["my-org/open"].release_tags == ["v1.0.0"]


def test_a_leaver_who_can_push_is_reported(github, tmp_path):
    configure(tmp_path, github, ["my-org/reviewed: {deployed_by: Vercel}"], "my-org/reviewed", files="false")
    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write("scope: {leavers: {eli: 2026-10-31}}\n")
    report = auditing.judge(auditing.collect(tmp_path, responses=ResponseStore(tmp_path / "responses")))
    assert list(list_statuses(report, "access.leavers_removed").values()) == ["fail"]


def test_a_missing_branch_gets_its_line_and_the_closest_name(evidence):
    (gap,) = [gap for gap in evidence.gaps if (gap.kind, gap.path) == ("service.exact", "my-org/typo")]
    assert (evidence.sources[gap.source].uri, gap.line, gap.hint) == ("auditor.yaml", 8, "Did you mean `live`?")
    assert not gap.unconfigured


def test_only_undeclared_platforms_are_listed(evidence, report):
    assert [(each.product, each.files, each.setting or "") for each in evidence.unsupported] == [
        ("CircleCI", ["my-org/tested/.circleci/config.yml"], ""),
        ("Netlify", ["my-org/unlisted/web/netlify.toml"], "services: {my-org/unlisted: {deployed_by: Netlify}}"),
    ]
    for module in (text, markdown, html):
        assert "my-org/unlisted: {deployed_by: Netlify}" in module.render(report).replace("\\", "")


@pytest.mark.parametrize("name", access.FORMATS)
def test_each_list_of_access_states_the_assumption(report, name):
    content = access.render(list_access(report, service="my-org/tested"), name)
    if name == "xlsx":
        with zipfile.ZipFile(io.BytesIO(content)) as workbook:
            content = b"".join(map(workbook.read, workbook.namelist()))
    assert "no other branch gets its credentials" in " ".join(content.decode().split())
    assert name != "html" or b"<b>Vercel" not in content


def test_the_list_of_access_names_the_writers_and_apps(report):
    listed = list_access(report, service="my-org/open")
    assert {entry.name for entry in listed.entries if entry.alone.count} == {"ada", "cleo", "eli", "release-bot[bot]"}
    assert listed.incomplete == []


def test_a_glob_needs_no_files_and_has_one_assumption(github, tmp_path):
    configure(tmp_path, github, ["my-org/*: {deployed_by: Vercel}"], "my-org/re*, my-org/op*", files="false")
    collected = auditing.collect(tmp_path, responses=ResponseStore(tmp_path / "responses"))
    assert list_statuses(auditing.judge(collected), PEOPLE_CONTROL) == {"reviewed": "pass", "open": "fail"}
    assert "files: true" in collected.service["my-org/reviewed"].not_evaluated[0]
    assumed = [(each.subject, each.value) for each in collected.assumed if each.code == OTHER_SYSTEM]
    assert assumed == [("my-org/*", f"Vercel {ASSUMPTION}.")]


@pytest.mark.parametrize(
    ("records", "status"),
    [
        ([("vercel[bot]", "Production \N{EN DASH} a"), ("vercel[bot]", "Production \N{EN DASH} b")], "unknown"),
        ([("vercel[bot]", "Production"), ("railway-app[bot]", "site / production")], "unknown"),
        ([("eli", "production")], "unknown"),
        ([("vercel[bot]", "Production")], "fail"),
    ],
)
def test_an_observed_system_passes_only_with_the_printed_entry(tmp_path, monkeypatch, records, status):
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    world = compliant.world()
    site = history.repository(world, "my-org/site", {"app.js": b""})
    site.teams, site.rulesets = {"sre-team": "write"}, [] if status == "fail" else [compliant.ruleset()]
    for creator, environment in records:
        platforms.deploy(site, "2026-11-11T09:00:00Z", creator=creator, environment=environment)
    with GitHub(world, checked=False) as server:

        def collect(line):
            source = f"{{repositories: [my-org/si*], api_url: '{server.url}'}}"
            (tmp_path / "auditor.yaml").write_text(f"organization: my-org\n{line}\nsources: {{github: {source}}}\n")
            return auditing.collect(tmp_path, responses=ResponseStore(tmp_path / "responses"))

        observed = collect("")
        service = observed.service["my-org/site"]
        declared = collect(service.deployed_by[0].setting).service["my-org/site"]
    report = auditing.judge(observed)
    assert list_statuses(report, PEOPLE_CONTROL) == {"site": status}
    assert "release-bot[bot]" in {entry.name for entry in list_access(report).entries}
    assert any("It is unknown who can deploy" in reason for reason in list_access(report).incomplete)
    assert [system.basis for system in declared.deployed_by] == ["declared"]
    assert declared.least == (1 if status == "fail" else 2)


@pytest.mark.slow
def test_workers_give_the_same_evidence(github, tmp_path):

    def read(name, **settings):
        return documents.encode(auditing.collect(tmp_path, responses=ResponseStore(tmp_path / name), **settings))

    for system in ("Vercel", "CircleCI"):
        configure(tmp_path, github, [f"my-org/*: {{deployed_by: {system}}}"], "my-org/re*, my-org/ci*")
        expected = read(f"{system}-plain", jobs=1)
        assert read(f"{system}-workers", jobs=2) == expected


def test_without_github_the_number_is_unknown_and_no_pipeline_is_required(tmp_path):
    (tmp_path / "my-org/site").mkdir(parents=True)
    (tmp_path / "my-org/site/Jenkinsfile").write_text("pipeline {}\n")
    sources = "{repository: {path: my-org/site}, github_actions: {path: my-org/*/.github/workflows}}"
    (tmp_path / "auditor.yaml").write_text(
        f"organization: my-org\nservices: {{my-org/site: {{deployed_by: Jenkins}}}}\nsources: {sources}\n"
    )
    report = auditing.audit(tmp_path)
    assert list_statuses(report, PEOPLE_CONTROL)["site"] == "unknown"
    assert "site" not in list_statuses(report, "pipelines.roles")
    (gap,) = [gap for gap in report.gaps if gap.kind == "service.exact"]
    assert gap.unconfigured
    assert "GITHUB_TOKEN" in gap.hint


def test_the_files_of_platforms_are_found_outside_of_examples(tmp_path):
    for name in ("web/vercel.json", "examples/netlify.toml", "railway.toml", "Jenkinsfile", ".github/workflows/a.yml"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("")
    assert find_platforms(tmp_path) == [
        ("Vercel", ["web/vercel.json"]),
        ("Railway", ["railway.toml"]),
        ("Jenkins", ["Jenkinsfile"]),
    ]

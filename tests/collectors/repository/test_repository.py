"""The collector `repository` with complete folders."""

import os
from pathlib import Path
from typing import Any

import pytest

from auditor.collectors.repository import Config, collect, merge, repositories
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Fact, Gap
from auditor.model.configuration import Scope
from auditor.model.facts.migrations import MigrationFolder
from auditor.model.facts.repository import CodeOwners, Repository, RiskPath, RuleFile
from auditor.readers.text import files

RISK = [".gocdnext/", "**/migrations/", ".github/workflows/", "auditor.yaml", ".github/CODEOWNERS"]


def write(root: Path, files: dict[str, str]) -> None:
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)


def run(
    root: Path, places: list[RepositoryRoot] | None = None, **rest: object
) -> tuple[dict[str, Fact], list[Gap], CollectContext]:
    here = places if places is not None else [RepositoryRoot("my-org/app", root, root, "github.com/my-org/app", "main")]
    context = CollectContext(
        root=root, as_of="2027-01-01T00:00:00Z", scope=Scope(), places=here, risk_paths=RISK, **rest
    )  # type: ignore[arg-type]
    found = list(collect(Config(), context))
    facts = [item for item in found if isinstance(item, tuple)]
    assert len({(type(fact), identity) for identity, fact in facts}) == len(facts)
    assert all(fact.at.source in context.sources for _, fact in facts)
    own = {identity: fact for identity, fact in facts if type(fact).__module__ != MigrationFolder.__module__}
    return own, [item for item in found if isinstance(item, Gap)], context


FILES = {
    ".github/CODEOWNERS": "* @my-org/all\n/migrations/ @my-org/db @dana\n/migrations/seed.sql\nbad line\n/.gocdnext/ @Rel @rel\n",
    "CODEOWNERS": "",
    ".gitlab/CODEOWNERS": "",
    ".gocdnext/prod.yaml": "",
    "migrations/1.sql": "",
    "migrations/seed.sql": "",
    "auditor.yaml": "",
    "node_modules/x/migrations/1.sql": "",
}


@pytest.mark.parametrize("host", ["gitlab.com", "gitlab.example.org", "git.my-org.example", "bitbucket.org"])
def test_code_owners_of_another_product_are_not_read(tmp_path: Path, host: str) -> None:
    """Other products have other rules, so that the owners are unknown. Unknown hosts may be GitHub Enterprise
    Server."""
    write(tmp_path, {"CODEOWNERS": "[Database] @dana\n/migrations/\n", "migrations/1.sql": ""})
    facts, gaps, _ = run(tmp_path, [RepositoryRoot("my-org/app", tmp_path, tmp_path, f"{host}/my-org/app", "main")])
    github = host.startswith("git.")
    assert any(isinstance(fact, CodeOwners) for fact in facts.values()) is github
    assert [gap.kind for gap in gaps] == ([] if github else ["code_owners", "risk_path.ownerships"])


def test_a_line_that_counts_for_no_file(tmp_path: Path) -> None:
    """A suspicious path is reported unless a file matches. If a folder is unreadable, this is unknown."""
    write(tmp_path, {"CODEOWNERS": "* @ana\n/{{name}}/ @ana\n/{x,y}/ @ana\n@a/b @ana\n", "{{name}}/x": "", "x/x": ""})
    facts, gaps, _ = run(tmp_path)
    owners = facts["my-org/app/CODEOWNERS"]
    assert isinstance(owners, CodeOwners)
    assert [line.at.line for line in owners.idle or []] == [3, 4]
    assert not gaps


def test_a_folder_that_may_hold_what_a_line_names(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """If it cannot be listed, the effect of this line is unknown, but not that of others."""
    write(tmp_path, {"CODEOWNERS": "* @ana\n/{x,y}/ @ana\n!x @ana\n"})
    monkeypatch.setattr(
        "auditor.collectors.repository.owners.walk", lambda root: iter([(root / "x", "permission denied")])
    )
    facts, gaps, _ = run(tmp_path)
    owners = facts["my-org/app/CODEOWNERS"]
    assert isinstance(owners, CodeOwners)
    assert (owners.idle, len(owners.invalid or [])) == (None, 1)
    assert [(gap.kind, gap.path) for gap in gaps] == [("code_owners.idle", "my-org/app/CODEOWNERS")]


@pytest.mark.parametrize(("step", "counts"), [("- id: auditor", False), ("- run: cargo audit && ./deploy", True)])
def test_a_workflow_counts_unless_it_runs_the_audit(tmp_path: Path, step: str, counts: bool) -> None:
    """Its name alone does not show this."""
    write(tmp_path, {".github/workflows/audit.yml": f"jobs:\n  audit:\n    steps:\n      {step}\n"})
    repository = run(tmp_path)[0]["my-org/app"]
    assert isinstance(repository, Repository)
    assert (repository.named, repository.has_pipelines) == (counts, counts)


def test_a_repository(tmp_path: Path) -> None:
    """Owners, locations, skipped lines and risk paths of a typical repository."""
    write(tmp_path, FILES)
    facts, gaps, _ = run(
        tmp_path, rule_paths={"configuration": [tmp_path / "auditor.yaml"], "waivers": [tmp_path / "auditor.yaml"]}
    )
    assert gaps == []
    repository = facts["my-org/app"]
    assert isinstance(repository, Repository)
    assert repository.has_pipelines
    migrations = facts["my-org/app/migrations/"]
    assert isinstance(migrations, RiskPath)
    assert [
        (ownership.owners, ownership.teams, ownership.example, ownership.at.line)
        for ownership in migrations.ownerships or ()
    ] == [
        (["@my-org/db", "@dana"], ["@my-org/db"], "migrations/1.sql", 2),
        ([], [], "migrations/seed.sql", 3),
    ]
    pipelines = facts["my-org/app/.gocdnext/"]
    assert isinstance(pipelines, RiskPath)
    assert [ownership.owners for ownership in pipelines.ownerships or ()] == [["@Rel"]]
    assert "my-org/app/node_modules/x/migrations/" not in facts


def test_files_named_codeowners(tmp_path: Path) -> None:
    """Each of these files is a fact with its standing. Only the one that applies has errors."""
    write(tmp_path, FILES)
    context = CollectContext(root=tmp_path, as_of="", scope=Scope(), places=[RepositoryRoot("r", tmp_path, tmp_path)])
    found = [item for item in collect(Config(), context) if isinstance(item, tuple) and isinstance(item[1], CodeOwners)]
    assert [(identity, fact.standing) for identity, fact in found] == [
        ("r/.github/CODEOWNERS", "in force"),
        ("r/CODEOWNERS", "shadowed"),
        ("r/.gitlab/CODEOWNERS", "misplaced"),
    ]
    assert [remark.at.line for remark in found[0][1].invalid or ()] == [4]


def test_too_large_is_not_loaded(tmp_path: Path) -> None:
    """GitHub ignores files over 3 MB, so that there are no owners."""
    write(tmp_path, {"CODEOWNERS": "* @a\n" + "#" * 3_145_729, "migrations/x": ""})
    facts, gaps, _ = run(tmp_path)
    assert gaps == []
    owners, risk = facts["my-org/app/CODEOWNERS"], facts["my-org/app/migrations/"]
    assert isinstance(owners, CodeOwners)
    assert not owners.loaded
    assert isinstance(risk, RiskPath)
    assert [ownership.owners for ownership in risk.ownerships or ()] == [[]]


@pytest.mark.skipif(os.geteuid() == 0, reason="root reads everything")
def test_no_permission(tmp_path: Path) -> None:
    """An unreadable CODEOWNERS is a gap, and so are the owners."""
    write(tmp_path, FILES)
    (tmp_path / ".github/CODEOWNERS").chmod(0)
    _, gaps, _ = run(tmp_path)
    assert {gap.kind for gap in gaps} >= {"code_owners", "risk_path.ownerships"}


def test_what_cannot_be_known_is_a_gap(tmp_path: Path) -> None:
    """Links, undocumented lines and unreadable Git data result in null with a gap, never in a default."""
    write(tmp_path, {"real": "* @a\n", "migrations/x": "", "auditor.yaml": ""})
    (tmp_path / "CODEOWNERS").symlink_to("real")
    facts, gaps, _ = run(
        tmp_path,
        [RepositoryRoot("r", tmp_path, tmp_path, git_error="broken")],
        rule_paths={"configuration": [tmp_path / "auditor.yaml"]},
    )
    kinds = {(gap.kind, gap.path) for gap in gaps}
    assert {("code_owners", "r/CODEOWNERS"), ("repository.remote", "r"), ("repository.default_branch", "r")} <= kinds
    assert {("risk_path.ownerships", "r/migrations/"), ("rule_file.judged", "r/auditor.yaml")} <= kinds
    risk = facts["r/migrations/"]
    assert isinstance(risk, RiskPath)
    assert risk.ownerships is None
    (tmp_path / "CODEOWNERS").unlink()
    write(tmp_path, {"CODEOWNERS": "* @a\nmigrations/**/** @b\n"})
    facts, gaps, _ = run(tmp_path)
    assert [(gap.kind, gap.path) for gap in gaps] == [
        ("code_owners.content", "my-org/app/CODEOWNERS"),
        ("code_owners.pipelines", "my-org/app/CODEOWNERS"),
        ("risk_path.ownerships", "my-org/app/migrations/"),
    ]
    assert all("Line 2" in gap.reason for gap in gaps)


def test_monorepo(tmp_path: Path) -> None:
    """The CODEOWNERS of the Git root applies. Files belong to the innermost repository, and those of submodules to
    none."""
    write(
        tmp_path,
        {
            "CODEOWNERS": "/services/api/migrations/ @api\n",
            "services/api/migrations/1": "",
            "services/api/.gocdnext/p.yaml": "",
        },
    )
    write(tmp_path, {"migrations/1": "", "sub/migrations/1": "", "sub/.git": "gitdir: x"})
    api = tmp_path / "services/api"
    facts, gaps, _ = run(
        tmp_path, [RepositoryRoot("o/m", tmp_path, tmp_path), RepositoryRoot("o/m/services/api", api, tmp_path)]
    )
    assert gaps == []
    assert sorted(identity for identity, fact in facts.items() if isinstance(fact, RiskPath)) == [
        "o/m/migrations/",
        "o/m/services/api/.gocdnext/",
        "o/m/services/api/migrations/",
    ]
    risk = facts["o/m/services/api/migrations/"]
    assert isinstance(risk, RiskPath)
    assert [ownership.owners for ownership in risk.ownerships or ()] == [["@api"]]


def test_names_that_are_no_text(tmp_path: Path) -> None:
    """A file name that is not UTF-8 can be written to a report."""
    folder = os.fsencode(tmp_path) + b"/migrations"
    Path(os.fsdecode(folder)).mkdir()
    try:
        Path(os.fsdecode(folder + b"/\xff")).write_text("")
    except OSError:
        pytest.skip("this file system takes UTF-8 only")
    facts, _, _ = run(tmp_path)
    risk = facts["my-org/app/migrations/"]
    assert isinstance(risk, RiskPath)
    assert [ownership.example.encode() for ownership in risk.ownerships or ()] == ["migrations/\ufffd".encode()]


def test_rule_files(tmp_path: Path) -> None:
    """Configuration files of the audit and CODEOWNERS have owners. A file with two roles is one fact."""
    write(tmp_path, FILES | {"rules/a.rego": "", ".github/CODEOWNERS": "/rules/ @sec\n/.gocdnext/ @rel\n"})
    rules = {
        "configuration": [tmp_path / "auditor.yaml"],
        "waivers": [tmp_path / "auditor.yaml"],
        "policies": [tmp_path / "rules"],
    }
    context = CollectContext(
        root=tmp_path, as_of="", scope=Scope(), places=[RepositoryRoot("r", tmp_path, tmp_path)], rule_paths=rules
    )
    found = [item for item in collect(Config(), context) if isinstance(item, tuple) and isinstance(item[1], RuleFile)]
    assert [
        (identity, fact.role, [ownership.owners for ownership in fact.ownerships or ()], fact.judged)
        for identity, fact in found
    ] == [
        ("r/.github/CODEOWNERS", "owners", [[]], ["@rel"]),
        ("r/auditor.yaml", "configuration", [[]], ["@rel"]),
        ("r/rules", "policies", [["@sec"]], ["@rel"]),
    ]


@pytest.mark.parametrize("how", ["unreadable", "not text"])
def test_losing_a_file_gives_no_owner(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, how: str) -> None:
    """If any file is unreadable, no path gets additional owners without a gap."""
    write(tmp_path, FILES)
    before, _, _ = run(tmp_path)
    real = files.read
    for victim in sorted(path for path in tmp_path.rglob("*") if path.is_file()):

        def broken(path: Path, *, victim: Path = victim, **settings: Any) -> bytes:
            if Path(path).absolute() == victim:
                if how == "unreadable":
                    raise files.Unreadable("permission denied")
                return b"\xff\xfe\xff not text \xc3\x28"
            return real(path, **settings)

        monkeypatch.setattr(files, "read", broken)
        facts, gaps, _ = run(tmp_path)
        monkeypatch.setattr(files, "read", real)
        for identity, fact in facts.items():
            was = before[identity]
            if not isinstance(fact, RiskPath) or not isinstance(was, RiskPath):
                continue
            if fact.ownerships is None:
                assert any(gap.path == identity for gap in gaps)
            else:
                assert {owner for ownership in fact.ownerships for owner in ownership.owners} <= {
                    owner for ownership in was.ownerships or () for owner in ownership.owners
                }


def test_several_entries_are_one(tmp_path: Path) -> None:
    """Entries are merged. Folders from globs are not marked as named."""
    write(tmp_path, {"services/a/x": "", "services/b/x": "", "services/file": ""})
    (whole,) = merge([Config(path="services/*"), Config(path=["services/a"])])
    assert repositories(whole, tmp_path) == [(tmp_path / "services/a", True), (tmp_path / "services/b", False)]


def test_pipelines_of_other_products_are_a_gap(tmp_path: Path) -> None:
    """The gap lists the files of unsupported products."""
    facts, gaps, _ = run(tmp_path)
    assert (facts["my-org/app"].other_pipelines, gaps) == ([], [])  # type: ignore[attr-defined]
    write(tmp_path, {".github/workflows/release.yml": "", ".github/workflows/test.yml": "", "Jenkinsfile": ""})
    facts, gaps, _ = run(tmp_path)
    assert facts["my-org/app"].other_pipelines is None  # type: ignore[attr-defined]
    assert [(gap.kind, gap.path, gap.reason) for gap in gaps] == [
        (
            "repository.other_pipelines",
            "my-org/app",
            "No source reads these workflows of GitHub Actions: .github/workflows/release.yml, .github/workflows/test.yml.",
        ),
        ("repository.other_pipelines", "my-org/app", "Jenkins pipelines are not supported: Jenkinsfile."),
    ]
    assert gaps[0].hint == "Add `github_actions: {path: .github/workflows}` to `sources` in auditor.yaml."

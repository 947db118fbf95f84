"""Who can write to a repository, push to a branch and deploy, and the members of teams."""

import copy
from collections import Counter
from itertools import permutations
from types import SimpleNamespace

import msgspec
import pytest

from auditor import collect as pipeline
from auditor import config
from auditor import evidence as documents
from auditor.collect.baseline_evidence.document import LocalScope, select_facts, with_gaps
from auditor.collectors.github import Config
from auditor.collectors.github.accounts import collaborators
from auditor.collectors.github.accounts.members import Members
from auditor.collectors.github.credentials import preflight
from auditor.evidence.consistency import inconsistencies
from auditor.model.gap import contains_kind
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore
from auditor.runs.anonymize import anonymize
from auditor.runs.bundle import replay
from tests import answering, auditing
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub
from tests.servers.github.world import Actors, Key, Organization, Role, Ruleset, Team, Token

PAY, ACCESS, TEAMS = "my-org/pay", "my-org/pay#access", "organization/teams/my-org"
CLASSIC, UPDATE = "my-org/pay@main#classic protection", "my-org/pay@main#ruleset 50"
WRITERS = ["ada", "bo", "cleo", "dina", "eli", "sam"]
NEW = ("repository_access", "team", "branch_rule.pushers", "environment.refs")


@pytest.fixture
def read(collect, world):
    """`read()` returns the consistent evidence of `pay`. `read.paths` counts the requests."""

    def run(token=compliant.ADMINISTRATOR, repositories=(PAY,), **options):
        with GitHub(world) as github:
            evidence = collect(github, token, since="1d", repositories=repositories, **options)
        run.paths = Counter(entry.path.partition("?")[0] for entry in github.log)
        assert list(inconsistencies(evidence)) == []
        return evidence

    return run


def gaps(evidence):
    return {(gap.kind, gap.path): gap for gap in evidence.gaps if gap.kind.startswith(NEW)}


def test_empty_list_of_owners_is_incomplete_in_a_recording_without_teams(read, world, monkeypatch):
    """Earlier releases did not request the teams after an empty list of owners."""
    owner_pages = Members.owner_pages

    def list_nobody(members):
        (page,) = owner_pages(members)
        page.value.clear()
        return [page]

    def fail(_):
        raise RequestError("The recorded responses do not contain the teams.", unrecorded="/orgs/my-org/teams")

    monkeypatch.setattr(Members, "owner_pages", list_nobody)
    monkeypatch.setattr(Members, "teams", fail)
    assert read().team["organization/owners/my-org"].complete is None


def restrict_updates(world, *actors):
    listed = [{"actor_type": sort, "actor_id": number, "bypass_mode": "always"} for sort, number in actors]
    rules = [{"type": "update", "parameters": {"update_allows_fetch_and_merge": False}}]
    world.repositories[PAY].rulesets.append(Ruleset(50, "pushers", rules, listed))


def test_roles_and_teams_with_each_team_requested_once(read, world):
    world.organizations["my-org"].roles["lead"] = Role("lead", 17, "maintain")
    world.organizations["my-org"].teams["sales"] = Team("sales", 310, {"rita"})
    world.repositories[PAY].collaborators["sam"] = "lead"
    world.repositories[PAY].teams["sales"] = "read"
    evidence = read(repositories=(PAY, "my-org/shop"))
    access = evidence.repository_access[ACCESS]
    assert (access.writers, access.maintainers, access.administrators) == (WRITERS, ["ada", "bo", "sam"], ["ada"])
    assert {name: set(team.members) for name, team in evidence.team.items()} == {
        "organization/owners/my-org": {"ada"},
        **{f"{TEAMS}/{slug}": members for slug, members in compliant.TEAMS.items()},
    }
    assert evidence.environment[f"{PAY}#environments/prod"].refs == ["protected branches"]
    assert evidence.environment["my-org/shop#environments/prod"].refs == ["branch main"]
    assert not gaps(evidence)
    lists = {path: count for path, count in read.paths.items() if path.endswith(("members", "teams", "collaborators"))}
    assert set(lists.values()) == {1} and len(lists) == 2 * 2 + 2 + len(compliant.TEAMS)
    assert f"/repos/{PAY}/keys" not in read.paths


@pytest.mark.parametrize(("base", "requests", "complete"), [("read", 2, True), ("write", 4, None)])
def test_a_large_organization_takes_few_requests(read, world, monkeypatch, base, requests, complete):
    monkeypatch.setattr(collaborators, "MAX_PAGES", 2)
    logins = [f"a{number:03}" for number in range(210)]
    history.people(world, *logins)
    world.organizations["my-org"].members.update(logins)
    world.organizations["my-org"].base = base
    access = read().repository_access[ACCESS]
    assert (access.complete, access.administrators, access.administrators_complete) == (complete, ["ada"], True)
    assert not complete or access.writers == WRITERS
    assert sum(count for path, count in read.paths.items() if path.endswith("/collaborators")) == requests


@pytest.mark.parametrize(
    ("lock", "enforce_admins", "pushers"),
    [
        (False, True, ["app release-bot", "role maintain", "team my-org/dba", "user sam"]),
        (True, False, ["role admin"]),
        (True, True, []),
    ],
)
def test_classic_restrictions_and_locks(read, world, lock, enforce_admins, pushers):
    rule = world.repositories[PAY].protections[0]
    rule.pushers, rule.lock, rule.enforce_admins = Actors(["sam"], ["dba"], ["release-bot"]), lock, enforce_admins
    rules = read().branch_rule
    assert {name: rule.pushers for name, rule in rules.items() if rule.restricts_pushes} == {CLASSIC: pushers}


def test_a_ruleset_restricts_updates_to_its_bypass_list(read, world):
    world.organizations["my-org"].teams["ops"] = Team("ops", 310, {"sam"})
    world.repositories[PAY].keys.append(Key("dina@laptop/ci", 62, read_only=False, added_by="cleo"))
    restrict_updates(world, ("Team", 310), ("Team", 999), ("DeployKey", None))
    evidence = read(scope="scope: {people: {dina: [dina, 'deploy-key:dina@laptop/ci']}}")
    assert evidence.branch_rule[UPDATE].pushers == ["deploy keys", "team 999", "team my-org/ops"]
    assert (evidence.team[f"{TEAMS}/ops"].members, evidence.team[f"{TEAMS}/ops"].number) == (["sam"], 310)
    keys = evidence.repository_access[ACCESS].deploy_keys
    assert [(key.title, key.added_by) for key in keys] == [("dina@laptop/ci", "cleo")]
    assert list(gaps(evidence)) == [("team", f"{TEAMS}/999")]
    assert "deleted" in gaps(evidence)["team", f"{TEAMS}/999"].hint

    public = anonymize(evidence)
    text = documents.encode(public).decode()
    assert not [name for name in (*WRITERS, "rita") if f'"{name}"' in text] and "laptop" not in text
    (key,), (accounts,) = public.repository_access[ACCESS].deploy_keys, public.scope.people.values()
    assert f"deploy-key:{key.title}" in accounts
    assert key.added_by in public.team[f"{TEAMS}/sre-team"].members


def test_missing_permissions_affect_only_controls_that_name_the_facts(read, world):
    restrict_updates(world, ("Team", 301))
    world.tokens[compliant.AUDITOR].permissions.pop("members")
    world.apps["auditor"].permissions.pop("members")
    evidence = read(compliant.AUDITOR)
    assert [(name, team.complete) for name, team in evidence.team.items()] == [("organization/owners/my-org", None)]
    assert evidence.branch_rule[UPDATE].pushers is None
    assert "Ask an administrator" in gaps(evidence)["branch_rule.pushers", UPDATE].hint
    assert "Members: read" in gaps(evidence)["team", TEAMS].hint
    assert f"/repos/{PAY}/teams" not in read.paths
    controls = auditing.library().controls
    affected = {name for name in controls for kind in NEW if contains_kind(controls[name].kinds(), kind)}
    assert affected <= {"duties.two_people_at_least"}


def test_doctor_relates_a_missing_permission_to_the_number_of_people(github, api, monkeypatch):
    github.world.tokens[compliant.AUDITOR].permissions.pop("members")
    monkeypatch.setenv("GITHUB_TOKEN", compliant.AUDITOR)
    access = next(preflight.check_access(Config(repositories=[PAY], api_url=github.url, since="1d"), api().context))
    assert access.missing["Members: read (of the organization)"] == {"service.exact"}


@pytest.mark.parametrize("public", [set(), {"ada"}, {"ada", "bo", "cleo"}])
def test_a_token_that_cannot_read_members_gets_an_incomplete_list(read, world, public):
    world.organizations["my-org"].public = public
    world.tokens[compliant.AUDITOR].permissions.pop("members")
    evidence = read(compliant.AUDITOR)
    access = evidence.repository_access[ACCESS]
    assert public <= set(access.writers) < set(WRITERS)
    assert (access.complete, access.administrators_complete) == (None, None)
    assert "Members: read" in gaps(evidence)["repository_access.complete", ACCESS].hint


def test_an_outside_collaborator_gets_an_incomplete_list(read, world):
    world.organizations["my-org"].members.remove("rita")
    world.repositories[PAY].collaborators["rita"] = "admin"
    access = read(compliant.READER).repository_access[ACCESS]
    assert (access.administrators, access.complete) == (["rita"], None)


def test_the_credential_that_can_read_members_lists_the_collaborators(read, world, monkeypatch):
    """The lists of the organization come from the other credential, and do not contradict the short list."""
    world.organizations["my-org"].public = set(WRITERS) - {"sam"}
    world.repositories[PAY].collaborators.pop("sam", None)
    world.repositories[PAY].teams = dict.fromkeys(compliant.TEAMS, "write")
    world.organizations["my-org"].base = "write"
    limited = "ghs_" + "l" * 36
    permissions = {name: level for name, level in compliant.READS.items() if name != "members"}
    world.tokens[limited] = Token(limited, app="auditor", permissions=permissions)
    for first, second in permutations((limited, compliant.AUDITOR)):
        monkeypatch.setenv("GITHUB_TOKEN_2", second)
        access = read(first).repository_access[ACCESS]
        assert "sam" in access.writers and access.complete


def test_a_disabled_deploy_key_cannot_push(read, world):
    world.repositories[PAY].keys.append(Key("old", 62, read_only=False, added_by="cleo", enabled=False))
    restrict_updates(world, ("DeployKey", None))
    assert read().repository_access[ACCESS].deploy_keys == []


def test_a_reader_cannot_list_collaborators(read):
    evidence = read(compliant.READER)
    assert not evidence.repository_access
    assert "an administrator of" in gaps(evidence)["repository_access", PAY].hint
    assert f"{TEAMS}/dba" in evidence.team  # from the teams of the organization


def test_several_owners_and_a_repository_of_a_user(read, world):
    world.organizations["Other"] = Organization("Other", 501, {"ada"}, teams={"dba": Team("dba", 400, {"ada"})})
    world.organizations["ada"] = Organization("ada", 502, {"ada"}, personal=True)
    for number, (owner, teams) in enumerate({"Other": {"dba": "write"}, "ada": {}}.items()):
        other = copy.deepcopy(world.repositories[PAY])
        other.owner, other.id, other.teams = owner, 900 + number, teams
        other.protections, other.rulesets, other.environments = [], [], []
        world.repositories[other.full_name] = other
    evidence = read(repositories=(PAY, "Other/pay", "ada/pay"))
    assert evidence.team["organization/teams/other/dba"].members == ["ada"]
    assert evidence.team[f"{TEAMS}/dba"].members == ["ada", "dina"]
    assert evidence.repository_access["ada/pay#access"].administrators == ["ada"]
    assert not gaps(evidence) and not [path for path in read.paths if path.startswith("/orgs/ada")]


def test_earlier_evidence_keeps_teams_or_replaces_them_with_a_gap(read):
    local = LocalScope(frozenset({PAY}), frozenset(), frozenset())
    evidence = read(repositories=(PAY, "my-org/shop"))
    selected = select_facts(evidence, local, wide=False)
    assert set(selected.team) == set(evidence.team) and list(selected.repository_access) == [ACCESS]
    outdated = with_gaps(selected, "It is too old.", "earlier-evidence.unusable")
    assert [path for kind, path in gaps(outdated) if kind == "team"] == ["organization"]


def replay_base(folder, change):
    """Return the evidence from the recorded responses of the base `github`, after `change` edited them."""
    answers = msgspec.yaml.decode((auditing.FIXTURES / "base/github/answers.yaml").read_bytes())
    change(answers)
    store = ResponseStore(folder / replay.ANSWERS, replay=True, now=answering.GIVEN)
    answering.keep(store, answers)
    file = folder / replay.FILES / config.NAME
    file.parent.mkdir()
    file.write_text("organization: my-org\nsources: {github: {repositories: [my-org/pay]}}\n")
    return pipeline.collect(config.load(file), auditing.library(), as_of=auditing.AS_OF, answers=store)


def test_child_teams_can_own_files(tmp_path):
    def add_child(answers):
        answers["GET /orgs/my-org/teams?per_page=100"].append({"id": 9, "slug": "eu", "parent": {"slug": "sre-team"}})
        answers["GET /orgs/my-org/teams/eu/members?per_page=100"] = [{"login": "bo"}]

    evidence = replay_base(tmp_path, add_child)
    assert evidence.team[f"{TEAMS}/eu"].members == ["bo"]
    assert evidence.environment[f"{PAY}#environments/Production"].refs == ["branch main", "tag v*"]


def test_an_outsider_reads_only_the_public_owners(tmp_path):
    refusal = {"GET /orgs/my-org/teams?per_page=100": {"status": 403, "body": {"message": "Must be a member."}}}
    evidence = replay_base(tmp_path, lambda answers: answers.update(refusal))
    assert evidence.team["organization/owners/my-org"].complete is None


def test_earlier_recordings_keep_their_exit_code_and_match_their_evidence(tmp_path, monkeypatch):
    monkeypatch.setattr("auditor.collect.settings.evaluates_titles", lambda _: True)  # as earlier versions did

    def remove_lists(answers):
        for request in [key for key in answers if any(word in key for word in ("/teams", "/members", "/collab"))]:
            del answers[request]

    evidence = replay_base(tmp_path, remove_lists)
    assert {(gap.kind, gap.unconfigured) for gap in gaps(evidence).values()} == {(kind, True) for kind in NEW[:2]}
    earlier = msgspec.structs.replace(
        evidence,
        environment={name: msgspec.structs.replace(fact, refs=[]) for name, fact in evidence.environment.items()},
        gaps=[gap for gap in evidence.gaps if gap.kind not in NEW],
    )
    readable = [kind for kind in evidence.readable if kind not in NEW]
    for document, differing in ((msgspec.structs.replace(earlier, readable=readable), 0), (earlier, 1)):
        (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(document))
        result = replay.replay(tmp_path)
        assert (result.error, result.differing, result.not_compared) == ("", differing, [])


def test_a_recording_that_ends_after_500_writers_keeps_its_reason():
    def pages(*_, **__):
        yield from [SimpleNamespace(value=[{"login": "ada", "role_name": "write"}] * 100, at=lambda: None)] * 5
        raise RequestError("Not recorded.", unrecorded="page 6")

    error = collaborators.read(SimpleNamespace(pages=pages), "", "").error

    assert (str(error), error.unrecorded) == ("Only the first 500 collaborators of the repository were read.", "")

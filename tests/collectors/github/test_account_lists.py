"""Who can change production, from the responses of the fake server."""

import re

import pytest
from msgspec.structs import replace

from auditor import evidence as documents
from auditor import reports
from auditor.collectors.github import Config
from auditor.collectors.github.credentials import preflight
from auditor.compare.facts import Changes
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.report import needs_unconfigured_source
from auditor.model.run import Provenance
from auditor.policy import evaluation
from auditor.readers.http.response_store import ResponseStore
from auditor.runs.anonymize import anonymize, anonymize_run
from auditor.runs.bundle import replay
from tests import auditing
from tests.collect.resolve.services.organization import PAY, WITH_ROLE, workflow
from tests.collectors.github.job_settings import PLAIN, github, read
from tests.runs.history.access import follow
from tests.servers.github import compliant, history
from tests.servers.github.wire import Fault
from tests.servers.github.world import App, Key, Organization, Token

__all__ = ["github", "read"]
CONTROL, ORGANIZATION = "access.two_factor", "organization/accounts/my-org"


def members(evidence, permission, state="granted"):
    grants = [it for it in evidence.service_access[PAY].grants if (it.permission, it.state) == (permission, state)]
    return {account for grant in grants for account in evidence.account_group[grant.group].accounts}


def evaluate(evidence):
    report = evaluation.evaluate(evidence, auditing.library())
    [result] = [result for result in report.results if result.control == CONTROL]
    return report, result


def add_zora(world, role="write"):
    history.people(world, "zora-q")
    world.users["zora-q"].two_factor = False
    world.repositories[PAY].collaborators["zora-q"] = role


def test_keys_apps_invitations_and_numbers_are_listed(world, read):
    history.people(world, "ivy")
    pay = world.repositories[PAY]
    pay.keys = [Key("CI", 1, read_only=False, added_by="bo", used="2026-11-20T06:00:00Z"), Key("mirror", 2)]
    pay.invitations = {"ivy": "admin", "rita": "read"}
    world.apps["settings"] = App("settings", 9, "my-org", {"administration": "write"}, repositories={"shop"})

    evidence = read(PLAIN)

    assert {"key:my-org/pay/ci", "github:release-bot[bot]", "github:sam"} <= members(evidence, "write")
    assert members(evidence, "change the rules") == {"github:ada"}
    assert members(evidence, "change the rules", "possible") == {"github:settings[bot]"}
    assert members(evidence, "write", "invited") == members(evidence, "change the rules", "invited") == {"github:ivy"}
    key, sam = evidence.access_account["key:my-org/pay/ci"], evidence.access_account["github:sam"]
    assert (key.type, key.holders, key.last_used) == ("deploy key", ["bo"], "2026-11-20")
    assert (sam.number, sam.two_factor) == (world.users["sam"].id, "on")
    assert not {"key:my-org/pay/mirror", "github:gocdnext[bot]", "github:rita"} & set(evidence.access_account)


@pytest.mark.parametrize(("branch", "is_alone"), [("main", False), ("**", True)])
def test_a_key_acts_alone_only_if_its_push_deploys(world, read, branch, is_alone):
    world.repositories[PAY].stored = {("secrets", "repository"): {"PROD_KUBECONFIG": ""}}
    files = workflow(on={"push": {"branches": [branch]}}) if is_alone else PLAIN
    evidence = read(files)
    alone = evidence.account_group.get(evidence.service_access[PAY].alone)
    assert (
        alone is not None and {"key:my-org/pay/release", "github:release-bot[bot]"} <= {*alone.accounts}
    ) is is_alone


@pytest.mark.parametrize(
    ("role", "required", "status"), [("write", False, "fail"), ("read", False, "pass"), ("read", True, "pass")]
)
def test_only_accounts_with_a_permission_need_a_second_factor(world, github, read, role, required, status):
    add_zora(world, role)
    world.organizations["my-org"].requires_two_factor = required
    assert evaluate(read(PLAIN))[1].status == status


@pytest.mark.parametrize(("is_read", "status"), [(True, "fail"), (False, "unknown")])
def test_writers_of_an_input_in_another_organization_need_a_second_factor(world, github, read, is_read, status):
    history.people(world, "zora-q")
    world.users["zora-q"].two_factor = False
    world.organizations["my-org"].requires_two_factor = True
    world.organizations["tools"] = Organization("tools", 501, owners={"ada"}, members={"zora-q"})
    action = b"runs: {using: composite, steps: [{run: 'true', shell: bash}]}"
    history.repository(world, "tools/setup", {"action.yml": action}).collaborators["zora-q"] = "write"
    github.faults += [] if is_read else [Fault("/orgs/tools/outside_collaborators*", status=403)]

    evidence = read(
        workflow([{"uses": "tools/setup@main"}, *WITH_ROLE], environment="production"), second="tools/setup"
    )

    assert "github:zora-q" in members(evidence, "write")
    assert evaluate(evidence)[1].status == status


@pytest.mark.parametrize("case", ["member", "limited", "managed", "collaborators", "outside_collaborators"])
def test_an_unread_list_is_unknown_and_does_not_affect_the_exit_code(world, github, read, case):
    add_zora(world)
    world.tokens["member"] = Token("member", user="bo")
    if case == "managed":
        history.people(world, "admin_corp")
        world.organizations["my-org"].owners.add("admin_corp")
    elif case.endswith("collaborators"):
        github.faults.append(Fault(f"*/{case}*", status=403))

    report, result = evaluate(read(PLAIN, case if case in world.tokens else compliant.ADMINISTRATOR))

    assert result.status == "unknown"
    assert needs_unconfigured_source(result, report.gaps)


@pytest.mark.parametrize(
    ("path", "system"), [("keys", "key"), ("invitations", "key"), ("installations", "app"), ("collaborators", "github")]
)
def test_an_unread_list_is_not_empty(github, read, path, system):
    assert system not in read(PLAIN).service_access[PAY].unread_systems
    github.faults.append(Fault(f"*/{path}*", status=403))
    assert system in read(PLAIN).service_access[PAY].unread_systems


def test_published_formats_and_changes_do_not_name_an_account_without_a_second_factor(world, read):
    add_zora(world)
    world.users["zora-q"].two_factor = True
    before = read(PLAIN)
    world.users["zora-q"].two_factor = False
    after = read(PLAIN)
    (old, _), (new, result) = evaluate(before), evaluate(after)

    assert [finding.message for finding in result.findings] == [
        "1 account that can change production in `my-org` has no second factor."
    ]
    assert "zora" not in repr(result)
    assert [(it.kind, it.field) for it in Changes(before, after, {}).all_changes] == [("second_factors", "disabled")]
    for name in set(reports.formats()) - {"json", "xlsx"}:
        render = reports.load_format(name).render
        assert str(render(new)).count("zora") == str(render(old)).count("zora"), name
        assert render(new) == render(replace(new, access=None)), name


def test_pseudonyms_keep_the_permissions_without_names_or_numbers(world, read):
    add_zora(world)
    world.repositories[PAY].keys = [Key("Laptop of Yuki", 1, read_only=False, added_by="zora-q")]
    evidence, people = read(PLAIN), {}

    hidden = anonymize(evidence, people)

    assert not re.search(r"(?i)\b(zora|yuki|rita|sam|ada)\b", documents.encode(hidden).decode())
    assert not any(account.number for account in hidden.access_account.values())
    assert hidden.service_access[PAY].grants[0].group not in evidence.account_group  # its ID is a hash of names
    assert len(members(hidden, "write")) == len(members(evidence, "write"))
    [key] = [account for account in hidden.access_account.values() if account.type == "deploy key"]
    assert key.holders == [people["zora-q"]]
    assert hidden.access_account[f"github:{people['zora-q']}"].two_factor == "off"


def test_a_renamed_login_is_no_removal_with_pseudonyms(world, read):
    add_zora(world)
    before, user, collaborators = read(PLAIN), world.users.pop("zora-q"), world.repositories[PAY].collaborators
    user.login, world.users["zora-r"], collaborators["zora-r"] = "zora-r", user, collaborators.pop("zora-q")
    people, numbers = {}, {}

    hidden = [anonymize_run(evidence, Provenance(), [], people, numbers)[0] for evidence in (before, read(PLAIN))]

    assert follow(evaluate(evidence)[0] for evidence in hidden).changes() == []
    assert 0 < hidden[1].access_account[f"github:{people['zora-r']}"].number != user.id


def test_the_replay_of_a_bundle_detects_a_removed_key(read, tmp_path):
    evidence = read(PLAIN)
    keys = {name: replace(fact, keys=[]) for name, fact in evidence.writing_keys.items()}
    (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(replace(evidence, writing_keys=keys)))
    assert replay.replay(tmp_path).unexplained == 1


def test_the_replay_of_a_bundle_accepts_lists_that_were_refused(read, tmp_path):
    (tmp_path / replay.EVIDENCE).write_bytes(documents.encode(read(PLAIN, "limited")))
    assert replay.replay(tmp_path).examples == []


def test_doctor_names_what_the_list_lacks(github, tmp_path, monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", "limited")
    options = Config(repositories=[PAY], api_url=github.url, since="1d")
    scope, answers = Scope(organization="my-org"), ResponseStore(tmp_path)
    context = CollectContext(tmp_path, auditing.AS_OF, scope, answers=answers, period=options.period(auditing.AS_OF))

    notes = [getattr(item, "text", "") for item in preflight.check_access(options, context)]

    [note] = [note for note in notes if "auditor access" in note]
    assert all(name in note for name in ("Administration: read", "Members: read"))

"""`auditor collect --public`: the evidence contains no names and no source lines, and gives the same results."""

import re

import msgspec
import pytest

from auditor import evidence as documents
from auditor.analysis.questions.accepted_bypasses import is_declared
from auditor.model import Gap
from auditor.model.evidence import KINDS, can_be_in_files
from auditor.model.facts.hosting import Bypass
from auditor.model.facts.kubernetes import Applied, Difference
from auditor.model.record import Remark
from auditor.runs.anonymize import EMPTIED_FIELDS, MESSAGE_FIELDS, NAME_FIELDS, TEXT_FIELDS, anonymize
from auditor.runs.anonymize_names import NameReplacer
from tests import auditing
from tests.helpers.losing import rows
from tests.runs.demo import demo

BODIES = auditing.FIXTURES / "demo/answers/bodies"
PUBLIC_FIELDS = {
    *("branch.changed", "branch.created", "branch.name", "branch.possible_bypasses.requirements", "branch.reports"),
    "branch.pushing_jobs",
    "branch_rule.saved",
    *("branch.questions.declared_actors", "ref_rules.questions.declared_actors"),  # the values; the keys are replaced
    *(f"{kind}.questions.{field}" for kind in ("branch", "ref_rules") for field in ("answer", "id", "known")),
    *("branch_rule.branch", "branch_rule.checks.app", "branch_rule.checks.name", "branch_rule.merge_queue"),
    *("branch_rule.inherited_from", "branch_rule.name", "branch_rule.reviews.merge_methods", "branch_rule.workflows"),
    *("bypass.lets_off", "bypass.target", "bypass.way", "bypass_use.branch", "bypass_use.when"),
    *("change.branch", "change.commit", "change.entered", "change.entered_with", "change.page", "change.when"),
    *("deployment.bypass", "deployment.commit", "deployment.commits", "deployment.environment", "deployment.outcome"),
    *("deployment.other_reviews.environment", "deployment.page", "deployment.run", "deployment.when"),
    *(
        f"deployment_record.{field}"
        for field in ("branches", "commit", "environment", "maker", "outcome", "tags", "when", "workflow")
    ),
    *("environment.name", "environment.refs", "environment_refs.name", "environment_refs.refs"),
    *("ref_rules.existing", "ref_rules.rules.exclude", "ref_rules.rules.include", "ref_rules.rules.name"),
    *("ref_rules.rules.restrictions.action", "ref_rules.rules.reviews.merge_methods"),
    *("hosted_repository.default_branch", "hosted_repository.merge_methods.name"),
    *("hosted_repository.merge_methods.title", "hosted_repository.release_tags"),
    *("image.digest", "image.platforms.digest", "image.platforms.platform", "image.repository", "image.tag"),
    *("image.only_at_github", "image.tagged", "image.used_by"),
    *(
        f"image_{kind}.{field}"
        for kind in ("signature", "attestation")
        for field in ("image", "logged_at", "on", "run", "signer", "storage")
    ),
    *("image_attestation.also_by", "image_attestation.build_type", "image_attestation.released"),
    *("image_attestation.builder", "image_attestation.commits", "image_attestation.described"),
    *("image_attestation.invocation", "image_attestation.predicate", "image_attestation.predicate_type"),
    *("image_attestation.other_commits", "image_attestation.problems", "image_attestation.source"),
    *("running_commit.branch", "running_commit.commit", "running_commit.default_branch"),
    *("running_commit.reference", "running_commit.repository"),
    *("ci_server.url", "deployment.approvals.commit", "deployment.approvals.gate", "deployment.approvals.when"),
    *("deployment.gates.label", "deployment.gates.name", "deployment.product"),
    *("deployment.release_commit", "deployment.release_run"),
    *("deployment.version", "server_gate.groups", "server_gate.name", "server_pipeline.name"),
    "server_pipeline.starts.source_branches",
    "server_pipeline.starts.ignored_branches",
    *("server_pipeline.starts.branches", "server_pipeline.starts.cause", "server_pipeline.starts.event"),
    *("server_pipeline.starts.paths", "server_pipeline.starts.sender", "server_pipeline.starts.sender_cause"),
    "server_pipeline.starts.tags",
    *("server_pipeline.starts.source", "server_pipeline.starts.types", "server_project.name"),
    *("server_gate.groups_with_authors", "server_project.earlier_uses.message"),
    *("server_group.name", "server_secret.name", "server_secret.written"),
    *("stored_names.environments", "stored_names.level", "stored_names.names.name", "stored_names.type"),
    *("installed_apps.apps.client_id", "installed_apps.apps.slug", "installed_apps.apps.writes"),
    *("available_runners.groups.name", "available_runners.groups.runners.labels", "available_runners.groups.workflows"),
    *("available_runners.groups.public_repositories", "actions_setting.value", "actions_setting.sends"),
    *("actions_setting.policies.events", "actions_setting.policies.include", "actions_setting.policies.exclude"),
    *("actions_setting.subject.claims", "actions_setting.subject.prefix", "actions_setting.subject.repository"),
    "actions_setting.apps",
    *(
        "writing_apps.apps.client_id",
        "writing_apps.apps.slug",
        "writing_apps.apps.writes",
        "writing_keys.keys.last_used",
    ),
    *("hosted_repository.closed_to", "hosted_repository.visibility", "stored_names.names.updated"),
    *("hosted_repository.plan.name", "hosted_repository.server"),
    *("tag_bypass.lets_off", "tag_bypass.target", "tag_bypass.way"),
    *("tag_rule.name", "tag_rule.repository", "tag_rule.tags"),
}
"""Text fields from GitHub, gocdnext and registries that may be published, such as the names of branches and tags."""


def text(evidence):
    return documents.encode(evidence).decode()


def test_statuses_do_not_change():
    assert rows(anonymize(demo())) == rows(demo())


def test_people_are_numbered_in_several_documents():
    """A second document with the same people adds no numbers."""
    people = {}
    first = text(anonymize(demo(), people))
    known = dict(people)
    assert sorted(people.values()) == sorted(f"person-{number + 1}" for number in range(len(people)))
    assert text(anonymize(demo(), people)) == first
    assert people == known


def test_names_are_removed():
    logins = {
        login
        for body in BODIES.iterdir()
        for login in re.findall(r'"login": ?"([^"]+)"', body.read_text())
        if login not in {"my-org", *demo().scope.machine_accounts}
    }
    result = anonymize(demo())
    assert len(logins) > 3
    assert re.findall(rf"(?<![\w-])(?:{'|'.join(logins)})(?![\w-]|\[bot\])", text(result)) == []
    assert not any(source.query for source in result.sources.values())
    assert result.written_settings is None
    assert documents.decode(documents.encode(result)) is not None


def test_pseudonyms_differ_between_documents():
    """Within a document, different people have different pseudonyms."""

    def people(found):
        return {name: found.change[name].people for name in found.change}

    first, second, real = (people(evidence) for evidence in (anonymize(demo()), anonymize(demo()), demo()))
    assert first != second
    pairs = {(was[0], now[0]) for was, now in zip(real.values(), first.values(), strict=True)}
    assert len(pairs) == len({was for was, _ in pairs}) == len({now for _, now in pairs}) > 1


def test_names_in_ids_and_messages_are_removed():
    whole = demo()
    at = whole.branch["my-org/pay@main"].at
    let = Bypass(
        at=at, origin="live", target="my-org/pay@main", actor="user zoe", name="zoe", way="always", lets_off=["checks"]
    )
    errors = whole.hosted_code_owners["my-org/pay/CODEOWNERS"]
    remark = Remark(message="Unknown owner on line 2: make sure @ghost and yan@example.com exist, as zoe does", at=at)
    trusted = Difference(
        field="subject", written="yan@example.com", live="zoe", file="signed.yaml:2", at=at, live_at=at
    )
    other = Applied(at=at, kind="ClusterPolicy", name="signed", there=True, differences=[trusted])
    result = anonymize(
        msgspec.structs.replace(
            whole,
            applied={"default/ClusterPolicy/signed": other},
            bypass={"my-org/pay@main#user zoe": let},
            hosted_code_owners={"my-org/pay/CODEOWNERS": msgspec.structs.replace(errors, errors=[remark])},
            gaps=[Gap("bypass.name", "my-org/pay@main#user zoe", "zoe is gone", "test.unread", origin="live")],
        )
    )
    assert not re.search(r"\b(zoe|ghost|yan)\b", text(result))
    (identity, fact), gap = next(iter(result.bypass.items())), result.gaps[0]
    assert identity == gap.path == f"my-org/pay@main#{fact.actor}"
    assert fact.actor == f"user {fact.name}"


def test_a_name_with_a_dotless_i_gets_the_pseudonym_of_its_login():
    names = NameReplacer(demo(), {})
    pseudonym = names.pseudonym("yildiz")
    names.index_names()
    assert names.replace_names("It was merged by Yıldız.") == f"It was merged by {pseudonym}."


def test_names_in_the_scope_are_kept():
    """Controls compare these names with the configuration."""
    assert next(iter(anonymize(demo()).tag_bypass.values())).name == "release-bot"


@pytest.mark.parametrize(("entry", "matches"), [("zoe", True), ("user zoe", True), ("user yan", False)])
def test_a_person_who_may_bypass_the_rules_gets_a_pseudonym_and_the_same_result(entry, matches):
    whole, identity = demo(), "my-org/pay@main#user zoe"
    at = whole.branch["my-org/pay@main"].at
    let = Bypass(
        at=at, origin="live", target="my-org/pay@main", actor="user zoe", name="zoe", way="always", lets_off=["checks"]
    )
    scope = msgspec.structs.replace(whole.scope, bypass_actors=[entry])
    result = anonymize(msgspec.structs.replace(whole, bypass={identity: let}, scope=scope))
    assert not re.search(r"\b(zoe|yan)\b", text(result))
    (bypass,) = result.bypass.values()
    assert is_declared(result.scope.bypass_actors, bypass.actor) == matches


def test_every_text_field_is_classified():
    """New fields cannot be published by accident."""
    known = PUBLIC_FIELDS | NAME_FIELDS | TEXT_FIELDS | EMPTIED_FIELDS
    for kind, record in KINDS.items():
        if not can_be_in_files(kind):
            for path, declared in _text_fields(record, kind):
                assert path in known or path.rpartition(".")[2] in {*MESSAGE_FIELDS, "cause"}, (
                    f"{path}: {declared}: add it to NAME_FIELDS, TEXT_FIELDS or PUBLIC_FIELDS"
                )


def _text_fields(record, path):
    for field in msgspec.structs.fields(record):
        if field.name not in {"at", "origin"}:
            yield from _text_types(field.type, f"{path}.{field.name}")


def _text_types(declared, path):
    if isinstance(declared, type) and issubclass(declared, msgspec.Struct):
        yield from _text_fields(declared, path)
    elif getattr(declared, "__args__", ()):
        for argument in declared.__args__:
            yield from _text_types(argument, path)
    elif declared is str or isinstance(declared, str):
        yield path, declared

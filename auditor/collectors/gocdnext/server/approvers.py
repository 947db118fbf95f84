"""Facts about the approval gates before production jobs: who can approve today, and which of them write changes."""

from collections.abc import Iterator, Sequence
from functools import partial

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.collectors import Yielded
from auditor.collectors.gocdnext.pipeline import Approval, text_of
from auditor.collectors.gocdnext.server.admin import Admin
from auditor.collectors.gocdnext.server.definitions import POLICY_PREFIX, Definition
from auditor.collectors.gocdnext.server.groups import APPROVING_ROLES
from auditor.collectors.gocdnext.server.missing import Fields, Missing, Once
from auditor.collectors.gocdnext.server.people import Account, Writer
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import Policy, User
from auditor.model.facts.ci_server import ServerGate
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.git.history import AuthoredCommit
from auditor.readers.http.errors import RETRY_HINT
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError, parse


class _Pool(Struct):
    """The people who can approve a gate."""

    people: dict[str, tuple[Account, At]] = {}
    """Person -> their account, and the entry that lets them approve."""
    not_counted: list[Remark] = []


def gate_facts(project: Project, deployed: Sequence[AuthoredCommit], outage: Missing | None) -> Iterator[Yielded]:
    """Yield each gate that a production job waits for, on the server or in Git. `deployed`: the commits that were
    deployed in the audit period. `outage`: why a later run can find more of them."""
    writers = Once(partial(_find_writers, project, deployed, outage))
    for name in project.pipelines:
        identity = join_id(project.repository.name, name)
        try:
            definition = project.definition(name)
        except Missing as error:
            yield error.gap("server_gate", identity)
            continue
        current, reviewed = definition.gates_before(definition.production_jobs), _gates_in_git(project, name)
        for gate, approval in (reviewed | current).items():
            fields = Fields("server_gate", f"{identity}/{gate}")
            at = definition.locate(approval.at if gate in current else definition.pipeline.at)
            required = max(approval.required or 1, reviewed.get(gate, approval).required or 1)
            fact = _build_gate(gate, replace(approval, required=required), at, project, writers, fields)
            enforced = fields.read("enforced", partial(is_enforced, gate, definition, project.server.admin))
            project.server.gate_groups.update(fact.groups, _group_names(reviewed.get(gate, approval)))
            is_limited = bool(enforced) and not _applies_to_all(gate, definition, project.server.admin)
            yield fields.identity, replace(fact, enforced=enforced, only_frameworks=is_limited or UNSET)
            yield from fields.gaps


def _group_names(approval: Approval) -> list[str]:
    return [group.text.strip() for group in approval.groups]


def _gates_in_git(project: Project, pipeline: str) -> dict[str, Approval]:
    """Return the gates of the default branch. The server applies them again after the next push."""
    try:
        definition = project.repository.pipelines().get(pipeline)
    except Missing:  # `server_pipeline.differences` has the gap
        return {}
    return {} if definition is None else definition.gates_before(definition.production_jobs)


def _build_gate(
    name: str, approval: Approval, at: At, project: Project, writers: Once[list[Writer]], fields: Fields
) -> ServerGate:
    required = approval.required or 1
    pool = Once(lambda: _find_pool(approval, at, project))

    def list_people() -> list[str]:
        project.server.people().require_distinct([account for account, _ in pool().people.values()], required)
        return sorted(pool().people)

    people = fields.read("people", list_people)
    authors = fields.read("authors", lambda: _find_authors(pool(), writers(), project))
    groups = _group_names(approval)
    return ServerGate(
        at=at,
        origin="live",
        name=name,
        required=required,
        groups=groups,
        approvers=[approver.text for approver in approval.approvers],
        people=people,
        not_counted=[] if people is None else pool().not_counted,
        authors=authors,
        groups_with_authors=[group for group in groups if authors and _contains_author(group, authors, project)],
    )


def _contains_author(name: str, authors: list[Remark], project: Project) -> bool:
    """Return whether one of the authors can approve as a member of a group."""
    admin, people = project.server.admin, project.server.people()
    group = admin.groups().get(name)
    users = [admin.users()[member.user_id] for member in admin.members(group)] if group is not None else []
    active = [user for user in users if user.disabled_at is None and user.role in APPROVING_ROLES]
    return not {people.person(Account.of(user)) for user in active}.isdisjoint(author.message for author in authors)


def is_listed(user: User, approval: Approval) -> bool:
    """Return whether a gate lets a user approve without a group: it names them, or it has no lists."""
    # upstream: klinux/gocdnext server/internal/store/approvals.go, up to 0.93
    if f"sub:{user.provider}:{user.external_id}" in approval.subjects:
        return True
    names = {
        name.casefold() for approver in approval.approvers if (name := approver.text.strip()) not in approval.subjects
    }
    return not (approval.approvers or approval.groups) or not names.isdisjoint(
        {user.email.casefold(), user.name.casefold()} - {""}
    )


def _find_pool(approval: Approval, at: At, project: Project) -> _Pool:
    admin, people, pool = project.server.admin, project.server.people(), _Pool()
    admin.require_current(project.server.end)
    seen: set[str] = set()
    for user, location in _list_accounts(approval, at, admin, pool.not_counted):
        if user.id in seen:
            continue
        seen.add(user.id)
        account = Account.of(user)
        person = people.person(account)
        if user.disabled_at is not None:
            reason = f"The account of {person} is disabled."
        elif user.role not in APPROVING_ROLES:
            reason = f"The account of {person} has the role `{user.role}`, which cannot approve."
        elif people.is_machine(account):
            reason = f"The account {account.id} does not belong to a person."
        elif person in pool.people:
            reason = f"Two accounts belong to {person}."
        else:
            pool.people[person] = account, location
            continue
        if all(remark.message != reason for remark in pool.not_counted):
            pool.not_counted.append(Remark(message=reason, at=location))
    return pool


def _list_accounts(approval: Approval, at: At, admin: Admin, problems: list[Remark]) -> Iterator[tuple[User, At]]:
    """Yield the accounts that a gate names, and add the groups without members to `problems`."""
    users = admin.users()
    for name in dict.fromkeys(_group_names(approval)):
        group = admin.groups().get(name)
        members = [] if group is None else list(admin.users_in(group))
        if not members:
            problem = f"Group `{name}` {'does not exist' if group is None else 'has no members'}."
            problems.append(Remark(message=problem, at=at if group is None else group.location))
        yield from members
    for user in users.values():
        if is_listed(user, approval) and (approval.approvers or user.role in APPROVING_ROLES):
            yield user, user.location


def _find_writers(project: Project, deployed: Sequence[AuthoredCommit], outage: Missing | None) -> list[Writer]:
    """Return who wrote a commit that was merged or deployed in the audit period. Raises Missing."""
    if outage is not None:
        raise outage
    repository = project.repository
    try:
        merged = repository.history().between(repository.head(), since=project.server.start)
    except Unreadable as error:
        raise Missing.in_git("The authors of the audit period", error) from None
    return repository.writers([*merged, *deployed])


def _find_authors(pool: _Pool, writers: list[Writer], project: Project) -> list[Remark]:
    """Return the people who can approve and write. Raises Missing if none is known, but one may exist."""
    authors, doubt = [], None
    for person, (account, at) in sorted(pool.people.items()):
        try:
            if project.server.people().find_commit(account, writers):
                authors.append(Remark(message=person, at=at))
        except Missing as error:
            doubt = doubt or error
    if not authors:
        if doubt is not None:
            raise doubt
        project.require_current_checkout()
    return authors


def is_enforced(gate: str, definition: Definition, admin: Admin) -> bool:
    """Return whether a compliance policy ensures that no file can remove a gate or add a job before it. Raises Missing.

    The server rejects files that use the prefix of policies. A policy with `position_before` or `position_after` is
    placed next to a stage of the file, so the file can add an earlier stage.
    """
    # upstream: klinux/gocdnext server/pkg/compliance/merge.go, up to 0.93
    if not gate.startswith(POLICY_PREFIX) or gate not in definition.pipeline.jobs:
        return False
    if any(not job.name.startswith(POLICY_PREFIX) for job in definition.order.jobs_before(gate)):
        return False
    stage = definition.pipeline.jobs[gate].stage
    policies = [(policy, _stages(policy)) for policy in admin.policies()]
    if stage is None or not any(stage.text in stages for _, stages in policies):
        reason = f"No enabled compliance policy of gocdnext contains the gate `{gate}`."
        raise Missing(reason, RETRY_HINT, code="gocdnext.unknown-gate", values=(gate,))
    return _comes_first(stage.text, policies, frozenset())


def _applies_to_all(gate: str, definition: Definition, admin: Admin) -> bool:
    """Return whether a new project also gets an enforced gate."""
    stage = text_of(definition.pipeline.jobs[gate].stage)
    return any(policy.applies_to_all and stage in _stages(policy) for policy in admin.policies())


def _comes_first(stage: str, policies: list[tuple[Policy, set[str]]], seen: frozenset[str]) -> bool:
    """Return whether a stage precedes all stages of a file, whatever their names are."""
    if not stage.startswith(POLICY_PREFIX):
        return False
    return stage in seen or all(
        _comes_first(anchor, policies, seen | {stage})
        for policy, stages in policies
        if stage in stages and policy.mode != "override"
        for anchor in (policy.position_before, policy.position_after)
        if anchor
    )


def _stages(policy: Policy) -> set[str]:
    try:
        lists = [tree.get("stages") for tree in parse(policy.config_yaml.encode(errors="replace"))]
    except TextError as error:
        reason = f"Compliance policy `{policy.name}` could not be read: {error.message}."
        raise Missing(reason, code="gocdnext.unreadable-policy", values=(policy.name,)) from None
    return {stage.text for stages in lists[:1] if stages is not None for stage in stages.children()}

"""Short ways to write `Permissions` in tests. A name without a system is an account on GitHub."""

from auditor.analysis.people.permissions import (
    Branch,
    Bypass,
    DirectAccess,
    Fix,
    Gate,
    Group,
    Job,
    Machine,
    People,
    Permissions,
)
from auditor.model.gap import Gap
from auditor.model.place import At

AT = At(source="settings")
REQUIREMENTS = ("pull request", "approvals", "code owner review", "fresh approvals", "last push approved")
STRICT = {"approvals": 1, "dismisses_stale": True, "last_push": True}


def unread(name):
    return (Gap("team", name, f"`{name}` could not be read.", "test.unread"),)


def group(names, system="github", name="a member of the team", gap=""):
    names = names.split() if isinstance(names, str) else names
    accounts = frozenset(f"{system}:{login}" for login in names)
    return Group(name=name, system=system, accounts=accounts, unread=unread(gap) if gap else (), at=AT)


def branch(writers="ana ben cho", name="`main`", **rules):
    writers = writers if isinstance(writers, Group) else group(writers, name="a writer")
    return Branch(name=name, writers=writers, at=AT, **{"pull_request": bool(rules), **rules})


def any_branch(writers="ana ben cho"):
    fix = Fix(control="duties.environments_guarded", text="Allow deployments only from `main`.", at=AT)
    return branch(writers, "any branch", type="branches", pull_request=False, fix=fix)


def bypass(members, *requirements):
    members = members if isinstance(members, Group) else group(members, name="an administrator")
    return Bypass(group=members, requirements=frozenset(requirements or REQUIREMENTS), at=AT)


def gate(approvers, required=1, name="approve", **options):
    approvers = approvers if isinstance(approvers, Group) else group(approvers)
    return Gate(name=name, required=required, approvers=approvers, at=AT, **options)


def machine(account, holders, *rights):
    fix = Fix(control="", text=f"Protect the key of {account} from {holders.name}.", at=AT)
    return Machine(account=account, holders=holders, rights=frozenset(rights), action="has its key", fix=fix, at=AT)


def job(source, *gates, name="main/deploy", **options):
    trigger = "manually" if options.get("starters") else "on a push"
    return Job(name=name, source=source, gates=gates, **{"trigger": trigger, "at": AT, **options})


def direct(kind, members, *gates):
    control = "credentials.no_direct_access" if kind == "cluster" else "pipelines.definition_drift"
    fix = Fix(control=control, text=f"Remove the permission in the {kind}.", at=AT)
    return DirectAccess(type=kind, name="prod", group=members, gates=gates, fix=fix)


def service(*parts, holders=None):
    people = People({account: frozenset(names.split()) for account, names in (holders or {}).items()})
    return Permissions(
        people=people,
        jobs=tuple(part for part in parts if isinstance(part, Job)),
        direct=tuple(part for part in parts if isinstance(part, DirectAccess)),
    )

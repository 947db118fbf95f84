"""Determine the groups, gates and settings of the gocdnext server that runs the pipelines of a repository."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache

from msgspec.structs import replace

from auditor.analysis.people.permissions import DirectAccess, Fix, Gate, Group, Unread
from auditor.collect.resolve.services.accounts import GOCDNEXT
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.repository import Repository
from auditor.model.accounts import SERVICE_ACCOUNT
from auditor.model.facts.ci_server import ServerGate, ServerProject
from auditor.model.ids import id_prefix
from auditor.model.place import At
from auditor.words import join_quoted

GATE_LIMITS = (
    "notifications of gocdnext, which can receive secrets after a rejected approval gate",
    "new projects in gocdnext, which the compliance policy of a framework does not cover",
)
_HINT = "Set `url` in `sources.gocdnext`, and provide the token of an administrator."


class CiServer:
    """The server of one repository. `pipelines`: the IDs of its pipelines that change production."""

    def __init__(self, repository: Repository, pipelines: Collection[str]) -> None:
        self._repository, self._audit, self._accounts = repository, repository.audit, repository.accounts
        audit, name = self._audit, repository.name
        self.projects: list[ServerProject] = [project for _, project in audit.select("server_project", id_prefix(name))]
        self._unread = audit.gaps(name, "server_project")
        self.is_configured = bool(self.projects or self._unread)
        servers = list(audit.facts["ci_server"]) if self.is_configured else []
        uris = [audit.repositories.uri(project.at.source) for project in self.projects]
        own = [server for server in servers if len(servers) == 1 or any(server.split("/")[2] in uri for uri in uris)]
        self.identity = own[0] if len(own) == 1 else ""
        """ID of the `ci_server`. Empty if it is unknown."""
        self._approvers = cache(self._read_approvers)
        self.enforced = tuple(self._list_enforced_gates(pipelines)) if self.is_configured else ()
        """Gates that the server adds to every pipeline."""

    def role(self, name: str, at: At) -> Group:
        """Return the users with the role `maintainer` or `admin`."""
        description = "an administrator" if name == "admin" else "a maintainer"
        return self._find_group(f"roles/{name}", f"{description} in gocdnext", at)

    def find_approvers(self, groups: Sequence[str], users: Sequence[str], at: At) -> Group:
        """Return who can approve a gate. Without lists, every maintainer can."""
        return self._approvers(tuple(groups), tuple(users), at)

    def _read_approvers(self, groups: Sequence[str], users: Sequence[str], at: At) -> Group:
        maintainers = self.role("maintainer", at)
        people = frozenset(account for account in maintainers.accounts if not account.endswith(SERVICE_ACCOUNT))
        maintainers = replace(maintainers, accounts=self._accounts.share(people))
        listed = [self._find_group(f"groups/{name}", f"a member of `{name}`", at) for name in groups if name]
        for user in users:
            group = self._accounts.intersection(self._accounts.group(f"`{user}`", GOCDNEXT, [user], at), maintainers)
            is_address = "@" in user and not user.startswith("sub:")
            if not is_address and not group.unread:
                reason = f"It is unknown which accounts in gocdnext have the name `{user}`."
                hint = "Use e-mail addresses or groups in the gate."
                topic = ask("gocdnext", "approvers", known=f"`{user}`", hidden=True)
                group = replace(group, unread=doubt(reason, hint, at, topic=topic))
            listed.append(group)
        if groups and not listed:
            return self._accounts.group("a member of an empty group", GOCDNEXT, [], at)
        return self._accounts.union(listed or [maintainers])

    def find_request_definitions(self) -> tuple[At, Unread] | None:
        """Return the setting that lets pull requests run their own pipeline files, and why it is unknown. Return None
        if it is off."""
        for project in self.projects:
            if project.pull_request_definitions:
                return project.at, ()
        unread = self._unread or self._audit.gaps(self._repository.name, "server_project.pull_request_definitions")
        return (self._repository.at, unread) if unread else None

    def list_direct_access(self, secrets: Mapping[str, At]) -> Iterator[DirectAccess]:
        """Yield who can send a pipeline definition to the server. `secrets`: those with which jobs deploy, each with the
        location of a deployment."""
        at = self.projects[0].at if self.projects else self._repository.at
        name = self.identity.rpartition("/")[2] or "gocdnext"
        maintainers = self.role("maintainer", at)
        text = "Remove the roles `maintainer` and `admin` in gocdnext from all people. Both allow sending a pipeline."
        fix = Fix(control="pipelines.definition_drift", text=text, at=maintainers.at)
        access = DirectAccess(type="CI server", name=name, group=maintainers, gates=self.enforced, fix=fix)
        yield access
        avoidable = tuple(
            replace(gate, unread=(*gate.unread, *self._doubt_new_projects(gate.name), *self._doubt_secrets(secrets)))
            for gate in self.enforced
        )
        # This path gives the lower bound, and the first one the upper bound. Without GitHub, there is no lower bound.
        if avoidable != self.enforced and not any(gap.unconfigured for gap in self._repository.branches.unhosted):
            yield replace(access, gates=avoidable)
        server = self._audit.facts["ci_server"].get(self.identity)
        unread = self._audit.gaps_around(self.identity, "ci_server.anonymous") if server else maintainers.unread
        if server is None or server.anonymous is not False:
            at = server.at if server is not None else at
            anyone = self._accounts.group("anyone who can reach the server", GOCDNEXT, [] if unread else ["?1"], at)
            fix = Fix(control="credentials.auth_enabled", text="Turn on authentication on the server.", at=at)
            yield DirectAccess(type="CI server", name=name, group=replace(anyone, unread=unread), fix=fix)

    def _doubt_secrets(self, secrets: Mapping[str, At]) -> Unread:
        """Return why a pipeline may reach production without passing any gate."""
        if not secrets:
            return ()
        names = sorted(secrets)
        reason = (
            f"It is unknown whether a maintainer in gocdnext can use {join_quoted(names)} without an approval. "
            "A notification receives secrets even if its run is rejected."
        )
        hint = "Deploy with `cluster` or `id_tokens`, and delete the secret from the server."
        return doubt(reason, hint, secrets[names[0]], topic=ask("gocdnext", "notifications", known=" ".join(names)))

    def _doubt_new_projects(self, name: str) -> Unread:
        """Return why a new project may reach production without this enforced gate."""
        facts = self._audit.select("server_gate", id_prefix(self._repository.name))
        gate = next((gate for _, gate in facts if gate.name == name and gate.only_frameworks), None)
        if gate is None:
            return ()
        reason = (
            f"It is unknown whether a new project in gocdnext can deploy {self._repository.name}. "
            f"The compliance policy with `{name}` applies only to the projects of some frameworks."
        )
        hint = "Set `applies_to_all` in the compliance policy."
        return doubt(reason, hint, gate.at, topic=ask("gocdnext", "new-projects", name, hidden=True))

    def _find_group(self, path: str, name: str, at: At) -> Group:
        audit, identity = self._audit, f"{self.identity}/{path}"
        fact = audit.facts["server_group"].get(identity)
        if fact is not None:
            group = self._accounts.group(name, GOCDNEXT, fact.members, fact.at)
            return replace(group, unread=audit.gaps_around(identity, "server_group.complete"))
        unread = audit.gaps_around(identity, "server_group", "ci_server") if self.is_configured else ()
        unread = unread or self._unread
        if not unread:
            reason = "The users and groups on the gocdnext server were not read."
            topic = ask("" if self.is_configured else "source", "gocdnext", "users", hidden=True)
            unread = doubt(reason, _HINT, unconfigured=not self.is_configured, topic=topic, by="source")
        return self._accounts.unknown(name, GOCDNEXT, unread, at)

    def _list_enforced_gates(self, pipelines: Collection[str]) -> Iterator[Gate]:
        audit, name, at = self._audit, self._repository.name, self._repository.at
        facts: dict[str, ServerGate] = {
            identity: gate for identity, gate in audit.select("server_gate", id_prefix(name)) if gate.enforced
        }
        for gate in {gate.name: gate for gate in facts.values()}.values():
            is_everywhere = len(self.projects) < 2 or all(f"{pipeline}/{gate.name}" in facts for pipeline in pipelines)
            reason = f"The compliance policy with `{gate.name}` may not cover all projects of {name} in gocdnext."
            topic = ask("gocdnext", "policy", gate.name, hidden=True)
            unread = () if is_everywhere else doubt(reason, "Apply the policy to all projects.", gate.at, topic=topic)
            approvers = self.find_approvers(gate.groups, gate.approvers, gate.at)
            yield Gate(
                name=gate.name,
                required=max(gate.required, 0),
                approvers=approvers,
                kept_by_server=True,
                unread=unread,
                at=gate.at,
            )
        if unread := audit.gaps(name, "server_gate", "server_gate.enforced"):
            approvers = self._accounts.unknown("an approver", GOCDNEXT, unread, at)
            yield Gate(
                name="a compliance policy", required=1, approvers=approvers, kept_by_server=True, unread=unread, at=at
            )

"""The endpoints of the fake server below `/api/v1`, with their roles, filters and paging."""

import base64
import json
import re
import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from tests.servers.gocdnext import definitions, views
from tests.servers.gocdnext.accounts import SERVICE_ACCOUNT
from tests.servers.gocdnext.clock import format_time
from tests.servers.gocdnext.faults import Faults
from tests.servers.gocdnext.projects import Projects
from tests.servers.gocdnext.state import Json, Project, Refused, Role, Run, User


@dataclass
class Call:
    """A GET request. `user` is None without a valid token, and while authentication is off."""

    state: Projects
    faults: Faults
    user: User | None
    query: dict[str, str]

    def respond(self, path: str) -> Json | list[Json]:
        """Return the body for a path. Raises Refused."""
        if self.user is None and not self.faults.authentication_off:
            raise Refused(401, "not authenticated")
        for pattern, role, endpoint in _ROUTES:
            if match := re.fullmatch(pattern.replace("*", "([^/]+)"), path):
                self.state.authorize(self.user, role)
                return endpoint(self, *match.groups())
        raise Refused(404, "404 page not found")

    def me(self) -> Json:
        if self.user is None:
            raise Refused(401, "not authenticated")
        return {"user": views.user(self.user)}

    def projects(self) -> Json:
        return {"projects": [views.listed_project(each, self._runs(each.slug)) for each in self.state.projects]}

    def project(self, slug: str) -> Json:
        return views.project_detail(self._project(slug), self._runs(slug), min(self._number("runs", 25, 1), 100))

    def pipeline_yaml(self, pipeline_id: str) -> Json:
        pipelines = {each.id: each for project in self.state.projects for each in project.pipelines.values()}
        pipelines |= {run.pipeline.id: run.pipeline for run in self.state.runs.values()}
        if _check_id(pipeline_id) not in pipelines:
            raise Refused(404, "pipeline not found")
        return {"reconstructed": True, "yaml": definitions.reconstruct(pipelines[pipeline_id].definition)}

    def runs(self) -> Json:
        """There is no filter for pipelines or dates. An unknown project gives an empty list."""
        runs = [
            run
            for run in self._runs(self.query.get("project", ""))
            if self._matches(status=run.status, cause=run.cause)
        ]
        return self._page("runs", runs, views.listed_run, 20, 200)

    def run(self, run_id: str) -> Json:
        if _check_id(run_id) not in self.state.runs:
            raise Refused(404, "run not found")
        return views.run_detail(self.state.runs[run_id])

    def secrets(self, slug: str) -> Json:
        own, shared = self._project(slug).secrets, self.state.global_secrets
        inherited = [views.secret(shared[name]) for name in sorted(shared) if name not in own]
        page = self._page("secrets", [own[name] for name in sorted(own)], views.secret, 50, 200)
        return page | views.optional(inherited=inherited, configured_sources=["db"])

    def environments(self, slug: str) -> Json:
        project, privileged = self._project(slug), self.user is None or self.user.has_role("maintainer")
        names = sorted(project.environments.keys() | project.freezes.keys())
        return {"environments": [views.environment(project, name, privileged) for name in names]}

    def deployments(self, slug: str, environment_id: str) -> Json:
        """An invalid `limit` is ignored here."""
        environment = {each.id: each for each in self._project(slug).environments.values()}.get(
            _check_id(environment_id)
        )
        if environment is None:
            raise Refused(404, "environment not found")
        text = self.query.get("limit", "")
        limit = int(text) if text.isdecimal() and 0 < int(text) < 100 else 100
        before = _read_cursor(self.query["cursor"]) if "cursor" in self.query else None
        older = [each for each in reversed(environment.deployments) if before is None or each.created_at < before]
        total, current = len(environment.deployments), environment.current
        body: Json = {"deployments": [views.deployment(each) for each in older[:limit]], **self._total(total)}
        if len(older) > limit:
            cursor = json.dumps({"created_at": format_time(older[limit - 1].created_at), "id": older[limit - 1].id})
            body["next_cursor"] = base64.urlsafe_b64encode(cursor.encode()).decode().rstrip("=")
        about = {"id": environment.id, "name": environment.name, "total_deploys": total}
        return body | {"environment": about | views.optional(current_revision_id=current and current.id)}

    def crons(self, slug: str) -> Json:
        project = self._project(slug)
        return {"crons": [views.cron(project.crons[name], project) for name in sorted(project.crons)]}

    def pr_head_config(self, slug: str) -> Json:
        return {"enabled": self._project(slug).pr_head_config}

    def deploy_targets(self, slug: str) -> Json:
        return {"deploy_targets": list(self._project(slug).deploy_targets.values())}

    def audit(self) -> Json:
        """`from` is inclusive and `to` is exclusive. `actor` is a part of an e-mail address."""
        since, until, actor = self._time("from"), self._time("to"), self.query.get("actor", "").lower()
        events = [
            event
            for event in reversed(self.state.events)
            if self._matches(action=event.action, target_type=event.target_type)
            and self._matches(actor_id=event.actor.id if event.actor else "")
            and actor in (event.actor.email.lower() if event.actor else "")
            and (since is None or since <= event.at)
            and (until is None or event.at < until)
            and not self.faults.is_lost(event)
        ]
        return self._page("events", events, views.event, 100, 500)

    def groups(self) -> Json:
        return {"groups": [views.group(self.state.groups[name]) for name in sorted(self.state.groups)]}

    def members(self, group_id: str) -> Json:
        """An unknown group gives an empty list."""
        members = {group.id: group.members for group in self.state.groups.values()}.get(_check_id(group_id), {})
        users = sorted(members, key=lambda user: user.name or user.email)
        return {"members": [views.member(user, members[user]) for user in users]}

    def users(self) -> Json:
        return {"users": [views.user(user) for user in sorted(self.state.users, key=lambda user: user.email)]}

    def service_accounts(self) -> Json:
        accounts = [user for user in self.state.tokens.values() if user.provider == SERVICE_ACCOUNT]
        keys = ("id", "name", "role", "disabled_at")
        return {"service_accounts": [{k: v for k, v in views.user(each).items() if k in keys} for each in accounts]}

    def policies(self) -> list[Json]:
        """The list lacks the content of the policies."""
        return [policy | {"config_yaml": ""} for policy in self.state.policies]

    def policy(self, policy_id: str) -> Json:
        for policy in self.state.policies:
            if policy["id"] == _check_id(policy_id):
                return policy
        raise Refused(404, "policy not found")

    def _project(self, slug: str) -> Project:
        for project in self.state.projects:
            if project.slug == slug:
                return project
        raise Refused(404, "project not found")

    def _runs(self, slug: str) -> list[Run]:
        """Return the runs of a project, or all runs for an empty slug, newest first."""
        runs = [run for run in self.state.runs.values() if slug in ("", run.pipeline.project.slug)]
        return sorted(runs, key=lambda run: run.created_at, reverse=True)

    def _matches(self, **values: str) -> bool:
        return all(self.query.get(name, value) == value for name, value in values.items())

    def _number(self, name: str, default: int, minimum: int) -> int:
        text = self.query.get(name, str(default))
        if not text.isdecimal() or int(text) < minimum:
            raise Refused(400, f"invalid '{name}' query")
        return int(text)

    def _time(self, name: str) -> datetime | None:
        text = self.query.get(name)
        if text is None:
            return None
        if not re.fullmatch(r"\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?", text):
            raise Refused(400, f"{name} must be RFC3339 or YYYY-MM-DD")
        time = datetime.fromisoformat(text)
        return time if time.tzinfo else time.replace(tzinfo=UTC)

    def _total(self, total: int) -> Json:
        return {} if self.faults.hide_totals else {"total": total}

    def _page[Item](
        self, key: str, items: Sequence[Item], view: Callable[[Item], Json], default: int, most: int
    ) -> Json:
        limit, offset = min(self._number("limit", default, 1), most), self._number("offset", 0, 0)
        shown = [view(item) for item in items[offset : offset + limit]]
        return {key: shown, "limit": limit, "offset": offset} | self._total(len(items))


def _check_id(text: str) -> str:
    try:
        uuid.UUID(text)
    except ValueError as error:
        raise Refused(400, "invalid id") from error
    return text


def _read_cursor(text: str) -> datetime:
    try:
        return datetime.fromisoformat(json.loads(base64.urlsafe_b64decode(text + "=="))["created_at"])
    except (ValueError, KeyError, TypeError) as error:
        raise Refused(400, "malformed cursor") from error


_ROUTES: tuple[tuple[str, Role, Callable[..., Json | list[Json]]], ...] = (
    ("/me", "viewer", Call.me),
    ("/projects", "viewer", Call.projects),
    ("/projects/*", "viewer", Call.project),
    ("/pipelines/*/yaml", "viewer", Call.pipeline_yaml),
    ("/runs", "viewer", Call.runs),
    ("/runs/*", "viewer", Call.run),
    ("/projects/*/secrets", "viewer", Call.secrets),
    ("/projects/*/environments", "viewer", Call.environments),
    ("/projects/*/environments/*/deployments", "viewer", Call.deployments),
    ("/projects/*/crons", "maintainer", Call.crons),
    ("/projects/*/pr-head-config", "maintainer", Call.pr_head_config),
    ("/projects/*/deploy-targets", "maintainer", Call.deploy_targets),
    ("/admin/audit", "admin", Call.audit),
    ("/admin/compliance/policies", "admin", Call.policies),
    ("/admin/compliance/policies/*", "admin", Call.policy),
    ("/admin/service-accounts", "admin", Call.service_accounts),
    ("/admin/groups", "admin", Call.groups),
    ("/admin/groups/*/members", "admin", Call.members),
    ("/admin/users", "admin", Call.users),
)

"""Projects of the fake server: definitions, secrets, schedules, settings and freezes."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from tests.servers.gocdnext import definitions
from tests.servers.gocdnext.accounts import Accounts
from tests.servers.gocdnext.clock import format_seconds
from tests.servers.gocdnext.state import Cron, Freeze, Json, Pipeline, Project, Refused, Run, Secret, User


class Projects(Accounts):
    """Without `project`, an action applies to the first project."""

    def __init__(self, now: datetime) -> None:
        super().__init__(now)
        self.projects: list[Project] = []
        self.global_secrets: dict[str, Secret] = {}
        self.runs: dict[str, Run] = {}
        self.policies: list[Json] = []
        """The compliance policies, in the order of their priority."""

    @property
    def project(self) -> Project:
        return self.projects[0]

    def add_project(self, slug: str, url: str, name: str = "") -> Project:
        now = self.clock.tick()
        self.projects.append(Project(self.new_id(), slug, name or slug, url, self.new_id(), now, now))
        return self.projects[-1]

    def add_policy(
        self, name: str, text: str, before: str = "", after: str = "", enabled: bool = True, to_all: bool = True
    ) -> None:
        """Add a compliance policy that injects the stages and jobs in `text` into the pipelines of the existing projects.
        `to_all`: whether it also applies to projects without a framework."""
        actor = self.begin(None, "admin")
        policy = {"id": self.new_id(), "name": name, "enabled": enabled, "mode": "inject", "applies_to_all": to_all}
        self.policies.append(policy | {"position_before": before, "position_after": after, "config_yaml": text})
        for pipeline in (each for project in self.projects for each in project.pipelines.values()):
            pipeline.definition = definitions.with_policies(pipeline.definition, self.policies[-1:])
        self.record(actor, "compliance_policy.create", "compliance_policy", self.policies[-1]["id"], {"name": name})

    def rename_project(self, slug: str, project: Project | None = None) -> None:
        """Change the slug in the database. Nothing is logged, and earlier events keep the old slug."""
        (project or self.project).slug = slug

    def apply(self, files: Mapping[str, str], by: User | None = None, project: Project | None = None) -> None:
        """Replace all pipelines like `POST /projects/apply`. `files` maps file names to YAML text."""
        project, actor = project or self.project, self.begin(by, "maintainer")
        created = not project.applied
        removed = self.load_definitions(files, project)
        metadata = {"pipelines": len(files), "project_created": created, "pipelines_removed": removed}
        self.record(actor, "project.apply", "project", project.slug, metadata)

    def load_definitions(self, files: Mapping[str, str], project: Project) -> int:
        """Replace all pipelines without an audit event, and return how many were removed with their runs."""
        parsed = [definitions.parse(name, text) for name, text in files.items()]
        if any(name.startswith("_compliance_") for each in parsed for name in (*each["stages"], *each["jobs"])):
            raise Refused(500, "internal error")
        by_name = {each["name"]: definitions.with_policies(each, self.policies) for each in parsed}
        if len(by_name) < len(parsed):
            raise Refused(400, "duplicate pipeline name")
        now = project.updated_at = self.clock.now
        project.applied = True
        for name, definition in by_name.items():
            if name not in project.pipelines:
                project.pipelines[name] = Pipeline(self.new_id(), name, project, self.new_id(), definition, now)
            pipeline = project.pipelines[name]
            pipeline.version += pipeline.definition != definition
            pipeline.definition, pipeline.updated_at = definition, now
        removed = [project.pipelines.pop(name) for name in list(project.pipelines) if name not in by_name]
        for run in [run for run in self.runs.values() if run.pipeline in removed]:
            self.delete_run(run)
        return len(removed)

    def delete_run(self, run: Run) -> None:
        """Delete a run. Its audit events stay, and its deployments stay without `run_id`."""
        del self.runs[run.id]
        for environment in run.pipeline.project.environments.values():
            for deployment in environment.deployments:
                if deployment.job and deployment.job.run is run:
                    deployment.job = None

    def set_secret(self, name: str, by: User | None = None, project: Project | None = None) -> None:
        project, actor = project or self.project, self.begin(by, "maintainer")
        metadata = self._write_secret(project.secrets, name) | {"slug": project.slug}
        self.record(actor, "secret.set", "project_secret", f"{project.slug}/{name}", metadata)

    def set_global_secret(self, name: str, by: User | None = None) -> None:
        """Write a secret that all projects inherit."""
        actor = self.begin(by, "admin")
        self.record(actor, "global_secret.set", "global_secret", name, self._write_secret(self.global_secrets, name))

    def _write_secret(self, secrets: dict[str, Secret], name: str) -> Json:
        created, now = name not in secrets, self.clock.now
        secrets.setdefault(name, Secret(name, now, now)).updated_at = now
        return {"name": name, "source": "db", "created": created}

    def delete_secret(self, name: str, by: User | None = None, project: Project | None = None) -> None:
        project, actor = project or self.project, self.begin(by, "maintainer")
        del project.secrets[name]
        metadata = {"slug": project.slug, "name": name}
        self.record(actor, "secret.delete", "project_secret", f"{project.slug}/{name}", metadata)

    def set_cron(
        self,
        name: str,
        pipelines: Iterable[str] = (),
        expression: str = "0 3 * * *",
        enabled: bool = True,
        by: User | None = None,
        project: Project | None = None,
    ) -> Cron:
        """Create or update a schedule. Without `pipelines`, it starts all pipelines. Only `fire_cron` starts runs."""
        project, actor = project or self.project, self.begin(by, "maintainer")
        now, started = self.clock.now, [project.pipelines[pipeline] for pipeline in pipelines]
        metadata: Json = {"slug": project.slug, "name": name, "expression": expression}
        if cron := project.crons.get(name):
            cron.expression, cron.pipelines, cron.enabled, cron.updated_at = expression, started, enabled, now
            self.record(actor, "project_cron.update", "project_cron", cron.id, metadata | {"enabled": enabled})
        else:
            cron = project.crons[name] = Cron(self.new_id(), name, expression, started, enabled, actor, now, now)
            self.record(actor, "project_cron.create", "project_cron", cron.id, metadata)
        return cron

    def delete_cron(self, name: str, by: User | None = None, project: Project | None = None) -> None:
        project, actor = project or self.project, self.begin(by, "maintainer")
        metadata = {"slug": project.slug, "name": name}
        self.record(actor, "project_cron.delete", "project_cron", project.crons.pop(name).id, metadata)

    def set_pr_head_config(self, enabled: bool, by: User | None = None, project: Project | None = None) -> None:
        """Set whether a pull request runs its own pipeline files."""
        project, actor = project or self.project, self.begin(by, "admin")
        project.pr_head_config = enabled
        metadata = {"slug": project.slug, "enabled": enabled}
        self.record(actor, "project_trust_same_repo_pr_config.set", "project", project.slug, metadata)

    def set_deploy_target(
        self, environment: str, governing_gate: Json | None = None, project: Project | None = None
    ) -> None:
        """Register an Argo CD application for an environment. The target is listed, but does not affect runs."""
        project, actor = project or self.project, self.begin(None, "admin")
        target = {"cluster": "main", "application": project.slug, "sync_mode": "trigger"}
        listed = {"environment": environment, "provider": "argocd", "namespace": "argocd", "rollout_aware": False}
        gate = {"rollout_aware": True, "governing_gate": governing_gate} if governing_gate else {}
        project.deploy_targets[environment] = listed | target | gate
        self.record(actor, "deploy_target.set", "environment", environment, target | {"slug": project.slug})

    def freeze(
        self, name: str, reason: str = "Change freeze", by: User | None = None, project: Project | None = None
    ) -> None:
        """Freeze the environment with exactly this name. It does not have to exist."""
        project, actor = project or self.project, self.begin(by, "maintainer")
        if name not in project.freezes:
            project.freezes[name] = Freeze(self.clock.now, actor, reason)
            metadata = {"name": name, "reason": reason, "project_id": project.id}
            self.record(actor, "environment.freeze", "environment", f"{project.id}:{name}", metadata)

    def unfreeze(self, name: str, by: User | None = None, project: Project | None = None) -> None:
        project, actor = project or self.project, self.begin(by, "maintainer")
        if freeze := project.freezes.pop(name, None):
            metadata = {"name": name, "reason": freeze.reason, "project_id": project.id}
            metadata |= {"was_frozen_at": format_seconds(freeze.at), "was_frozen_by": freeze.by.email}
            self.record(actor, "environment.unfreeze", "environment", f"{project.id}:{name}", metadata)

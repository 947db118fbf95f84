"""The events that create runs on the fake server."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import datetime, timedelta

from tests.servers.gocdnext import definitions
from tests.servers.gocdnext.clock import format_seconds
from tests.servers.gocdnext.projects import Projects
from tests.servers.gocdnext.state import ACTIVE, NOTIFICATIONS, Job, Json, Pipeline, Project, Refused, Run, Stage, User

_NIGHTLY = "stages: [test]\njobs: {test: {stage: test, image: alpine, script: [make test]}}"


class Runs(Projects):
    """A new run is queued, and its gates already accept votes. Matrix jobs and upstream triggers are not simulated."""

    def trigger(
        self, pipeline: str, by: User | None, triggered_by: str = "manual", project: Project | None = None
    ) -> Run:
        """Start a run manually. `triggered_by` is free text; only the audit log names the account."""
        self.authorize(by, "maintainer")
        started = (project or self.project).pipelines[pipeline]
        run = self._create(started, "manual", triggered_by, {"provider": "api", "delivery": f"manual-{started.id}"})
        self.record(by, "run.trigger", "pipeline", started.id, {"run_id": run.id, "counter": run.counter})
        return run

    def fire_cron(self, name: str, project: Project | None = None) -> list[Run]:
        """Start the pipelines of a schedule, whatever their `when` is. Nothing is logged."""
        project = project or self.project
        cron = project.crons[name]
        if not cron.enabled:
            return []
        cron.last_fired_at = self.clock.tick()
        detail = {"schedule_id": cron.id, "schedule_name": name, "expression": cron.expression, "provider": "api"}
        detail["fired_at"] = format_seconds(cron.last_fired_at)
        return [
            self._create(pipeline, "schedule", f"cron:{name}", detail | {"delivery": f"schedule-{pipeline.id}"})
            for pipeline in cron.pipelines or project.pipelines.values()
        ]

    def start_run(self, pipeline: str, cause: str, project: Project | None = None) -> Run:
        """Start a run with another cause: `cron` (a cron material), `upstream`, `tag` or `poll`. Nothing is logged.

        `cause_detail` has only the keys that all causes share.
        """
        return self._create((project or self.project).pipelines[pipeline], cause, cause, self._delivery())

    def push(self, revision: str, files: Mapping[str, str] | None = None, project: Project | None = None) -> list[Run]:
        """Deliver the webhook of a push to the default branch, and return the new runs.

        The server first loads `files` without an audit event. It keeps its definitions if it rejects a file.
        """
        project = project or self.project
        project.head = revision
        self.clock.tick()
        if files is not None:
            with suppress(Refused):
                self.load_definitions(files, project)
        return [
            self._create(pipeline, "webhook", "system:webhook", self._delivery())
            for pipeline in _listening(project, "push")
        ]

    def open_pull_request(
        self, number: int, author: str, revision: str, labels: Iterable[str] = (), project: Project | None = None
    ) -> list[Run]:
        """Deliver the webhook of a new pull request. `author` is a GitHub login."""
        project, branch = project or self.project, f"change-{number}"
        detail: Json = {
            "pr_number": number,
            "pr_title": f"Change {number}",
            "pr_author": author,
            "pr_url": f"{project.url}/pull/{number}",
            "pr_action": "opened",
            "pr_head_ref": branch,
            "pr_head_sha": revision,
            "pr_base_ref": project.default_branch,
        }
        if names := [label.lower() for label in labels]:
            detail["pr_labels"] = names
        return [
            self._create(pipeline, "pull_request", "system:webhook", detail | self._delivery(), revision, branch)
            for pipeline in _listening(project, "pull_request")
        ]

    def rerun(self, run: Run, by: User | None) -> Run:
        """Create a new run with the commit and cause of a finished run, the current definition, and new gates. It keeps
        the labels that the pull request had in the first run."""
        self.authorize(by, "maintainer")
        if run.status in ACTIVE:
            raise Refused(409, "run is still active")
        detail = run.cause_detail | {"rerun_of": run.id, "provider": "api", "delivery": f"rerun-{run.id}"}
        new = self._create(run.pipeline, run.cause, f"rerun:{run.id}", detail, run.revision, run.branch)
        new.outputs = dict(run.outputs)
        self.record(by, "run.rerun", "run", new.id, {"rerun_of": run.id, "counter": new.counter})
        return new

    def add_old_runs(self, count: int, before: datetime, project: Project | None = None) -> None:
        """Add successful runs of a pipeline `nightly`, one for each hour before `before`.

        The pipeline is not listed in the project, so that it is not a difference from the files in Git.
        """
        definition = definitions.parse("nightly.yaml", _NIGHTLY)
        pipeline = Pipeline(self.new_id(), "nightly", project or self.project, self.new_id(), definition, before)
        for hours in range(count, 0, -1):
            at = before - timedelta(hours=hours)
            run = self._create(pipeline, "schedule", "cron:nightly", {"provider": "api", "delivery": "old"}, at=at)
            finished: tuple[Run | Stage | Job, ...] = (run, *run.stages, *run.jobs)
            for record in finished:
                record.status, record.started_at, record.finished_at = "success", at, at + timedelta(minutes=1)
            run.jobs[0].exit_code = 0

    def _delivery(self) -> Json:
        return {"provider": "github", "delivery": self.new_id().replace("-", "")}

    def _create(
        self,
        pipeline: Pipeline,
        cause: str,
        triggered_by: str,
        detail: Json,
        revision: str = "",
        branch: str = "",
        at: datetime | None = None,
    ) -> Run:
        pipeline.counter += 1
        run = Run(
            id=self.new_id(),
            pipeline=pipeline,
            counter=pipeline.counter,
            cause=cause,
            cause_detail={"material_id": pipeline.material_id, "modification_id": len(self.runs) + 1} | detail,
            triggered_by=triggered_by,
            revision=revision or pipeline.project.head,
            branch=branch or pipeline.project.default_branch,
            created_at=at or self.clock.tick(),
        )
        self.runs[run.id] = run
        notifications = {
            f"_notify_{number}": notification | {"stage": NOTIFICATIONS}
            for number, notification in enumerate(pipeline.definition.get("notifications") or ())
        }
        names = pipeline.definition["stages"] + [NOTIFICATIONS] * bool(notifications)
        run.stages = [Stage(self.new_id(), name, ordinal) for ordinal, name in enumerate(names)]
        for name, definition in (pipeline.definition["jobs"] | notifications).items():
            stage = run.stages[names.index(definition["stage"])]
            job = Job(self.new_id(), name, definition, run, stage)
            stage.jobs.append(job)
            if job.is_gate:
                self._arm_new_gate(job)
        return run

    def _arm_new_gate(self, gate: Job) -> None:
        approval, run = gate.definition["approval"], gate.run
        gate.status, gate.awaiting_since, gate.required = "awaiting_approval", run.created_at, approval["required"]
        labels = [label for label in approval["quorum_by_label"] if label in run.cause_detail.get("pr_labels", ())]
        if labels:
            gate.quorum_label = max(labels, key=approval["quorum_by_label"].get)
            gate.required = approval["quorum_by_label"][gate.quorum_label]


def _listening(project: Project, event: str) -> list[Pipeline]:
    """Return the pipelines that an event on the default branch starts."""
    return [pipeline for pipeline in project.pipelines.values() if event in _events(pipeline)]


def _events(pipeline: Pipeline) -> list[str]:
    """Return the events of a pipeline. A Git material for the repository of the project replaces `when`."""
    project, when = pipeline.project, pipeline.definition.get("when") or {}
    materials = [material["git"] for material in pipeline.definition.get("materials") or () if "git" in material]
    if own := [git for git in materials if git["url"].removesuffix(".git") == project.url]:
        on_default_branch = [git for git in own if git.get("branch", "main") == project.default_branch]
        return [event for git in on_default_branch for event in git.get("on", ["push"])]
    if project.default_branch not in (when.get("branch") or [project.default_branch]):
        return []
    return when.get("event") or ["push"]

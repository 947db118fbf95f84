"""Facts about the deployments to production in the audit period.

`finding` and `attempts` list them. For each, `gates` determines its approval gates, `approvals` who approved, `commits`
what was deployed, and `joining`, `staging` and `freezes` whether the approvals and the time were regular.
"""

import contextlib
from collections.abc import Iterator
from datetime import UTC, timedelta

from auditor.collectors import Yielded
from auditor.collectors.gocdnext.server.deployments.approvals import Vote, actor, read_votes
from auditor.collectors.gocdnext.server.deployments.commits import deployed_commits, previous_of_pipeline
from auditor.collectors.gocdnext.server.deployments.finding import ADD_MARKER, Finder, PastDeployment, started_jobs
from auditor.collectors.gocdnext.server.deployments.freezes import Freezes
from auditor.collectors.gocdnext.server.deployments.gates import Passage, PassedGate, find_passage, require_history
from auditor.collectors.gocdnext.server.deployments.joining import find_joining
from auditor.collectors.gocdnext.server.deployments.staging import Staging
from auditor.collectors.gocdnext.server.missing import Fields, Missing, Once
from auditor.collectors.gocdnext.server.people import Declarations
from auditor.collectors.gocdnext.server.projects import Project
from auditor.collectors.gocdnext.server.records import Event
from auditor.collectors.gocdnext.server.settings import clock_error
from auditor.model.facts.deployments import Deployment, DeploymentApproval, DeploymentGate, GateBypass
from auditor.model.ids import join_id
from auditor.model.record import Remark
from auditor.readers.git.history import AuthoredCommit
from auditor.readers.text.times import format_time

LOG_DELAY = timedelta(minutes=1)
"""How long after an action the audit log may record it."""
_REPEATS = {"deploy.rollback": "a rollback", "deploy.redeploy": "a redeployment", "job.rerun": "a rerun of the job"}


class Deployments:
    """The deployments of a project. `facts` also fills `pipelines` and `commits`."""

    def __init__(self, project: Project) -> None:
        self.project, self.finder = project, Finder(project)
        self.staging, self.freezes = Staging(self.finder), Freezes(self.finder)
        self.pipelines: set[str] = set()
        """The pipelines that deployed to production."""
        self.commits: list[AuthoredCommit] = []
        """The commits that were deployed."""

    def facts(self) -> Iterator[Yielded]:
        """Yield each deployment. Raises Missing if they cannot be listed."""
        seen: set[str] = set()
        for deployment in self.finder.find():
            identity = self._identify(deployment)
            while identity in seen:  # two jobs of a run were repeated equally often
                identity += "+"
            seen.add(identity)
            yield from _Builder(self, deployment, identity).facts()
        if error := clock_error(self.project.server):
            self.finder.add_gap("clock", error)
        yield from self.finder.gaps

    def _identify(self, deployment: PastDeployment) -> str:
        attempt = deployment.attempt
        try:
            run = deployment.context().run
        except Missing:
            name = attempt.id if attempt is not None else deployment.run_id
        else:
            self.pipelines.add(run.pipeline_name)
            suffix = f".{attempt.attempt + 1}" if deployment.is_repeat and attempt is not None else ""
            name = f"{run.pipeline_name}-{run.counter}{suffix}"
        return join_id(self.project.repository.name, f"deployments/{deployment.environment}/{name}")


class _Builder:
    """Builds the fact of one deployment."""

    def __init__(self, deployments: Deployments, deployment: PastDeployment, identity: str) -> None:
        self.all, self.deployment, self.fields = deployments, deployment, Fields("deployment", identity)
        self.project, self.server = deployments.project, deployments.project.server
        self.passage = Once(self._find_passage)
        self.votes = Once(lambda: [vote for gate in self.passage().gates for vote in read_votes(gate, self.server)])
        self.commits = Once(self._find_commits)
        self.writers = Once(lambda: self.project.repository.writers(self.commits()))

    def facts(self) -> Iterator[Yielded]:
        deployment, fields = self.deployment, self.fields
        passage = fields.read("gates", self.passage) or Passage()
        commit = ""
        with contextlib.suppress(Missing):
            commit = deployment.context().commit
        release = self.all.staging.release_of(deployment)
        url = self.project.run_url(deployment.run_id) if deployment.run_id else ""
        declared = Declarations(self.server.context.scope)
        has_gates = not fields.gaps
        gates = [self._build_gate(gate) for gate in passage.gates]
        fact = Deployment(
            at=deployment.location,
            origin="history",
            product="gocdnext",
            environment=deployment.environment,
            commit=commit,
            version=deployment.attempt.version if deployment.attempt is not None else "",
            release_commit=release.commit if release is not None else "",
            release_run=self.project.run_url(release.run.id) if release is not None else "",
            when=format_time(deployment.when.astimezone(UTC)),
            outcome=deployment.outcome,
            run=url,
            page=url or self.project.api.url + self.project.path("environments"),
            required=max((gate.required for gate in gates), default=0),
            gates=gates if has_gates else None,
            started_by=self._started_by(),
            commits=fields.read("commits", lambda: [entry.id for entry in self.commits()]),
            authors=fields.read("authors", lambda: sorted({declared.person(w.account) for w in self.writers()})),
            approvals=fields.read("approvals", self._approvals),
            early_approvals=fields.read("early_approvals", self._early_approvals),
            bypass=fields.read("bypass", self._bypass),
            bypass_details=passage.details,
            freezes=fields.read("freezes", self._freezes),
        )
        yield from dict.fromkeys(fields.gaps)
        yield fields.identity, fact

    def _build_gate(self, gate: PassedGate) -> DeploymentGate:
        if isinstance(gate.label_set, Missing):
            self.fields.add_gap("gates.label_set", gate.label_set)
        return DeploymentGate(
            name=gate.job.name,
            required=gate.required,
            enforced=gate.job.approval_required,
            label=gate.label,
            label_set=None if isinstance(gate.label_set, Missing) else gate.label_set,
            at=gate.job.location,
        )

    def _find_passage(self) -> Passage:
        if not self.deployment.is_repeat:
            return find_passage(self.deployment, self.project)
        event, attempt = self._start_event(), self.deployment.attempt
        is_rollback = attempt is not None and attempt.is_rollback
        action = "a rollback" if is_rollback else _REPEATS[event.action] if event else "a repeated deployment"
        by = "".join(f" by {person}" for person in self._started_by())
        detail = Remark(message=f"was {action}{by}, without a new approval", at=self.deployment.location)
        return Passage(bypass="repeated", details=[detail])

    def _find_commits(self) -> list[AuthoredCommit]:
        if self.deployment.is_repeat:
            return []
        commits = deployed_commits(self.deployment, self.deployment.previous, self.all.staging, self.project.repository)
        self.all.commits += commits
        return commits

    def _start_event(self) -> Event | None:
        """Return the event that started the deployment. `triggered_by` of a run is text that any client can set."""
        deployment = self.deployment
        try:
            log = self.server.admin.log(deployment.when, deployment.when)
            if not deployment.is_repeat:
                return next(iter(log.find(deployment.run_id, "run.trigger", "run.rerun")), None)
            jobs = {job.id for job in deployment.context().run.jobs}
        except Missing:
            return None
        events = [*log.find(deployment.run_id, "job.rerun"), *log.find(deployment.environment_id, *_REPEATS)]
        own = [e for e in events if (e.detail("rerun_job_run_id") or e.target_id) in jobs]
        earlier = [event for event in own if event.when <= deployment.when + LOG_DELAY]
        return min(earlier, key=lambda event: abs(event.when - deployment.when), default=None)

    def _started_by(self) -> list[str]:
        event = self._start_event()
        try:
            return [] if event is None else [self.server.people().person(actor(event, self.server))]
        except Missing:
            return []

    def _approvals(self) -> list[DeploymentApproval]:
        for gate in self.passage().gates:
            people = self.server.people()
            accounts = [v.account for v in self.votes() if v.gate is gate and not people.is_machine(v.account)]
            people.require_distinct(accounts, gate.required)
            if len(accounts) < gate.required and gate.job.approval_required < gate.required:
                require_history(self.deployment.context())
        return [self._build_approval(vote) for vote in self.votes()]

    def _build_approval(self, vote: Vote) -> DeploymentApproval:
        people = self.server.people()
        is_machine = people.is_machine(vote.account)
        commit = "" if is_machine else self.fields.read("approvals.author", lambda: self._find_own_commit(vote))
        return DeploymentApproval(
            by=people.person(vote.account),
            gate=vote.gate.job.name,
            when=format_time(vote.when.astimezone(UTC)),
            machine=is_machine,
            author=None if commit is None else bool(commit),
            commit=commit or "",
            at=vote.location,
        )

    def _find_own_commit(self, vote: Vote) -> str:
        """Return a deployed commit that the approver wrote, "" if there is none. Another pipeline can deploy another
        part of the repository, so its deployment does not show that a commit was already in production."""
        people, repository = self.server.people(), self.project.repository
        if commit := people.find_commit(vote.account, self.writers()):
            return commit
        previous = previous_of_pipeline(self.deployment)
        if previous is not self.deployment.previous:
            commits = deployed_commits(self.deployment, previous, self.all.staging, repository)
            if commit := people.find_commit(vote.account, repository.writers(commits)):
                raise Missing(
                    f"Cannot tell whether this pipeline or another one first deployed commit {commit[:7]}, which an "
                    "approver wrote.",
                    "If the pipelines deploy different services, give each its own `deploy.environment`.",
                    vote.location.source,
                    code="deployment.unknown-first-pipeline",
                    values=(commit[:7],),
                )
        return ""

    def _early_approvals(self) -> list[Remark]:
        return self.all.staging.early_approvals(self.deployment, self.votes()) if self.votes() else []

    def _bypass(self) -> GateBypass:
        passage, doubt = self.passage(), None
        if passage.bypass:
            return passage.bypass
        for check in (self._check_unmarked_jobs, self._check_approvers):
            try:
                check(passage)
            except Missing as error:
                doubt = doubt or error
        if doubt is not None and not passage.bypass:
            raise doubt
        return passage.bypass

    def _check_approvers(self, passage: Passage) -> None:
        doubt = None
        for vote in self.votes():
            try:
                if detail := find_joining(vote, self.server):
                    passage.add_bypass("joined", detail)
            except Missing as error:
                doubt = doubt or error
        if doubt is not None:
            raise doubt

    def _check_unmarked_jobs(self, passage: Passage) -> None:
        """Check for reruns that no list shows. A job had succeeded before if a later stage started before its rerun."""
        context = self.deployment.context()
        for started, job in started_jobs(context.run, context.deploying_jobs()):
            is_listed = self.deployment.attempt and any(d.marked_environment(job.name) for d in context.definitions)
            if not job.attempt or is_listed:
                continue
            later = [j for j in context.run.jobs if j.stage > job.stage and not j.name.startswith("_")]
            if not any(other.started_at is not None and other.started_at < started for other in later):
                reason = f"Job `{job.name}` ran again, and gocdnext did not record whether it had deployed before."
                values = (job.name,)
                raise Missing(reason, ADD_MARKER, job.location.source, code="deployment.repeated-job", values=values)
            message = f"ran job `{job.name}` again, without a new approval"
            passage.add_bypass("repeated", Remark(message=message, at=job.location))

    def _freezes(self) -> list[Remark]:
        violated = self.all.freezes.violated_by(self.deployment)
        if not violated and self.deployment.run_id:
            self.votes()  # if the audit log lacks approvals, it can also lack a freeze
        return violated

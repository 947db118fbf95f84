"""Create the trace of an image, from the registry to the approvals of its changes and deployments."""

import re
from collections.abc import Iterator, Mapping
from functools import cached_property

import msgspec
from msgspec import Struct

from auditor.analysis.scope.declared import on_production
from auditor.analysis.scope.services import get_process
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Change
from auditor.model.facts.images import Image, ImageAttestation, ImageSignature
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap, contains_kind
from auditor.model.ids import is_within, repository_of
from auditor.model.place import At
from auditor.policy.texts import change_text
from auditor.readers.text.images import split
from auditor.runs.trace.deployments import describe_deployments, describe_other_systems
from auditor.runs.trace.gocdnext import describe_gocdnext_deployments
from auditor.runs.trace.images import PROVENANCE_HINT, short_name
from auditor.runs.trace.page import Page, Section, Statement, unknown
from auditor.words import plural

REGISTRY_HINT = "Add a `registry` source to auditor.yaml."
IMAGE_HINT = "Add the image to `sources.registry.images` in auditor.yaml."
PIPELINE_HINT = (
    "Add the repository that builds it to the sources `repository` and `gocdnext` or `github_actions` in auditor.yaml."
)
CLUSTER_HINT = "To read the running cluster, add `context` to the `kubernetes` source in auditor.yaml."
STORAGE_NAMES = {
    "tag": "cosign 2 format",
    "bundle": "cosign 3 format",
    "github": "only at GitHub, not readable by admission controllers",
}
PREDICATE_NAMES = {"sbom": "SBOM", "provenance": "provenance"}
_WORKFLOW_RUN = re.compile(r"https://[^/]+/([^/]+/[^/]+)/actions/runs/\d+(?:/attempts/\d+)?")
"""The URL of a workflow run of GitHub Actions, with its repository."""
_IMAGE_USERS = ("workload", "chart")
"""Fact types that refer to running images."""
_IMAGE_ACTIONS = ("builds", "scans", "signs", "attests", "publishes")
"""Fields with the actions of a job on an image."""


def trace_image(evidence: Evidence, identity: str, image: Image) -> Page:
    """Return the trace of an image."""
    trace = _ImageTrace(evidence, identity, image)
    sections = {
        "Image": trace.image_details(),
        "Tag": trace.tag(),
        "Runs": trace.users(),
        "Signatures": trace.signatures(),
        "Attestations": trace.attestations(),
        "Built from": trace.origin(),
        "Approved": trace.changes(),
        "Released by": trace.pipelines(),
        "Deployed": trace.deployments(),
    }
    return Page(
        name=short_name(image),
        as_of=evidence.as_of,
        sections=[Section(title, content) for title, statements in sections.items() if (content := list(statements))],
    )


type _Attachment = ImageSignature | ImageAttestation


class _ImageTrace(Struct, frozen=True, dict=True):
    """An image in its evidence. Each public method yields a section."""

    evidence: Evidence
    identity: str
    image: Image

    @property
    def was_read(self) -> bool:
        """Return whether the image was read from a registry."""
        return self.identity in self.evidence.image

    def image_details(self) -> Iterator[Statement]:
        if self.image.digest:
            yield Statement(text=self.image.digest, place=self._location(self.image.at))
        else:
            yield from self._explain_gaps("image.digest", "The digest is unknown")
        for platform in self.image.platforms:
            yield Statement(text=f"{platform.platform}: {platform.digest}")

    def tag(self) -> Iterator[Statement]:
        tag, digest, current = self.image.tag, self.image.digest, self.image.tagged
        if not tag:
            yield Statement(text="It is referenced by digest only" if digest else "A pipeline sets the tag or digest")
        elif current is None:
            yield from self._explain_gaps("image.tagged", f"The image that {tag} refers to now is unknown")
        elif not current:
            yield Statement(text=f"The tag {tag} no longer exists in the registry", state="fail")
        elif digest is not None and current != digest:
            yield Statement(text=f"{tag} was moved to another image: {current}", state="fail")
        else:
            yield Statement(text=f"{tag} refers to this image", state="pass")

    def users(self) -> Iterator[Statement]:
        for user in self.image.used_by:
            at = next(
                (
                    getattr(self.evidence, kind)[user].at
                    for kind in _IMAGE_USERS
                    if user in getattr(self.evidence, kind)
                ),
                None,
            )
            yield Statement(text=user, place=self._location(at) if at is not None else "")
        if not self.image.used_by:
            yield Statement(text="No manifest or chart uses it. It is listed in auditor.yaml")
        if self.image.observed:
            yield Statement(text="It is running", state="pass")
        elif self.image.used_by and all(map(self._reads_cluster, self.image.used_by)):
            yield Statement(text="No Pod runs it")
        else:
            yield unknown("It is unknown whether it is running", CLUSTER_HINT)

    def _reads_cluster(self, user: str) -> bool:
        """Return whether the running images of the workload were read from a cluster."""
        return user in self.evidence.workload and self.evidence.workload[user].origin == "live"

    def signatures(self) -> Iterator[Statement]:
        signatures = self.evidence.image_signature
        own_signatures = {name: signature for name, signature in signatures.items() if signature.image == self.identity}
        yield from self._describe_attachments("image_signature", own_signatures, "signature")

    def attestations(self) -> Iterator[Statement]:
        yield from self._describe_attachments("image_attestation", self._attestations, "attestation")

    def origin(self) -> Iterator[Statement]:
        """Yield the contents of trusted provenance, and the runs in trusted certificates."""
        for provenance in self._provenance:
            values = [
                ("repository", provenance.source),
                ("commit", ", ".join(provenance.commits)),
                ("builder", provenance.builder),
                ("run", provenance.invocation),
            ]
            for name, value in values:
                if value:
                    yield Statement(text=f"{name} {value}", page=value if value.startswith("https://") else "")
        for run in self._signing_runs:
            yield Statement(text=f"signed in run {run}", page=run if run.startswith("https://") else "")
        if not self._commits:
            yield unknown("The commit that it was built from is unknown", PROVENANCE_HINT)

    def changes(self) -> Iterator[Statement]:
        """Yield the approvals of the commits."""
        for commit in self._commits:
            change = next(
                (candidate for candidate in self.evidence.change.values() if candidate.commit == commit), None
            )
            yield self._describe_approval(change) if change is not None else self._unknown_approval(commit)
        if not self._commits:
            yield unknown("Its approvals are unknown, because its commit is unknown", PROVENANCE_HINT)

    def _describe_approval(self, change: Change) -> Statement:
        is_approved = change.entered == "pull request" and change.is_approved
        is_known = change.entered is not None and change.approvals is not None
        return Statement(
            text=change_text.describe_change(change),
            state="pass" if is_approved else "fail" if is_known else "unknown",
            fix="" if is_approved or is_known else "To check the access to its pull request, run `auditor doctor`.",
            place=change.page or self._location(change.at),
            page=change.page,
        )

    def _unknown_approval(self, commit: str) -> Statement:
        period = self.evidence.period
        fix = "Add a `github` source to auditor.yaml."
        if "change" in self.evidence.readable and period is not None:
            fix = (
                f"The audit period is {period.start[:10]} to {period.end[:10]}. To include the merge of this commit, "
                "change `since` of the `github` source in auditor.yaml."
            )
        return unknown(f"The approvals of commit {commit[:12]} are unknown", fix)

    def pipelines(self) -> Iterator[Statement]:
        """Yield the pipelines that publish the image with their jobs, and the production deployments from their
        repositories."""
        jobs = self.evidence.job
        publishing = self._publishing
        releasing = [name for name, kinds in publishing.items() if "release" in kinds]
        for pipeline in sorted(releasing or publishing):
            pipeline_jobs = [job for job in jobs.values() if job.pipeline == pipeline]
            pipeline_jobs.sort(key=lambda job: (len(job.after), job.name))
            steps = [
                f"{job.name} ({', '.join(actions)})" for job in pipeline_jobs if (actions := self._image_actions(job))
            ]
            yield Statement(text=f"{pipeline}: {', '.join(steps)}", place=self._location(pipeline_jobs[0].at))
        repositories = {repository_of(pipeline) for pipeline in publishing}
        for identity, job in jobs.items():
            if repository_of(identity) in repositories and (targets := self._production_targets(job)):
                yield self._describe_deployment(identity, job, targets)
        sources = repositories | {run[1] for text in self._runs if (run := _WORKFLOW_RUN.fullmatch(text))}
        yield from describe_other_systems(self.evidence, {name.lower() for name in sources})
        if not publishing:
            yield unknown("The pipeline that released it is unknown", PIPELINE_HINT)

    def deployments(self) -> Iterator[Statement]:
        """Yield the recorded deployments of the image, with their approvers."""
        publishers = {repository_of(pipeline) for pipeline in self._publishing}
        yield from describe_gocdnext_deployments(self.evidence, self.image, self._commits, publishers)
        runs = [match for run in self._runs if (match := _WORKFLOW_RUN.fullmatch(run))]
        on_github = (deployment for deployment in self.evidence.deployment.values() if deployment.product != "gocdnext")
        if runs or any(deployment.commit in self._commits for deployment in on_github):
            repositories = {run[1].lower() for run in runs}
            yield from describe_deployments(self.evidence, self._commits, [run[0] for run in runs], repositories)

    @cached_property
    def _publishing(self) -> dict[str, set[str]]:
        """Return the pipelines that publish the image, each with the types of its tags."""
        publishing: dict[str, set[str]] = {}
        for job in self.evidence.job.values():
            for publication in job.publishes or ():
                if self._is_repository(publication.image):
                    publishing.setdefault(job.pipeline, set()).add(publication.tag_kind)
        return publishing

    @cached_property
    def _runs(self) -> list[str]:
        """Return the IDs of the runs that built or signed the image."""
        return [*self._build_runs, *self._signing_runs]

    @cached_property
    def _build_runs(self) -> list[str]:
        return [provenance.invocation for provenance in self._provenance if provenance.invocation]

    @cached_property
    def _signing_runs(self) -> list[str]:
        """Return the other runs in the certificates of trusted signatures and attestations."""
        attachments = [*self.evidence.image_signature.values(), *self._attestations.values()]
        runs = {
            attachment.run
            for attachment in attachments
            if attachment.image == self.identity and attachment.verified and attachment.signer and attachment.run
        }
        return sorted(run for run in runs if not any(is_within(run, build) for build in self._build_runs))

    def _production_targets(self, job: Job) -> list[str]:
        """Return the production namespaces, environments or clusters to which a job deploys."""
        targets = set()
        for deployment in job.touches or ():
            target = deployment.namespace or deployment.environment or deployment.cluster
            # the name of the credential matters only if there is no other target
            location = msgspec.structs.replace(deployment, credential="") if target else deployment
            if deployment.verb == "deploy" and on_production(location, self.evidence.scope):
                targets.add(target or "production")
        return sorted(targets)

    def _describe_deployment(self, identity: str, job: Job, targets: list[str]) -> Statement:
        gates = [self.evidence.gate[gate_id] for gate_id in job.gates or () if gate_id in self.evidence.gate]
        approvals = [
            f"{gate.name} ({'unknown number of approvals' if gate.required is None else plural(gate.required, 'approval')})"
            for gate in gates
        ]
        statement = Statement(text=f"{identity} deploys to {', '.join(targets)}", place=self._location(job.at))
        if approvals:
            return msgspec.structs.replace(statement, text=f"{statement.text} after {' and '.join(approvals)}")
        gap = next(
            (
                gap
                for gap in self.evidence.gaps
                if gap.kind in {"gate", "job", "job.gates"} and _affects_job(gap, identity)
            ),
            None,
        )
        if gap is not None:
            text = f"{statement.text}. The required approvals are unknown: {gap.reason}"
            return msgspec.structs.replace(statement, text=text, state="unknown", fix=gap.hint)
        if get_process(self.evidence.scope, identity) == "reviewed":
            text = f"{statement.text}. Its approval is the review of the pull request (`process: reviewed`)"
            return msgspec.structs.replace(statement, text=text)
        text = f"{identity} can deploy to {', '.join(targets)} without an approval"
        return msgspec.structs.replace(statement, text=text, state="fail")

    def _image_actions(self, job: Job) -> list[str]:
        """Return the actions of a job on this image."""
        return [
            field
            for field in _IMAGE_ACTIONS
            if any(
                self._is_repository(action.image) if hasattr(action, "image") else action.subject == "image"
                for action in getattr(job, field) or ()
            )
        ]

    def _is_repository(self, reference: str) -> bool:
        return split(reference)[0] == self.image.repository

    @cached_property
    def _attestations(self) -> dict[str, ImageAttestation]:
        return {
            name: attestation
            for name, attestation in self.evidence.image_attestation.items()
            if attestation.image == self.identity
        }

    @cached_property
    def _provenance(self) -> list[ImageAttestation]:
        """Return trusted provenance."""
        return [
            attestation
            for attestation in self._attestations.values()
            if attestation.verified and attestation.signer and attestation.predicate == "provenance"
        ]

    @cached_property
    def _commits(self) -> list[str]:
        return sorted({commit for provenance in self._provenance for commit in provenance.commits})

    def _describe_attachments(
        self, kind: str, attachments: Mapping[str, _Attachment], singular: str
    ) -> Iterator[Statement]:
        """Yield the signatures or attestations with their problems, and what could not be read."""
        for name in sorted(
            attachments,
            key=lambda name: (not attachments[name].verified, attachments[name].on != self.image.digest, name),
        ):
            yield self._describe_attachment(name, attachments[name])
        if not self.was_read or any(self._gaps(kind)):
            yield from self._explain_gaps(
                kind, f"It is unknown whether there are {'other ' if attachments else ''}{singular}s"
            )
        elif not attachments:
            yield Statement(text=f"There is no {singular}", state="fail")

    def _describe_attachment(self, name: str, attachment: _Attachment) -> Statement:
        description = _attachment_name(attachment)
        storage = STORAGE_NAMES[attachment.storage] + (
            "" if attachment.on == self.image.digest else f", only for {self._platform_name(attachment.on)}"
        )
        location = self._location(attachment.at)
        if attachment.verified is None:
            hints = [gap.hint for gap in self.evidence.gaps if gap.path == name and gap.hint]
            return Statement(
                text=f"{description} ({storage}): {attachment.fault}",
                state="unknown",
                fix="; ".join(hints),
                place=location,
            )
        if not attachment.verified or not attachment.signer:
            fault = attachment.fault or f"its signer {attachment.identity} is not in scope.signers"
            return Statement(text=f"{description} ({storage}): {fault}", state="fail", place=location)
        logged = f", logged on {attachment.logged_at[:10]}" if attachment.logged_at else ""
        problems = attachment.problems if isinstance(attachment, ImageAttestation) else []
        text = "; ".join([f"{description} by {attachment.signer} ({storage}{logged})", *problems])
        return Statement(text=text, state="fail" if problems else "pass", place=location)

    def _platform_name(self, digest: str) -> str:
        return next((platform.platform for platform in self.image.platforms if platform.digest == digest), digest)

    def _gaps(self, kind: str) -> Iterator[Gap]:
        """Yield the gaps that affect facts of this type about the image."""
        for gap in self.evidence.gaps:
            if contains_kind([kind], gap.kind) and is_within(self.identity, gap.path):
                yield gap

    def _explain_gaps(self, kind: str, text: str) -> Iterator[Statement]:
        """Yield a statement for each reason why something is unknown."""
        gaps = {gap.reason: gap for gap in self._gaps(kind)} if self.was_read else {}
        for gap in gaps.values():
            yield unknown(f"{text}: {gap.reason}", gap.hint)
        if not gaps:
            fix = IMAGE_HINT if "image" in self.evidence.readable else REGISTRY_HINT
            yield unknown(f"{text}, because it was not read from a registry", fix)

    def _location(self, at: At) -> str:
        return format_location(self.evidence, at)


def format_location(evidence: Evidence, at: At) -> str:
    """Return the file and line, or the request to a server. Empty if the source is unknown."""
    source = evidence.sources.get(at.source)
    if source is None:
        return ""
    return f"{source.uri}:{at.line}" if at.line else source.uri


def _attachment_name(attachment: ImageSignature | ImageAttestation) -> str:
    if isinstance(attachment, ImageSignature):
        return "signature"
    name = PREDICATE_NAMES.get(attachment.predicate) or (
        f"attestation of type {attachment.predicate_type}" if attachment.predicate_type else "attestation"
    )
    return (
        f"{name} with {plural(attachment.components, 'component')}"
        if attachment.predicate == "sbom" and attachment.components
        else name
    )


def _affects_job(gap: Gap, identity: str) -> bool:
    """Return whether a gap affects the pipeline of a job."""
    pipeline = identity.rpartition("/")[0]
    return is_within(gap.path, pipeline) or is_within(pipeline, gap.path)

"""List what the number of people assumes about a service: paths without a source, and paths that are not modeled."""

from collections.abc import Iterator, Sequence
from functools import partial

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services import clusters, gitops, other_systems, packages, service_paths
from auditor.collect.resolve.services.audit import ask
from auditor.collect.resolve.services.credentials import key_holders, machines
from auditor.collect.resolve.services.inputs import members, outsiders, registries
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.settings import UNREAD_LISTS, UNRECORDED
from auditor.model.facts.kubernetes import DeployedBranch
from auditor.model.ids import local_name
from auditor.model.plans import Feature
from auditor.model.question import CONCERNS, Answer, AnswerType, Assumption, Concern
from auditor.model.record import ORGANIZATION
from auditor.words import join_quoted


def _assume(
    name: str,
    text: str,
    by: AnswerType = "edit",
    answer: str = "",
    *,
    example: str = "",
    of: str = "",
    known: str = "",
    needs: Feature | UnsetType = UNSET,
    concern: Concern | UnsetType = UNSET,
) -> Assumption:
    """Return an assumption. Without `answer`, only a confirmation settles it."""
    answers = (Answer(type=by, text=answer, example=example, needs=needs),) if answer else ()
    topic = ask(name, of=of, known=known, hidden=True, answers=answers)
    return Assumption(topic=topic, text=text, concern=concern)


_IMAGE_TAGS = _assume(
    "image-tags",
    "No other job or person replaces the image tags that are deployed.",
    answer="Deploy the images by digest.",
)
_OTHER_KEYS = _assume(
    "machine-keys",
    "No person alone can read a key for GitHub that is stored in another system, such as a CI server or a vault.",
)
_BY_LIMIT = {
    clusters.NOT_EVALUATED: _assume(
        "cluster/access",
        "No person alone, and no pipeline of another service, can change the workloads directly in the cluster.",
        "source",
        "Set `context` in `sources.kubernetes`, so that `auditor` reads the permissions in the cluster.",
        concern="access",
    ),
    clusters.TARGET_NOT_EVALUATED: _assume(
        "target/access",
        "No person alone can change the deployment target directly, without a pipeline.",
        concern="access",
    ),
    service_paths.TRUST_POLICIES: _assume(
        "trust-policy",
        "Only the production jobs can use a cloud role that can change production. Its trust policy was not read.",
        "source",
        "Add the Terraform files with the trust policy to `sources.terraform`.",
        concern="access",
    ),
    service_paths.UNAPPLIED: _assume(
        "trust-policy/changes",
        "No person alone can change the trust policy of the production role. No audited job applies it.",
        answer="Run `terraform apply` for the folder of the trust policy in a pipeline of an audited repository.",
    ),
    service_paths.SERVER_SETTINGS: _assume(
        "gocdnext/server",
        "No person alone can send a pipeline to the gocdnext server, and pull requests cannot run their own pipeline files.",
        "source",
        "Set `url` in `sources.gocdnext`, and provide the token of an administrator.",
        concern="access",
        of=ORGANIZATION,
    ),
    service_paths.UNHELD: _assume(
        "machine-accounts",
        "No person has the key of a machine account or App that can change production, unless `scope.people` lists it.",
        "declaration",
        "If a person has such a key, add the account to this person in `scope.people`.",
        example='scope: {people: {NAME: [LOGIN, "APP[bot]"]}}',
    ),
    other_systems.UNREAD_WORKFLOWS: _assume(
        "workflows/unread",
        "No workflow of the repository changes production or approves pull requests. The workflows were not read.",
        "source",
        "Set `files: true` in `sources.github`.",
        concern="access",
    ),
    packages.OTHER_CREDENTIALS: _assume(
        "registry",
        "The registry accepts no token or trusted publisher outside of the environment of the job.",
        concern="access",
    ),
    registries.OTHER_IMAGES: _assume(
        "third-party-images",
        "The owners of the third-party images that are deployed by tag do not replace these tags.",
        answer="Deploy these images by digest, or add their owners to `scope.trusted_owners`.",
    ),
    members.SECRETS: _assume(
        "secret-values",
        "No writer replaces a secret that a production job deploys or inserts into a command.",
        answer="Store these secrets in the environment of the job.",
        needs="environments",
    ),
    gitops.PUBLISHERS: _IMAGE_TAGS,
    registries.TAGS: _IMAGE_TAGS,
    other_systems.OTHER_CI_KEYS: _OTHER_KEYS,
    key_holders.OTHER_STORES: _OTHER_KEYS,
    machines.IN_GOCDNEXT: _OTHER_KEYS,
}
"""Entry of `not_evaluated` -> its assumption. All other entries are settings that recorded responses lack."""
_AROUND_GATES = _assume(
    "gocdnext/gates",
    "No person avoids the approval gates of gocdnext with a new project, or with a notification that receives secrets.",
    concern="unmodeled",
    of=ORGANIZATION,
)
_AROUND_REVIEWS = "reviews"
"""Paths that no team can rule out."""
_UNMODELED = {
    _AROUND_REVIEWS: "a new workflow that pushes or starts a run, a tag with the name of a protected branch",
    "agents": "gocdnext agents",
    "namespace": "another service in the namespace",
    "terraform": "cloud permissions from other Terraform folders or remote modules",
    "variables": "`TF_VAR_` variables",
    "artifacts": "values in artifacts",
}
_FORKS = _assume(
    "forks",
    "The runs of forks receive no secrets and no token with write access.",
    "permission",
    "Run the audit as an administrator of the repository, or with an App that has `Administration: read`.",
)


def list_assumptions(paths: ServicePaths, most: int) -> list[Assumption]:
    """Return the assumptions of a service. If one person is enough, those about further paths do not matter."""
    found = [*paths.assumptions, *(_BY_LIMIT[text] for text in sorted(paths.not_evaluated & _BY_LIMIT.keys()))]
    stated = {UNREAD_LISTS.get(local_name(each.topic.id), "") for each in paths.assumptions}
    if unrecorded := sorted(paths.not_evaluated - _BY_LIMIT.keys() - stated):
        names = sorted(UNRECORDED.get(each, each) for each in unrecorded)
        text = f"The settings that the recorded responses lack open no path: {'; '.join(unrecorded)}."
        found.append(_assume("not-recorded", text, "source", "Collect the evidence again.", known=" ".join(names)))
    if most != 1:
        found += [*([_AROUND_GATES] if paths.gate_limits else []), *paths.unmodeled]
    unique = {each.topic.id: _assign(each, paths) for each in found}
    return sorted(unique.values(), key=lambda each: CONCERNS.index(each.concern or "other"))


def list_unmodeled(
    paths: ServicePaths, selected: Sequence[SelectedJob], deployed: Sequence[DeployedBranch], repository: Repository
) -> Iterator[Assumption]:
    """Yield the assumptions about the paths that the count does not model, and that this service can have."""
    jobs = [item.job for item in selected if item.changes or item.publishes]
    inputs = [each for job in jobs for each in job.inputs or ()]
    has_namespace = bool(paths.namespaces - {clusters.MAYBE_CLUSTER})
    is_possible = {
        _AROUND_REVIEWS: any(
            job.source.last_push or any(gate.excludes == "starter" for gate in job.gates) for job in paths.jobs
        ),
        "agents": any(job.product == "gocdnext" for job in jobs),
        "namespace": has_namespace and clusters.NOT_EVALUATED not in paths.not_evaluated,
        "terraform": any(job.cloud_logins for job in jobs),
        "variables": any(touch.folder for item in selected for touch in item.changes),
        "artifacts": any(each.origin == "job" and each.type == "file" for each in inputs),
    }
    yield from _assume_unused([name for name, applies in is_possible.items() if applies])
    if _may_run_private_forks(repository):
        yield _FORKS
    plan = repository.branches.hosted.plan if repository.branches.hosted else UNSET
    gates = (gate for job in jobs if job.gates for gate in job.gates)
    if plan and plan.name == "unknown" and any(ENVIRONMENTS in gate for gate in gates):
        text = "The plan is GitHub Enterprise. Other plans ignore the required reviewers of private repositories."
        answer = "Run the audit as an owner with the scope `admin:org`, or with Plan: read (of the organization)."
        yield replace(_assume("plan", text, "permission", answer), at=plan.at)
    inputs += [each for fact in deployed for each in fact.inputs or ()]
    remote = [each for each in inputs if each.type == "manifests" and each.origin == "pinned" and each.repository]
    if names := sorted({each.name for each in remote}):
        text = f"The manifests of {join_quoted(names)} include nothing that can change without a review."
        answer = "Copy these manifests into the repository."
        yield replace(_assume("remote-manifests", text, answer=answer, known=" ".join(names)), at=remote[0].at)


def _assume_unused(ways: list[str]) -> Iterator[Assumption]:
    """Yield the assumptions for unmodeled paths. Only a confirmation settles them, so they are at most one question.
    Stored confirmations name `not-modeled`, and their fingerprint covers all paths."""
    text = "No person alone uses a path that is not modeled: {}."
    assume = partial(_assume, known=" ".join(ways))
    if own := ", ".join(_UNMODELED[way] for way in ways if way != _AROUND_REVIEWS):
        yield assume("not-modeled", text.format(own), concern="unmodeled")
    if _AROUND_REVIEWS in ways:
        name = "always-assumed" if own else "not-modeled"
        yield assume(name, text.format(_UNMODELED[_AROUND_REVIEWS]), concern="general")


def _may_run_private_forks(repository: Repository) -> bool:
    """Return whether unread settings can send secrets to forks. They exist only for private repositories."""
    hosted = repository.branches.hosted
    if hosted is None or hosted.visibility == "public" or not outsiders.accepts_forks(repository):
        return False
    setting = repository.settings.find_setting("forks")[0]
    return setting is None or (setting.value != "none" and setting.sends is UNSET)


def _assign(assumption: Assumption, paths: ServicePaths) -> Assumption:
    """Return an assumption with a complete ID. Without a location of its own, it has that of the service."""
    topic = assumption.topic
    topic = replace(topic, id=paths.repository + topic.id) if topic.id.startswith("#") else topic
    return replace(assumption, topic=topic, at=assumption.at or paths.at)

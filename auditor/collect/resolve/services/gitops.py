"""Find the paths through branches that Argo CD or Flux deploys."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix, Job, Unread
from auditor.analysis.scope.declared import matches_any
from auditor.collect.resolve.services.audit import MAX_QUESTIONS, Audit, ask, doubt
from auditor.collect.resolve.services.clusters import SOME_NAMESPACE
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.inputs import add_input_paths
from auditor.collect.resolve.services.inputs.writes import list_uses
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_TAG, VERSION_TAGS, of_environment
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.triggers import MANUALLY, ON_PUSH
from auditor.model.facts import pipelines
from auditor.model.facts.actions import ProductionImage
from auditor.model.facts.kubernetes import DeployedBranch, DeployedInput
from auditor.model.ids import container_of
from auditor.readers.text.images import DEFAULT_REGISTRY, split

_KEY, _ALL = "GitOps", "*"
PUBLISHERS = "who can publish the images that are deployed"


class GitOps:
    """The deployed branches of all repositories."""

    def __init__(self, audit: Audit, handovers: Handovers) -> None:
        self._audit, self._handovers = audit, handovers
        self.deployed: dict[str, list[DeployedBranch]] = {}
        """Repository -> its deployed branches."""
        for fact in audit.facts["deployed_branch"].values():
            self.deployed.setdefault(audit.repositories.find(fact.repository, ""), []).append(fact)
        self.unread = self._group_gaps("deployed_branch")
        """Repository -> its files that may contain objects of Argo CD or Flux. "" for gaps without a file."""
        self._unread_workloads = self._group_gaps("workload") if self.deployed else {}

    def add_paths(
        self, paths: ServicePaths, selected: list[SelectedJob], jobs: Mapping[str, pipelines.Job], own: Repository
    ) -> None:
        """Add the deployed branches of a repository, those that deploy its images, and those that its jobs change."""
        found = [job for fact in self.deployed.get(own.name, ()) for job in self._deploy(paths, fact, own)]
        for fact in self.deployed.get(own.name, ()):
            paths.namespaces.update(fact.namespaces or [SOME_NAMESPACE])
        running = (
            name for job in jobs.values() for each in job.production_images or () for name in _list_spellings(each)
        )
        images = sorted({*running, *(publish.image for job in jobs.values() for publish in job.publishes or ())})
        found += self._list_image_deployments(paths, images, own)
        for item in selected:
            for touch, commit in [(change, commit) for change in item.changes for commit in change.commits]:
                name = self._audit.repositories.find(commit.repository, item.identity)
                target = own if name == own.name else self._handovers.other(name, touch.at)
                branch = target.branches.named(commit.branch) if commit.branch else target.branches.default
                paths.committed.add((item.name, branch.name))
                if not any(job.source.name == branch.name and not job.unread for job in found):
                    job = Job(name=f"{name} (GitOps)", source=branch, trigger=ON_PUSH, unread=item.unread, at=touch.at)
                    found += target.with_owners(job)
                    for fact in self.deployed.get(name, ()):  # the workloads of the service are not known
                        self._add_inputs(paths, self._select_inputs(fact, [own.name, ""]), target, [job])
        for job in found:
            paths.add(job, _KEY)

    def deploys(self, image: ProductionImage) -> bool:
        """Return whether a deployed branch has a workload with an image."""
        owners = (owner for name in _list_spellings(image) for owner in self._repositories_by_image.get(name, ()))
        return any(owner in self.deployed for owner in owners)

    def _deploy(
        self,
        paths: ServicePaths,
        fact: DeployedBranch,
        repository: Repository,
        names: Sequence[str] = (),
        unread: Unread = (),
    ) -> list[Job]:
        """Return the paths through a deployed branch, and add those through its inputs. `names`: only through those that
        affect these images or repositories."""
        runs = [replace(job, unread=(*job.unread, *unread)) for job in _list_deployments(fact, repository)]
        self._add_inputs(paths, self._select_inputs(fact, names) if names else fact.inputs or (), repository, runs)
        return runs

    def _select_inputs(self, fact: DeployedBranch, names: Sequence[str]) -> list[DeployedInput]:
        by_branch = (self._inputs.get(name, {}).get(fact.repository, {}) for name in (*names, _ALL))
        return [item for inputs in by_branch for item in inputs.get(fact.ref, ())]

    def _add_inputs(
        self, paths: ServicePaths, inputs: Iterable[DeployedInput], repository: Repository, runs: list[Job]
    ) -> None:
        for item in inputs:
            if item.origin == "pinned":
                paths.not_evaluated.update([PUBLISHERS] if item.type == "image" and "@" not in item.name else [])
                continue
            unread = self._doubt(item)
            possible = [
                replace(run, unread=(*run.unread, *unread))
                for run in runs
                if item.through != "commit" or not run.source.pull_request or run.source.bypasses
            ]
            uses = list_uses([item], None, repository, self._handovers, paths.not_evaluated)
            fix = Fix(control="", text=_restrict(item), at=item.at) if item.neighbor else None
            detail = f", which {item.neighbor} can deploy to production" if item.neighbor else ""
            add_input_paths(paths, uses, possible, detail=detail, fix=fix)

    def _doubt(self, item: DeployedInput) -> Unread:
        """Return why a change of an input may not reach production."""
        if item.question:
            gaps = self._audit.all_gaps("image_update", "image_update.image")
            return tuple(gap for gap in gaps if gap.topic and gap.topic.id == item.question)[:1]
        if item.through == "unknown" and item.neighbor:
            reason = f"It is unknown whether {item.neighbor} can deploy `{item.name}` to production."
            return doubt(
                reason, _restrict(item), item.at, topic=ask("neighbor", item.neighbor, known=item.name, hidden=True)
            )
        if item.through == "unknown":
            reason = f"It is unknown how the objects of Argo CD or Flux in {item.repository} reach the cluster."
            hint = "Require reviews in this repository, or add the object that deploys it."
            return doubt(reason, hint, item.at, topic=ask("gitops", "delivery", of=item.repository, hidden=True))
        if item.type == "image" and item.origin == "registry" and self._may_verify_signers:
            reason = f"It is unknown whether admission policies reject `{item.source}` if a new branch builds it."
            return doubt(
                reason,
                "Reference the image by digest.",
                item.at,
                topic=ask("image", item.source, "admission", hidden=True),
            )
        return ()

    def _list_image_deployments(self, paths: ServicePaths, images: list[str], own: Repository) -> Iterator[Job]:
        """Yield the branches of other repositories whose production workloads run one of these images, or may."""
        if not images or not (self.deployed or self.unread):
            return
        known = {name for image in images for name in self._repositories_by_image.get(image, ())}
        for name in sorted({*known, *self._unread_workloads} - {own.name}):
            unread = () if name in known else self._unread_workloads[name]
            for fact in self.deployed.get(name, ()):
                yield from self._deploy(paths, fact, self._handovers.other(name, fact.at), [*images, own.name], unread)
            if name in known and name in self.unread:
                branch = self._handovers.other(name, own.at).branches.default
                yield Job(name=f"{name} (GitOps)", source=branch, trigger=ON_PUSH, unread=self.unread[name], at=own.at)

    @cached_property
    def _may_verify_signers(self) -> bool:
        """Return whether an admission policy may reject an image because of its signer."""
        facts = self._audit.facts
        warning = {identity for identity, rule in facts["verify_rule"].items() if rule.only_warns}
        return any(attestor.rule not in warning for attestor in facts["attestor"].values())

    @cached_property
    def _inputs(self) -> dict[str, dict[str, dict[str, list[DeployedInput]]]]:
        """Return affected image or repository, "" or `_ALL` -> repository and ref of a deployed branch -> its inputs."""
        found: dict[str, dict[str, dict[str, list[DeployedInput]]]] = {}
        for fact in (fact for facts in self.deployed.values() for fact in facts):
            for item in fact.inputs or ():
                for name in [_ALL] if item.neighbor else item.affects or [""]:
                    found.setdefault(name, {}).setdefault(fact.repository, {}).setdefault(fact.ref, []).append(item)
        return found

    @cached_property
    def _repositories_by_image(self) -> dict[str, set[str]]:
        audit = self._audit
        by_image = {
            image: {audit.repositories.find(name, "") for name in found} for image, found in self._inputs.items()
        }
        for workload in audit.facts["workload"].values():
            if matches_any(audit.scope.production.namespaces, workload.namespace):
                name = container_of(audit.repositories.file_of(workload.at), audit.names)
                for container in workload.containers if name else ():
                    by_image.setdefault(split(container.image or "")[0], set()).add(name)
        return by_image

    def _group_gaps(self, kind: str) -> dict[str, Unread]:
        """Return the gaps in manifests, by the repository of their file."""
        audit, by_repository = self._audit, dict[str, Unread]()
        for gap in audit.all_gaps(kind):
            if gap.origin == "file" and not gap.unapplied:
                uri = audit.repositories.uri(gap.source)
                name = container_of(audit.repositories.file_at(uri), audit.names) if uri else ""
                by_repository[name] = (*by_repository.get(name, ())[:MAX_QUESTIONS], gap)
        return by_repository


def _list_spellings(image: ProductionImage) -> list[str]:
    """Return the names that an image can have in manifests."""
    return [image.name, image.name.removeprefix(f"{DEFAULT_REGISTRY}/")]


def _restrict(item: DeployedInput) -> str:
    """Return how to keep an application for another namespace out of production."""
    means = "an AppProject" if item.neighbor.startswith("Application") else "a service account"
    return f"Limit {item.neighbor} to its namespace with {means}, or require reviews for `{item.name}`."


def _list_deployments(fact: DeployedBranch, repository: Repository) -> Iterator[Job]:
    """Yield the paths through a deployed branch."""
    starters = None
    if not fact.automatic:
        reason = f"It is unknown who can sync `{fact.name}`, because the permissions in Argo CD are not read."
        unread = doubt(
            reason,
            "Turn on automated sync, or check in Argo CD who can sync.",
            fact.at,
            unconfigured=True,
            topic=ask("application", fact.name, "sync", hidden=True),
        )
        starters = repository.accounts.unknown("a person who can sync", "argocd", unread, fact.at)
    refs = map(of_environment, VERSION_TAGS) if fact.ref == ANY_TAG else [fact.ref or repository.branches.default_ref]
    trigger = ON_PUSH if fact.automatic else MANUALLY
    for ref in refs:
        yield from repository.list_deployments(ref, fact.job_name, trigger, fact.at, starters)
    name, hosted = fact.ref.removeprefix("branch "), repository.branches.repository
    if fact.tool == "Argo CD" and name != fact.ref and repository.branches.refs.find("tag", name).exists:
        # Argo CD takes either of them. Flux has separate keys for branches and tags.
        reason = f"It is unknown whether `{fact.name}` deploys the branch or the tag `{name}` of {hosted}."
        topic = ask("tag", name, "beside-branch", of=hosted)
        unread = doubt(reason, f"Delete the tag `{name}`.", fact.at, topic=topic)
        for job in repository.list_deployments(f"tag {name}", fact.job_name, trigger, fact.at, starters):
            yield replace(job, unread=(*job.unread, *unread))

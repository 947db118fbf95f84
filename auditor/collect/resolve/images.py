"""Find the images that pipelines set when they apply manifests. These run instead of the images in the files."""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from posixpath import basename

import msgspec

from auditor.analysis.kinds import JOBS
from auditor.analysis.scope.declared import matches_any, matches_images, on_production
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collect.resolve.gaps import hides_steps
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ImageSetting, Touch
from auditor.model.facts.kubernetes import Workload, WorkloadContainer
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import remove_label
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words
from auditor.words import sentence

type Texts = Callable[[], Iterable[tuple[str, str, str | None]]]
"""Returns the pipelines of unsupported products as (source, name, text). The text is None if it is unreadable."""
_SETS = re.compile(r"\b(?:kustomize\s+edit|kubectl(?:[ =][\w./-]{1,80}){0,6})\s+set\s+image\s+([^\n;&]+)")
_CONTINUED = re.compile(r"\\\r?\n\s*")
_KEEPS = re.compile(r"git\s+(?:-C\s+\S+\s+)?(?:commit|push)\b|create-pull-request|git-auto-commit|add-and-commit")
"""Commands that commit the changed files. The files in the repository then contain the image that runs."""
_CLIENT = re.compile(r"\b(?:kubectl|oc|argocd)\b")
_APPLIES = re.compile(r"\b(?:apply|set\s+image|app\s+(?:sync|set))\b")
_PLACE = re.compile(
    r"(?:\benvironment:\s*(?:name:\s*)?|\b(?:overlays|env(?:ironment)?s?|clusters?)/|\s(?:-n|--namespace|--context)[ =])([\w-]+)"
)
_TOOLS = ("kubectl", "argocd")
_TASKS = JOBS | {"Pod"}
_AROUND = 600
"""Number of characters before and after a command that are searched for its deployment target."""
HINT = "Write the digest into the file in the repository."
HINT_UNREAD = "Correct the pipeline or its source, so that it can be read."


def connect_images(
    workloads: Mapping[str, Workload], jobs: Mapping[str, Job], gaps: Iterable[Gap], scope: Scope, texts: Texts
) -> Iterator[tuple[str, Workload] | Gap]:
    """Yield the production workloads whose images a job sets by digest, with these images.

    Yield a gap if the image is unknown: a variable, an unsupported pipeline or an unreadable file can set it.
    """
    yield from _doubt_namespaces(workloads, jobs, scope)
    concerned = {
        identity: workload
        for identity, workload in workloads.items()
        if matches_any(scope.production.namespaces, workload.namespace)
        and any(container.own and container.digest is not None for container in workload.containers)
    }
    if not concerned:
        return
    settings = _ImageSettings(concerned.values(), jobs, gaps, scope, texts)
    for identity, workload in concerned.items():
        resolved = [settings.resolve(each, workload) if each.own else (each, None) for each in workload.containers]
        containers = [container for container, _ in resolved]
        if containers != workload.containers:
            yield identity, msgspec.structs.replace(workload, containers=containers)
        doubt = next((doubt for _, doubt in resolved if doubt is not None), None)
        if doubt is not None:
            yield msgspec.structs.replace(doubt, kind="workload.containers.digest", path=identity)


def _doubt_namespaces(workloads: Mapping[str, Workload], jobs: Mapping[str, Job], scope: Scope) -> Iterator[Gap]:
    """Yield one gap if `kubectl --namespace` may apply first-party workloads without a namespace to production. The
    collector of manifests has already placed those that a job certainly applies."""
    unplaced = {
        key: each for key, each in workloads.items() if each.namespace == "default" and _may_be_first_party(each, scope)
    }
    if not unplaced or matches_any(scope.production.namespaces, "default"):
        return
    doubts: dict[str, tuple[Job, Touch]] = {}
    for _, job in candidates(jobs, "tool", "kubectl"):
        for touch in job.touches or ():
            applies = (touch.tool, touch.verb) == ("kubectl", "deploy") and not (touch.command or touch.third_party)
            if not applies or touch.workloads:
                continue
            if not (touch.namespace and matches_any(scope.production.namespaces, touch.namespace)):
                continue
            sources = {at.source for at in touch.manifests or ()}
            for identity, workload in unplaced.items():
                if not _may_change(touch, sources, workload):
                    continue
                target = identity.replace("/default/", f"/{touch.namespace}/", 1)
                other = workloads.get(remove_label(target))
                if not other or (sources and other.at.source not in sources):
                    doubts.setdefault(identity, (job, touch))
    for identity in sorted(doubts)[:1]:
        job, touch = doubts[identity]
        reason = f"Job `{job.name}` may apply manifests without a namespace to `{touch.namespace}`."
        hint = "Set `namespace` in the manifests or in a kustomization."
        cluster, values = identity.partition("/")[0], (job.name, touch.namespace)
        yield gap_at(touch.at, "workload", cluster, reason, "workload.unknown-namespace", hint=hint, values=values)


def _may_change(touch: Touch, sources: set[str], workload: Workload) -> bool:
    """Return whether a command can change a workload. `sources`: the files that it applies, if they are known."""
    if touch.platform == "task" and workload.kind not in _TASKS:
        return False
    if touch.workloads:
        return workload.name in touch.workloads
    return not sources or workload.at.source in sources


def _may_be_first_party(workload: Workload, scope: Scope) -> bool:
    return any(
        each.own or each.digest is None or matches_images(scope.built_images or [], each.image)
        for each in workload.containers
    )


class _Deployment(msgspec.Struct, frozen=True):
    """A command that deploys manifests or images to production."""

    job: str
    touch: Touch
    sources: set[str]
    """The files that it applies. Empty if they are unknown."""
    tags: Counter[str]
    """Reference by tag -> number of containers that get it."""


class _ImageSettings:
    """The images that pipelines set in production manifests."""

    def __init__(
        self, workloads: Iterable[Workload], jobs: Mapping[str, Job], gaps: Iterable[Gap], scope: Scope, texts: Texts
    ) -> None:
        containers = [each for workload in workloads for each in workload.containers]
        self._written = Counter(map(_full_reference, containers))
        self._namesakes = Counter((name, split(each.image)[0]) for each in containers for name in (each.name, "*"))
        self._applied_tags: dict[str, set[str]] = {}
        """Reference by tag -> the files that the commands with this reference apply."""
        self._by_name: dict[str, list[tuple[_Deployment, ImageSetting]]] = {}
        has_tags = any(each.own and each.digest == "" for each in containers)
        for deployment in _list_deployments(jobs, scope) if has_tags else ():
            for reference in deployment.tags:
                self._applied_tags.setdefault(reference, set()).update(deployment.sources)
            for setting in deployment.touch.images or ():
                if not setting.why and "tag" not in {setting.form, setting.trace.kind}:
                    for name in {setting.key, split(setting.trace.text)[0]}:
                        self._by_name.setdefault(name, []).append((deployment, setting))
        lost = (gap for gap in gaps if gap.kind == "job" or hides_steps(gap, jobs))
        self._lost = next((gap for gap in lost if not gap.unapplied), None)
        self._tagged = {
            image.trace.text
            for _, job in (candidates(jobs, "verb", "deploy") if has_tags and self._lost is not None else ())
            for touch in job.touches or ()
            for image in touch.images or ()
            if touch.unread and image.trace.kind == "tag" and on_production(touch, scope)
        }
        """The references that unread workflows and tools deploy by tag. Only needed if a pipeline is unread."""
        read = list(texts())
        self._unjudged = [
            setting for source, name, text in read for setting in _unsupported_settings(source, name, text)
        ]
        self._unread = next(((name, source) for source, name, text in read if text is None), None)

    def _is_set(
        self, container: WorkloadContainer, workload: Workload, deployment: _Deployment, setting: ImageSetting
    ) -> bool | None:
        """Return whether a setting replaces the tag of a container, None if it may be for another container."""
        touch, reference, name = deployment.touch, _full_reference(container), split(container.image)[0]
        if not _may_change(touch, deployment.sources, workload):
            return False
        if touch.command == "set image" or touch.workloads:
            key = setting.key if touch.command and "$" not in setting.key else "*"
            is_elsewhere = touch.namespace and "$" not in touch.namespace and touch.namespace != workload.namespace
            if is_elsewhere or key not in {"*", container.name}:
                return False
            return True if touch.workloads or self._namesakes[key, name] == 1 else None
        if deployment.tags[reference] >= self._written[reference]:
            return False
        if not deployment.sources and (reference in self._applied_tags or setting.trace.text in self._written):
            return None
        has_new_tag = any(tag not in self._written and split(tag)[0] == name for tag in deployment.tags)
        return None if has_new_tag or reference in deployment.tags else True

    def _is_deployed_by_tag(self, container: WorkloadContainer, workload: Workload) -> bool:
        """Return whether a job deploys the tag of a container, regardless of what unread pipelines set."""
        sources = self._applied_tags.get(_full_reference(container), ())
        return container.image in self._tagged or workload.at.source in sources

    def resolve(self, container: WorkloadContainer, workload: Workload) -> tuple[WorkloadContainer, Gap | None]:
        """Return a container with the image that runs, and a gap if this image is unknown."""
        if container.digest is None:
            return container, None
        found = [
            (is_set, deployment.job, setting)
            for name in ([] if container.digest else sorted(_image_names(container), key=len, reverse=True))
            for deployment, setting in self._by_name.get(name, ())
            if (is_set := self._is_set(container, workload, deployment, setting)) is not False
        ]
        if found:
            is_set, job, setting = next((each for each in found if each[0]), found[0])
            text = setting.trace.text
            if is_set and "@" in text:
                fields = {"image": text, "tag": "", "digest": split(text)[2], "at": setting.at}
                return msgspec.structs.replace(container, **fields), None
            reason = f"{job} sets it to `{text}`" if is_set else f"{job} may set `{text}` only for other containers"
            code = "image.set-by-job" if is_set else "image.maybe-set-by-job"
            return _with_unknown_image(container, reason, code, (job, text), setting.at.source, setting.at.line)
        for name, by_digest, file, source in self._unjudged:
            if name in _image_names(container) and by_digest is not bool(container.digest):
                reason = f"{file}, which is not supported, sets it"
                return _with_unknown_image(container, reason, "image.set-by-unsupported-file", (file,), source)
        if workload.synced and not container.digest:  # Argo CD or Flux deploys this tag, whatever a pipeline does
            return container, None
        if self._unread is not None:
            file, source = self._unread
            reason = f"{file}, which may set it, could not be read"
            return _with_unknown_image(container, reason, "image.unread-file", (file,), source, hint=HINT_UNREAD)
        if not container.digest and self._lost is not None and not self._is_deployed_by_tag(container, workload):
            reason = f"a pipeline that may set it could not be read: {self._lost.reason}"
            values, source, line = (self._lost.code, *self._lost.values), self._lost.source, self._lost.line
            return _with_unknown_image(container, reason, "image.unread-pipeline", values, source, line, HINT_UNREAD)
        return container, None


def _with_unknown_image(
    container: WorkloadContainer,
    why: str,
    code: str,
    values: tuple[str, ...],
    source: str,
    line: int = 0,
    hint: str = HINT,
) -> tuple[WorkloadContainer, Gap]:
    reason = sentence(f"The image of container `{container.name}` is unknown: {why}")
    gap = Gap("", "", reason, code, source=source, line=line, hint=hint, values=(container.name, *values))
    return msgspec.structs.replace(container, digest=None), gap


def _list_deployments(jobs: Mapping[str, Job], scope: Scope) -> Iterator[_Deployment]:
    """Yield the commands of kubectl and Argo CD that deploy to production."""
    for identity, job in candidates(jobs, "tool", *_TOOLS):
        for touch in job.touches or ():
            if touch.verb == "deploy" and touch.tool in _TOOLS and on_production(touch, scope):
                tags = Counter(each.trace.text for each in touch.images or () if each.trace.kind == "tag")
                yield _Deployment(identity, touch, {at.source for at in touch.manifests or ()}, tags)


def _full_reference(container: WorkloadContainer) -> str:
    """Return the image of a container, with `latest` if it has neither tag nor digest."""
    return container.image if any(split(container.image)[1:]) else f"{container.image}:latest"


def _image_names(container: WorkloadContainer) -> set[str]:
    """Return the image of the container, and the name that a kustomization replaces with it."""
    own = split(container.image)[0]
    return {own, basename(own)} - {""}


def sets_images(text: str) -> bool:
    """Return whether a pipeline sets images in manifests."""
    return _SETS.search(text) is not None


def _unsupported_settings(source: str, file: str, text: str | None) -> Iterator[tuple[str, bool | None, str, str]]:
    """Yield the images that an unsupported pipeline sets before it applies manifests: (name, whether by digest, file,
    source).

    Ignore pipelines that commit the changed files, and those that deploy to another environment.
    """
    text = _CONTINUED.sub(" ", text or "")
    applies = any(_CLIENT.search(line) and _APPLIES.search(line) for line in text.splitlines())
    if _KEEPS.search(text) or not applies:
        return
    for command in _SETS.finditer(text):
        around = text[max(0, command.start() - _AROUND) : command.end() + _AROUND]
        name_parts = [*file.partition(".")[0].split("/"), *_PLACE.findall(around)]
        production = any(map(names_production, name_parts))
        if any(map(names_other_environment, name_parts)) and not production:
            continue
        for word in split_words(command[1]):
            name, equals, reference = word.strip("'\"").partition("=")
            own, tag, digest = split(reference if equals else name)
            by_digest = True if digest else False if tag else None
            if by_digest is not False or production:
                yield name if equals else own, by_digest, file, source

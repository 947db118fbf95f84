"""Find the images that pipelines set when they apply manifests. These run instead of the images in the files."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from posixpath import basename

import msgspec

from auditor.analysis.production.declared import matches_any, on_production
from auditor.analysis.production.names import names_other_environment, names_production
from auditor.collect.resolve.gaps import hides_steps
from auditor.evidence.compressed import candidates
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ImageSetting
from auditor.model.facts.kubernetes import Workload, WorkloadContainer
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap, gap_at
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words
from auditor.readers.text.regex import compile_lazily
from auditor.words import sentence

Texts = Callable[[], Iterable[tuple[str, str, str | None]]]
"""Returns the pipelines of unsupported products as (source, name, text). The text is None if it is unreadable."""
_SETS = compile_lazily(r"\b(?:kustomize\s+edit|kubectl(?:[ =][\w./-]{1,80}){0,6})\s+set\s+image\s+([^\n;&]+)")
_CONTINUED = compile_lazily(r"\\\r?\n\s*")
_KEEPS = compile_lazily(r"git\s+(?:-C\s+\S+\s+)?(?:commit|push)\b|create-pull-request|git-auto-commit|add-and-commit")
"""Commands that commit the changed files. The files in the repository then contain the image that runs."""
_CLIENT = compile_lazily(r"\b(?:kubectl|oc|argocd)\b")
_APPLIES = compile_lazily(r"\b(?:apply|set\s+image|app\s+(?:sync|set))\b")
_PLACE = compile_lazily(
    r"(?:\benvironment:\s*(?:name:\s*)?|\b(?:overlays|env(?:ironment)?s?|clusters?)/|\s(?:-n|--namespace|--context)[ =])([\w-]+)"
)
_TOOLS = ("kubectl", "argocd")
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
    concerned = {
        identity: workload
        for identity, workload in workloads.items()
        if matches_any(scope.production.namespaces, workload.namespace)
        and any(container.own and container.digest is not None for container in workload.containers)
    }
    if not concerned:
        yield from _find_unknown_namespaces(workloads, jobs, scope)
        return
    settings = _ImageSettings(jobs, gaps, scope, texts)
    for identity, workload in concerned.items():
        resolved = [
            settings.resolve(container) if container.own else (container, None) for container in workload.containers
        ]
        containers = [container for container, _ in resolved]
        if containers != workload.containers:
            yield identity, msgspec.structs.replace(workload, containers=containers)
        doubt = next((doubt for _, doubt in resolved if doubt is not None), None)
        if doubt is not None:
            yield msgspec.structs.replace(doubt, kind="workload.containers.digest", path=identity)


def _find_unknown_namespaces(workloads: Mapping[str, Workload], jobs: Mapping[str, Job], scope: Scope) -> Iterator[Gap]:
    """Yield one gap if production has no first-party workload, but `kubectl --namespace` may apply one there."""
    own = {identity: each for identity, each in workloads.items() if _may_be_first_party(each, scope)}
    unplaced = sorted(identity for identity, each in own.items() if each.namespace == "default")
    if not unplaced or any(matches_any(scope.production.namespaces, each.namespace) for each in own.values()):
        return
    for _, job in candidates(jobs, "tool", "kubectl"):
        for touch in job.touches or ():
            applies = (touch.tool, touch.verb) == ("kubectl", "deploy") and not (touch.command or touch.third_party)
            if applies and touch.namespace and matches_any(scope.production.namespaces, touch.namespace):
                reason = f"Job `{job.name}` may apply manifests without a namespace to `{touch.namespace}`."
                hint = "Set `namespace` in the manifests or in a kustomization."
                yield gap_at(touch.at, "workload", unplaced[0].partition("/")[0], reason, hint=hint)
                return


def _may_be_first_party(workload: Workload, scope: Scope) -> bool:
    return any(
        each.own or each.digest is None or matches_any(scope.built_images or [], split(each.image)[0])
        for each in workload.containers
    )


class _ImageSettings:
    """The images that pipelines set in production manifests."""

    def __init__(self, jobs: Mapping[str, Job], gaps: Iterable[Gap], scope: Scope, texts: Texts) -> None:
        self._set = [
            (job, setting)
            for job, setting in _production_settings(jobs, scope)
            if "tag" not in {setting.form, setting.trace.kind}
        ]
        self._tagged = {
            image.trace.text
            for _, job in candidates(jobs, "verb", "deploy")
            for touch in job.touches or ()
            for image in touch.images or ()
            if touch.unread and image.trace.kind == "tag" and on_production(touch, scope)
        }
        """The references that unread workflows and tools deploy by tag."""
        self._first: dict[str, int] = {}
        """Name of an image -> index of its first setting."""
        for number, (_, setting) in enumerate(self._set):
            for name in (setting.key, split(setting.trace.text)[0]):
                self._first.setdefault(name, number)
        lost = (gap for gap in gaps if gap.kind == "job" or hides_steps(gap, jobs))
        self._lost = next((gap for gap in lost if not gap.unapplied), None)
        read = list(texts())
        self._unjudged = [
            setting for source, name, text in read for setting in _unsupported_settings(source, name, text)
        ]
        self._unread = next(((name, source) for source, name, text in read if text is None), None)

    def resolve(self, container: WorkloadContainer) -> tuple[WorkloadContainer, Gap | None]:
        """Return a container with the image that runs, and a gap if this image is unknown."""
        numbers = [self._first[name] for name in _image_names(container) if name in self._first]
        job, setting = self._set[min(numbers)] if numbers else ("", None)
        if container.digest is None:
            return container, None
        if not container.digest and setting is not None:
            text = setting.trace.text
            if "@" in text:
                fields = {"image": text, "tag": "", "digest": split(text)[2], "at": setting.at}
                return msgspec.structs.replace(container, **fields), None
            return _with_unknown_image(container, f"{job} sets it to `{text}`", setting.at.source, setting.at.line)
        for name, by_digest, file, source in self._unjudged:
            if name in _image_names(container) and by_digest is not bool(container.digest):
                return _with_unknown_image(container, f"{file}, which is not supported, sets it", source)
        if self._unread is not None:
            return _with_unknown_image(
                container, f"{self._unread[0]}, which may set it, could not be read", self._unread[1], hint=HINT_UNREAD
            )
        if not container.digest and self._lost is not None and container.image not in self._tagged:
            reason = f"a pipeline that may set it could not be read: {self._lost.reason}"
            return _with_unknown_image(container, reason, self._lost.source, self._lost.line, HINT_UNREAD)
        return container, None


def _with_unknown_image(
    container: WorkloadContainer, why: str, source: str, line: int = 0, hint: str = HINT
) -> tuple[WorkloadContainer, Gap]:
    reason = sentence(f"The image of container `{container.name}` is unknown: {why}")
    return msgspec.structs.replace(container, digest=None), Gap(
        kind="", path="", reason=reason, source=source, line=line, hint=hint
    )


def _production_settings(jobs: Mapping[str, Job], scope: Scope) -> Iterator[tuple[str, ImageSetting]]:
    """Yield the image settings of jobs that deploy manifests to production."""
    for identity, job in candidates(jobs, "tool", *_TOOLS):
        for touch in job.touches or ():
            if touch.verb == "deploy" and touch.tool in _TOOLS and on_production(touch, scope):
                yield from ((identity, setting) for setting in touch.images or () if not setting.why)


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

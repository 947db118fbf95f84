"""Determine the origin of the images that a job deploys or runs, as inputs."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.context import Actions, JobContext, remove_marks
from auditor.analysis.steps.files.path_patterns import matches
from auditor.analysis.steps.images.images import SKIPPED_PUSH
from auditor.analysis.steps.images.registry_lookups import reads_registry, requested_image
from auditor.analysis.steps.images.tags import tag_kind
from auditor.analysis.steps.inputs.sources import describe_job_result, describe_registry
from auditor.analysis.steps.inputs.verifications import find_verification
from auditor.analysis.steps.scripts.origins import EMPTY, SOUND
from auditor.analysis.steps.scripts.traced_values import ValueOrigin
from auditor.analysis.tools.hooks.docker.build_inputs import list_possible_bases
from auditor.analysis.tools.matching import find_tool
from auditor.analysis.vocabulary.stages import names_build_image
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.configuration import Scope
from auditor.model.facts.actions import ImageSetting, Publish, Touch, Trace
from auditor.model.facts.inputs import Input, InputType
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.references import is_reference, split_words

MAX_DEPTH = 4
_OUTPUT = re.compile(r"\$\{\{ ?(needs|steps)\.([\w-]+)\.outputs\.([\w-]+) ?\}\}")
_VARIABLE = re.compile(r"\bvars\.(\w+)")
_PRINTED = re.compile(r"\$\(([\w./-]+)(?: .*)?\)")
_FROM_FILES = re.compile(r"\$\((?:<|(?:cat|jq|yq|grep|head|tail|awk|sed|git|echo) )")


class Run(Struct, frozen=True):
    """A job with the earlier jobs of its run."""

    job: str
    contexts: Mapping[str, JobContext]
    """The ID of each of them -> its context."""
    list_origins: Callable[[str], Iterable[ValueOrigin]] = lambda _: ()
    """Returns the origins of a text of the job."""

    def find_choice(self, text: str) -> ValueOrigin | None:
        """Return the part of a text that a person enters for the run."""
        origins = self.list_origins(text)
        return next(
            (o for o in origins if o.origin == "starter" or (o.origin == "event" and "payload" in o.name)), None
        )

    def expand(self, text: str, job: str = "", depth: int = 0) -> str:
        """Replace the outputs of steps and jobs in a text by their known texts. `job`: the job that contains it."""
        context = self.contexts[job or self.job]

        def expand_output(match: re.Match[str]) -> str:
            ends = (f"/{match[2]}", f"#steps.{match[2]}")
            for key, actions in reversed(list(context.earlier_jobs.items())):
                is_same_type = ("#steps." in key) == (match[1] == "steps")
                origin = actions.outputs.get(match[3]) if is_same_type and key.endswith(ends) else None
                if origin is not None and origin.text:
                    owners = [name for name in self.contexts if f"{name}/".startswith((f"{key}/", f"{key} ("))]
                    return self.expand(origin.text, owners[-1] if owners else job, depth + 1)
            return match[0]

        return _OUTPUT.sub(expand_output, remove_marks(text)) if depth < MAX_DEPTH else text


def list_image_inputs(run: Run, required: Iterable[Actions], scope: Scope) -> Iterator[Input]:
    """Yield the images of a job. `required`: the jobs that must succeed before it."""
    actions = run.contexts[run.job].actions
    fetched = actions.fetched
    yield from _trace_pulled("action", fetched.containers, run)
    yield from _trace_pulled("base", fetched.base_images, run)
    yield from _trace_pulled("script", fetched.extracted, run)
    yield from list_possible_bases(run.contexts[run.job])
    touches = [touch for touch in actions.touches if touch.verb in {"deploy", "change"} or touch.commits]
    if not touches:
        return
    earlier = [item for other in required for item in other.fetched.verifications]
    touches = [touch for touch in touches if on_production(touch, scope)] or touches
    if not any(fetched.chart_images.get(touch.at) or any(map(_is_shown, touch.images)) for touch in touches):
        yield from _list_pulled_tags(touches, run)
    for touch in touches:
        yield from fetched.chart_images.get(touch.at, ())
        images = [image for image in touch.images if not image.why]
        with_digest = {image.key.rpartition(".")[0] for image in images if image.form == "digest"}
        for image in images:
            verified = fetched.verified_images.get((image.at, image.trace.text)) or find_verification(image, earlier)
            if verified is not None and image.trace.kind not in {*SOUND, "literal"}:
                pinned = Input(type="image", name=image.trace.text, origin="pinned", fixed=True, at=image.at)
                ref, repository = verified.ref, verified.repository
                yield replace(pinned, origin="ref", repository=repository, ref=ref) if ref else pinned
            elif image.form == "digest" or image.key.rpartition(".")[0] not in with_digest:
                yield from _trace_setting(image, run)


def _trace_pulled(kind: InputType, references: Iterable[tuple[str, At]], run: Run) -> Iterator[Input]:
    for reference, at in dict.fromkeys(references):
        text = run.expand(reference).removeprefix("docker://")
        if "$" in "".join(split(text)[1:]) or is_reference(text):
            yield from _trace_reference(kind, text, run, at)
        elif text.strip():
            yield describe_registry(kind, text, at)


def _is_shown(image: ImageSetting) -> bool:
    """Return whether a setting has a value. Files that were not read belong to the commit or to another input."""
    return image.trace.kind not in EMPTY and (image.trace.kind != "unknown" or "${{" in image.trace.text)


def _trace_setting(image: ImageSetting, run: Run, depth: int = 0) -> Iterator[Input]:
    trace, at = image.trace, image.at
    if trace.kind in {*SOUND, "artifact"}:
        jobs = [name for name in run.contexts if name.startswith(f"{trace.job} (")] or [trace.job]
        yield from (describe_job_result(name, at, "image") for name in jobs if name not in {"", run.job})
    elif trace.kind == "literal":
        yield Input(type="image", name=trace.text, origin="pinned", at=at)
    elif program := _find_selecting_program(image, run):
        reason = explain_input("selecting-program", program)
        yield Input(type="image", name=trace.text, origin="unknown", source=reason, at=at)
    elif _is_shown(image):
        text = run.expand(trace.text)
        if image.form == "tag" and not text and image.key == "--version":
            return
        if image.form == "tag" and not text:  # Kamal uses the commit as the tag
            own = run.contexts[run.job].actions
            if SKIPPED_PUSH not in own.current and (at, "commit") in (
                (each.at, each.tag_kind) for each in own.publishes
            ):
                return
            name = _find_commit_image(run, at)
            yield Input(
                type="image", name=name or image.key, origin="registry", source="" if "$" in name else name, at=at
            )
        elif image.form == "tag":
            pushed = ((each.image, each.tag) for job in run.contexts.values() for each in job.actions.publishes)
            name = image.key if "/" in image.key and (image.key, trace.text) in pushed else ""
            yield from _trace_tag("image", name, text, run, at, depth)
        elif image.form == "digest" and "@" not in text:
            yield from _trace_digest("image", text, trace.kind, run, at, depth)
        else:
            yield from _trace_reference("image", text, run, at, trace.kind, depth)


def _find_selecting_program(image: ImageSetting, run: Run) -> str:
    """Return the program without a description that prints a deployed image, "" if the run may publish this image."""
    found = _PRINTED.fullmatch(run.expand(image.trace.text))
    if found is None or not _is_undescribed(found[1], run):
        return ""
    published = [(job, each) for job, context in run.contexts.items() for each in context.actions.publishes]
    is_own = any(found[0] in run.expand(f"{each.image}:{each.tag}", job) for job, each in published)
    may_be_own = image.form == "tag" and not (published and all(each.tag for _, each in published))
    return "" if is_own or may_be_own else found[1]


def _is_undescribed(program: str, run: Run) -> bool:
    steps = (step for context in run.contexts.values() for step in context.actions.unknown_effects)
    return find_tool([program]) is None and any(step.command.split()[:1] == [program] for step in steps)


def _find_commit_image(run: Run, at: At) -> str:
    """Return the image that a deployment builds, otherwise the only one that a build step pushes for the commit."""
    names = {each.image for each in run.contexts[run.job].actions.builds if each.at == at} or {
        each.image
        for job in run.contexts.values()
        for each in job.actions.publishes
        if each.tag_kind == "commit" and all(touch.at != each.at for touch in job.actions.touches)
    }
    return names.pop() if len(names) == 1 else ""


def _trace_reference(kind: InputType, text: str, run: Run, at: At, traced: str = "", depth: int = 0) -> Iterator[Input]:
    name, tag, digest = split(text)
    if digest:
        yield from _trace_digest(kind, text, traced, run, at, depth)
    elif is_reference(name) and not tag:
        yield from _trace_tag(kind, "", name, run, at, depth)
    else:
        yield from _trace_tag(kind, name, tag, run, at, depth)


def _trace_digest(kind: InputType, text: str, traced: str, run: Run, at: At, depth: int) -> Iterator[Input]:
    """Yield the origin of a digest that no known build provides. The jobs that compute it are inputs already."""
    name, _, digest = split(text)
    name, digest = (name, digest) if digest else ("", text)
    found = Input(type=kind, name=text, origin="unknown", source=explain_input("digest"), at=at)
    if (
        depth < MAX_DEPTH
        and digest.startswith("$(")
        and reads_registry(words := split_words(digest[2:-1].partition(" | ")[0]))
    ):
        yield from _trace_reference(kind, requested_image(words), run, at, depth=depth + 1)
    elif typed := run.find_choice(digest):
        yield replace(found, origin="starter", source=typed.source, fixed=True)
    elif variable := _VARIABLE.search(digest):
        yield replace(found, origin="variable", source=variable[1])
    elif traced == "tag":
        yield replace(found, origin="registry", source=name)
    elif traced == "input" and not _is_built(run):
        yield replace(found, origin="starter", source="manual", fixed=True)
    elif "$(" in digest and not _FROM_FILES.match(digest) and not _is_built(run):
        yield found


def _trace_tag(kind: InputType, name: str, tag: str, run: Run, at: At, depth: int) -> Iterator[Input]:
    """Yield the origin of a tag. It is the output of the run only if the run builds it and no other run has this tag."""
    text = f"{name}:{tag}" if name and tag else name or tag
    builders = list(_list_builders(name, run)) if is_unique(tag, run.contexts[run.job]) else []
    is_built = ".outputs." in tag and any(not each or tag in run.expand(each.tag, job) for job, each in builders)
    if not is_built and (typed := run.find_choice(tag)):
        yield Input(type=kind, name=text, origin="starter", source=typed.source, at=at)
        return
    if not builders:
        yield Input(type=kind, name=text, origin="registry", source=name, at=at)
    for job, publish in builders:
        if job != run.job:
            yield describe_job_result(job, at, "image")
        if publish is not None and depth < MAX_DEPTH and _is_copy(publish, run.contexts[job]):
            source = Trace(kind=publish.source.kind, job=publish.source.job, text=run.expand(publish.source.text, job))
            yield from _trace_setting(ImageSetting(key="", form="reference", trace=source, at=at), run, MAX_DEPTH)


def _is_copy(publish: Publish, context: JobContext) -> bool:
    """Return whether a job publishes an image from a registry, and not one from an artifact."""
    is_remote = "/" in publish.source.text and not context.actions.fetched.artifacts
    return publish.by == "promotion" and is_remote and not publish.joined


def _list_pulled_tags(touches: list[Touch], run: Run) -> Iterator[Input]:
    """Yield the mutable tags that a run publishes, if a job that shows no image restarts or deploys containers."""
    fetched = run.contexts[run.job].actions.fetched
    jobs = [context.actions for context in run.contexts.values()]
    publishes = [publish for actions in jobs for publish in actions.publishes]
    moving = [publish for publish in publishes if publish.tag_kind == "moving"]
    has_digest = any(build.digest_output or build.digest_artifact for actions in jobs for build in actions.builds)
    likely_first = sorted(moving, key=lambda each: names_build_image(each.image.rpartition("/")[2]))
    for touch in touches:
        runs_containers = touch.platform == "containers" or (touch.verb == "deploy" and not touch.platform)
        if touch.at in fetched.restarts or (runs_containers and moving == publishes and not has_digest):
            yield from (describe_registry("image", f"{item.image}:{item.tag}", touch.at) for item in likely_first)


def is_unique(tag: str, context: JobContext) -> bool:
    """Return whether a tag contains the commit, or another value that the run computes and that is no version."""
    if ("$" not in tag and "{{" not in tag) or _VARIABLE.search(tag):
        return False
    return tag_kind(tag, context) in {"commit", "other"} or ".outputs." in tag


def _list_builders(name: str, run: Run) -> Iterator[tuple[str, Publish | None]]:
    """Yield the jobs that publish an image with a tag of their run. Without known publications, yield those that may."""
    known = [
        (job, publish)
        for job, context in run.contexts.items()
        if context.actions.publishes
        for publish in context.actions.publishes
        if not name or matches(name, publish.image)
    ]
    for job, publish in known:
        tag = run.expand(publish.tag or publish.image, job)
        if publish.tag_kind == "commit" or is_unique(tag, run.contexts[job]):
            yield job, publish
    for job, context in () if known else run.contexts.items():
        actions = context.actions
        has_program = actions.unread_code or (actions.checks and any(each.of == "build" for each in actions.checks))
        if has_program and not actions.publishes:
            yield job, None


def _is_built(run: Run) -> bool:
    return any(context.actions.publishes or context.actions.builds for context in run.contexts.values())

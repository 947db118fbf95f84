"""Determine whether a run creates the images and objects that it uses, or takes them from where others can store them."""

from collections.abc import Callable, Iterable, Iterator

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.path_patterns import matches
from auditor.analysis.steps.images.registry_lookups import reads_registry, requested_image
from auditor.analysis.steps.inputs.images import Run, is_unique
from auditor.analysis.steps.inputs.sources import BUCKETS, describe_job_result
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split

MAX_TESTS = 100


def note_existence_test(command: Command, context: JobContext) -> None:
    """Note a command that can test whether an image or object exists, or the build that such a test can skip."""
    fetched, words = context.actions.fetched, command.words
    is_test = (not command.fails or command.nested or bool(command.output_use)) and not command.stops
    if is_test and len(fetched.tested_images) + len(fetched.tested_texts) < MAX_TESTS:
        if reads_registry(words) or (command.name in {"docker", "podman"} and words[1:2] == ["pull"]):
            at = command.at
            if not any(each.at.source == at.source and each.at.line < at.line for each in context.actions.builds):
                fetched.tested_images.append(requested_image(words))
        elif not fetched.stored and command.name not in {"echo", "printf"}:
            fetched.tested_texts.append(" ".join(words))
    if command.conditional and any(build.at == command.at for build in context.actions.builds):
        fetched.conditional_builds.add(command.at)


def list_skipped_builds(run: Run, has_condition: Callable[[At], bool] = lambda _: False) -> Iterator[Input]:
    """Yield the images that a job builds only if they do not exist. `has_condition`: whether the output of an earlier
    step or job decides if the step at a location runs."""
    actions = run.contexts[run.job].actions
    tested = [
        split(run.expand(image, job))
        for job, each in run.contexts.items()
        for image in each.actions.fetched.tested_images
    ]
    for build in actions.builds if tested else ():
        if build.image and (build.at in actions.fetched.conditional_builds or has_condition(build.at)):
            image, tags = run.expand(build.image), {run.expand(tag) for tag in build.tags}
            for name, tag, _ in tested:
                if matches(name, image) and (tag in tags or "$" in tag):
                    yield Input(type="build", name=f"{image}:{tag}", origin="registry", source=image, at=build.at)


def resolve_objects(inputs: Iterable[Input], run: Run) -> Iterator[Input]:
    """Yield the inputs. An object that the run always stores under its commit is the output of the job that does so."""
    for each in inputs:
        jobs = list(_list_storing_jobs(run.expand(each.name), run)) if is_object(each) else []
        yield replace(each, origin="commit", source="", fixed=True) if jobs else each
        yield from (describe_job_result(job, each.at) for job in jobs if job != run.job)


def is_object(item: Input) -> bool:
    """Return whether an input is an object in a bucket."""
    return item.name.startswith(BUCKETS)


def _list_storing_jobs(address: str, run: Run) -> Iterator[str]:
    key = address.split("/", 3)[-1]
    tests = (run.expand(text, job) for job, each in run.contexts.items() for text in each.actions.fetched.tested_texts)
    if any(key in text for text in tests):
        return
    for job, context in run.contexts.items():
        for written in context.actions.fetched.stored:
            stored = run.expand(written, job)
            is_same = f"{address.rstrip('/')}/".startswith(f"{stored.rstrip('/.')}/")
            if is_same and is_unique(remove_marks(stored).split("/", 3)[-1], context):
                yield job

"""Determine what a job passes to later jobs: its outputs and its artifacts."""

import re
from collections.abc import Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext, TagKind, remove_marks
from auditor.analysis.steps.files.storage import Storage
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.images.digest_origin import output_origin
from auditor.analysis.steps.images.implied_images import note_digests
from auditor.analysis.steps.images.tags import list_tag_kinds, list_tag_values
from auditor.analysis.steps.scripts import origins
from auditor.analysis.steps.scripts.origins import Origin
from auditor.analysis.steps.scripts.scripts import name_output
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.secrets import secret_names
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.known_actions.image_tags import list_passed_tags
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.references import UPSTREAM_RUN, reference_finder
from auditor.model.facts.actions import Trace

_COMPARISON = re.compile(r"\$\{\{\s*[\w.-]+\s*[!=]=[^{}&|]*\}\}")
"""An expression whose value is a Boolean, and therefore not a digest."""


class Variant(Struct, frozen=True):
    """What one variant of a job passes on."""

    leg: str
    """Identifies the job of the matrix. Variants for different inputs of a run can have the same one."""
    outputs: dict[str, Trace]
    files: Storage
    tag_kinds: dict[str, TagKind]
    tag_lists: dict[str, str]
    tag_values: dict[str, tuple[str, ...]]
    commit_cases: frozenset[tuple[str, str, str]]


def finish_variant(lookup: Lookup, context: JobContext) -> Variant:
    """Return the outputs and artifacts of a variant, and remove its files: the next variant runs on another machine.
    GitHub removes outputs that contain a secret."""
    actions, outputs = context.actions, dict[str, Trace]()
    values = {name: lookup.fill(text.text) for name, text in lookup.node.job.outputs.items()}
    for name, value in values.items():
        origin = output_origin(value, context)
        if any(secret_names(value)) or context.secrets_in(f"{_value_text(origin)} {_source_text(value, context)}"):
            outputs[name] = Origin(kind="none", text=origin.text, is_withheld=True)
            _drop_output(actions, name, unnamed="digest" in f"{name} {origin.text}".lower() or origin.kind == "build")
        else:
            outputs[name] = origin
            name_output(name, origin, context)
    tag_values = {name: list_tag_values(text, context) for name, text in values.items()}
    pushed = {text for each in actions.publishes if each.tag for text in (each.tag, f"{each.image}:{each.tag}")}
    for name, origin in outputs.items():  # a pushed tag is no digest, whichever program has computed it
        if origin.kind == "unknown" and pushed.issuperset(map(remove_marks, tag_values[name])):
            outputs[name] = Trace(kind="tag", text=origin.text)
    texts = [outputs[name] for name, text in lookup.node.job.outputs.items() if not _COMPARISON.fullmatch(text.text)]
    note_digests(actions, texts, _list_texts(lookup.node))
    commit_cases = frozenset[tuple[str, str, str]]()
    if len(values) > 1 and any(each.commit_cases for each in context.earlier_jobs.values()):
        from auditor.collectors.github_actions.values.paired_outputs import pass_commit_cases

        commit_cases = frozenset(pass_commit_cases(values, context))
    variant = Variant(
        _identify_leg(lookup),
        outputs,
        actions.storage,
        list_tag_kinds(values, context),
        list_passed_tags(values, context),
        tag_values,
        commit_cases,
    )
    actions.files, actions.storage, actions.image_settings, actions.edited_texts = {}, Storage(), [], {}
    return variant


def _list_texts(node: JobNode) -> list[str]:
    """Return the scripts of a job, and the values of its inputs, variables and outputs."""
    job = node.job
    tables = [job.inputs, job.env, job.outputs, *(table for step in job.steps for table in (step.inputs, step.env))]
    scripts = [step.run.text for step in job.steps if step.run is not None]
    return [*scripts, *(f"{name}={value.text}" for table in tables for name, value in table.items())]


def _identify_leg(lookup: Lookup) -> str:
    """Return a text that differs for each job of a matrix, also if the matrix belongs to a calling job."""
    matrices = (caller.job.matrix for caller in lookup.node.chain[1:])
    legs = [lookup.leg, *(leg for matrix in matrices if matrix is not None for leg in matrix.legs)]
    return " ".join(repr({key: text.text for key, text in leg.items()}) for leg in legs)


def _value_text(origin: Trace) -> str:
    """Return the text of an output. `IMAGE@digest` only describes the digest of a build, which contains no name."""
    return "" if origin.kind == "build" and origin.text.endswith("@digest") else origin.text


def _source_text(value: str, context: JobContext) -> str:
    """Return the texts of the outputs of steps that a value contains."""
    return " ".join(
        _value_text(origin)
        for reference in context.references(value)
        if reference.form == "output" and "#steps." in reference.job and reference.job in context.earlier_jobs
        if (origin := context.earlier_jobs[reference.job].outputs.get(reference.name)) is not None
    )


def combine_variants(node: JobNode, identity: str, jobs: Sequence[tuple[Actions, Sequence[Variant]]]) -> Actions:
    """Return what later jobs receive from a job. `jobs`: its effects and variants in each environment.

    All jobs of a matrix share their outputs. An empty value does not replace another one. Otherwise, the job that is
    finished last sets the output, so it can contain the digest of any of the images.
    """
    variants = [variant for _, job_variants in jobs for variant in job_variants]
    has_unknown_legs = any(_builds_for_unknown_legs(actions) for actions, _ in jobs)
    combined = Actions(has_unknown_outputs=node.is_call, clues=jobs[0][0].clues if jobs else {})
    combined.possible_checks = [check for actions, _ in jobs for check in actions.possible_checks]
    for name, text in node.job.outputs.items():
        origin = origins.weakest(variant.outputs[name] for variant in variants)
        legs = {variant.leg for variant in variants if _is_made_by(identity, variant.outputs[name])}
        if legs and has_unknown_legs and ("matrix." in text.text or "inputs." in text.text):
            origin = Trace(kind="unknown", text=origin.text)
        elif len(legs) > 1 or (legs and has_unknown_legs and not (isinstance(origin, Origin) and origin.by_leg)):
            origin = Trace(kind="other", text=origin.text)
            for actions, _ in jobs:
                _drop_output(actions, name)
        combined.outputs[name] = origin
        combined.tag_values[name] = tuple(dict.fromkeys(text for each in variants for text in each.tag_values[name]))
        if len(lists := {variant.tag_lists.get(name, "") for variant in variants}) == 1 and "" not in lists:
            combined.tag_lists[name] = lists.pop()
        if len(kinds := {variant.tag_kinds.get(name, "other") for variant in variants}) == 1:
            combined.tag_kinds[name] = kinds.pop()
    for actions, _ in jobs:
        combined.possible_pushes += [*actions.possible_pushes, *(publish.at for publish in actions.publishes)]
        combined.changed_services |= actions.changed_services
        combined.sets_task_command |= actions.sets_task_command
        combined.pushed_images += [publish.image for publish in actions.publishes]
    if variants and node.job.matrix is None:
        combined.commit_cases = frozenset.intersection(*(variant.commit_cases for variant in variants))
    files = combined.storage
    files.artifacts = [
        replace(item, leg=item.leg or variant.leg) for variant in variants for item in variant.files.artifacts
    ]
    files.plans = [plan for variant in variants for plan in variant.files.plans]
    files.has_unknown_artifacts = node.is_call or any(variant.files.has_unknown_artifacts for variant in variants)
    return combined


def _builds_for_unknown_legs(actions: Actions) -> bool:
    """Return whether the pushed images depend on a matrix whose jobs are not evaluated one by one."""
    return any(
        "matrix." in text
        for build in actions.builds
        for text in (build.image, *build.tags, *build.platforms)
        if build.pushes
    )


def _is_made_by(job: str, origin: Trace) -> bool:
    return any(leaf.kind in {"build", "promotion"} and leaf.job == job for leaf in origins.leaves(origin))


def _drop_output(actions: Actions, name: str, *, unnamed: bool = False) -> None:
    """Record that a job output is declared for the digest of an image, but does not receive it. `unnamed`: also for
    builds that have no output."""
    for index, build in enumerate(actions.builds):
        if build.digest_output == name or (unnamed and not build.digest_output):
            actions.builds[index] = replace(build, digest_output="", declared_output=name)


def upstream_artifacts(events: Sequence[Event], finished: Mapping[str, list[Actions]]) -> dict[str, Actions]:
    """Return the artifacts of the run that starts a workflow with `workflow_run`, as a job for `earlier_jobs`. They are
    unknown if a pull request can start that run. `finished`: path of a workflow -> what its jobs pass on."""
    starts = [event for event in events if event.name == "workflow_run"]
    paths = dict.fromkeys(workflow.path for event in starts for workflow in event.earlier)
    if not paths or paths.keys() - finished.keys() or any(event.follows_request for event in starts):
        return {}
    jobs = [job.storage for path in paths for job in finished[path]]
    storage = Storage(
        artifacts=[artifact for job in jobs for artifact in job.artifacts],
        has_unknown_artifacts=any(job.has_unknown_artifacts for job in jobs),
    )
    return {UPSTREAM_RUN: Actions(storage=storage)}


def call_outputs(
    node: JobNode, nodes: Mapping[str, JobNode], pipeline: str, done: Mapping[str, Actions], workspace: Workspace
) -> Actions:
    """Return the outputs of a called workflow. `done`: what its jobs pass on, by their IDs."""
    outputs = next((nodes[name].workflow.outputs for name in node.called if name in nodes), {})
    context = JobContext(identity="", variables={}, workspace=workspace, earlier_jobs=done)
    context.references = reference_finder(f"{pipeline}/{node.id}", context)
    values = {name: text.text for name, text in outputs.items()}
    return Actions(
        outputs={name: output_origin(value, context) for name, value in values.items()},
        tag_kinds=list_tag_kinds(values, context),
        tag_lists=list_passed_tags(values, context),
        tag_values={name: list_tag_values(text, context) for name, text in values.items()},
    )

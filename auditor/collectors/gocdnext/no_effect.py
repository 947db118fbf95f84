"""Find keys and values that gocdnext accepts, but that have no effect or another one than it seems."""

import re
from collections.abc import Iterator

from auditor.collectors.gocdnext import NEWEST, Version
from auditor.collectors.gocdnext.build import non_null
from auditor.collectors.gocdnext.catalogue import load_manifests
from auditor.collectors.gocdnext.expressions import find_references
from auditor.collectors.gocdnext.pipeline import UNCLEAR, Job, Pipeline, Plugin, text_of
from auditor.collectors.gocdnext.plugins import notification_jobs, variable_name
from auditor.collectors.gocdnext.unresolved_references import find_in_pipeline_variables, find_unresolved_references
from auditor.readers.text.located import Diagnostic, key_position, position_of
from auditor.readers.text.yaml import Node
from auditor.words import clip

_RESERVED_PREFIX = "_compliance_"
_VERSION_ZERO = re.compile(r"v?0(\.0){1,3}")
_SHELL_OPERATORS = ("&&", "||", ";", "|", ">", "<")
_INERT_GATE_KEYS = ("with", "rules", "when", "outputs", "test_reports", "coverage_report", "retry")


def find_in_file(root: Node) -> Iterator[Diagnostic]:
    """Find top-level keys without effect, and materials with several types."""
    for key, reason in (
        ("include", "gocdnext includes no files"),
        ("template", "gocdnext has no templates"),
        ("version", "gocdnext does not read it"),
    ):
        if non_null(root.get(key)) is not None:
            yield Diagnostic("no-effect", f"`{key}` has no effect: {reason}", key_position(root, key))
    for node in root.children("materials"):
        kinds = [kind for kind in ("git", "upstream", "cron", "manual") if non_null(node.get(kind)) is not None]
        if len(kinds) > 1:
            message = f"a material has the types {' and '.join(kinds)}: only `{kinds[0]}` is used"
            yield Diagnostic("material-twice", message, position_of(node))


def find_in_pipeline(pipeline: Pipeline, version: Version) -> Iterator[Diagnostic]:
    """Find jobs, approval gates, plugins and notifications with settings that have no effect. Some of them do not
    apply to the documented version."""
    seen: set[str] = set()
    for stage in pipeline.stages:
        if stage.text in seen:
            message = f'stage "{clip(stage.text)}" is listed twice, so its position is undefined'
            yield Diagnostic("stage-twice", message, stage.at)
        seen.add(stage.text)
    for job in pipeline.jobs.values():
        yield from _find_in_job(job)
        if job.approval is not None:
            yield from _find_in_gate(job, pipeline, version)
        if job.plugin is not None:
            yield from _find_in_plugin(job, job.plugin, version)
        yield from find_unresolved_references(job, pipeline, version)
    notifications = notification_jobs(pipeline, version)
    for job in notifications:
        yield from find_unresolved_references(job, pipeline, version)
    yield from find_in_pipeline_variables(pipeline, version)
    if version != "documented":
        yield from _find_unset_variables(pipeline, version)
        for job in notifications:
            if job.plugin is not None:
                yield from _find_unknown_inputs(job.plugin, version)


def _find_in_job(job: Job) -> Iterator[Diagnostic]:
    gate = job.own_nodes.get("approval")
    if gate is not None and job.approval is None:
        message = f'job "{job.name}": `approval` has no value, so the job is not an approval gate'
        yield Diagnostic("null-approval", message, position_of(gate))
    keys = ("with",) if not text_of(job.uses) else ()
    for key in _INERT_GATE_KEYS if job.is_gate else keys:
        node = non_null(job.own_nodes.get(key))
        if node is not None and node.items != []:
            reason = "an approval gate runs nothing" if job.is_gate else "it requires `uses`"
            yield Diagnostic("no-effect", f'job "{job.name}": `{key}` has no effect: {reason}', position_of(node))
    settings = non_null(job.own_nodes.get("settings"))
    if settings is not None and not job.is_gate and (job.script or text_of(job.uses) or not text_of(job.image)):
        problem = f'job "{job.name}": `settings` has no effect: it requires `image`, without `script` and `uses`'
        yield Diagnostic("no-effect", problem, position_of(settings))
    if not job.is_gate and job.timeout is not None and job.timeout.text.strip():
        yield Diagnostic("no-effect", f'job "{job.name}": `timeout` applies only to approval gates', job.timeout.at)


def _find_in_gate(job: Job, pipeline: Pipeline, version: Version) -> Iterator[Diagnostic]:
    gate = job.approval
    assert gate is not None
    yield from (
        Diagnostic("blank-approver", f'job "{job.name}": an empty name in `{key}` matches no one', name.at)
        for key, names in (("approvers", gate.approvers), ("approver_groups", gate.groups))
        for name in names
        if not name.text.strip()
    )
    required = non_null(job.own_nodes["approval"].get("required")) if non_null(job.own_nodes.get("approval")) else None
    if required is not None and gate.required == 1 and required.text.lstrip("+-0_") == "":
        yield Diagnostic("required-zero", f'job "{job.name}": `required: 0` counts as 1', position_of(required))
    if version != "documented" and not any(pipeline.find_starts("pull_request")):
        gate.overrides_honoured = False if pipeline.starts_known else None
    if gate.overrides and gate.overrides_honoured is False:
        problem = (
            f'job "{job.name}": `quorum_by_label` has no effect: it applies only to runs that a pull request starts'
        )
        yield Diagnostic("labels-inert", problem, gate.overrides[0].at)


def _find_in_plugin(job: Job, plugin: Plugin, version: Version) -> Iterator[Diagnostic]:
    yield from _find_unknown_inputs(plugin, version)
    manifest = plugin.manifest
    if manifest is not None and manifest.outputs is not None:
        for output in job.outputs.values():
            if output.env.text not in manifest.outputs:
                problem = (
                    f'job "{job.name}": plugin {manifest.name} has no output {clip(output.env.text) or "without a name"}, '
                    "so the job fails"
                )
                yield Diagnostic("output-not-written", problem, output.at)
    command = plugin.inputs.get("command")
    if version != "documented" and command is not None and manifest is not None and manifest.runs_without_shell:
        words = [word for word in _SHELL_OPERATORS if word in command.text.split()]
        if words:
            problem = (
                f'job "{job.name}": plugin {plugin.name} runs `command` without a shell, so `{words[0]}` is an argument'
            )
            yield Diagnostic("command-no-shell", problem, command.at)


def _find_unknown_inputs(plugin: Plugin, version: Version) -> list[Diagnostic]:
    """Find inputs that the plugin does not have. For the short form of a plugin reference, the server rejects them
    instead (`find_apply_errors`)."""
    manifest = plugin.manifest
    if manifest is None or plugin.identity.catalogue_name == manifest.name:
        return []
    if all(map(manifest.inputs.__contains__, plugin.written_inputs)):
        return []
    known_variables = set(map(variable_name, manifest.inputs))
    return [
        _describe_unknown_input(plugin, name, version, ", so this key is ignored")
        for name in plugin.written_inputs
        if variable_name(name) not in known_variables
    ]


def _describe_unknown_input(plugin: Plugin, name: str, version: Version, effect: str = "") -> Diagnostic:
    """Return the diagnostic for an input that is not in the manifest. A later plugin may have it, unless it is only
    documented or another spelling of a known input."""
    at, known = plugin.written_inputs[name].at, load_manifests("documented")[plugin.name].inputs
    if version == NEWEST and variable_name(name) not in map(variable_name, known):
        return Diagnostic(UNCLEAR, f"unknown input `{clip(name)}` of plugin {plugin.name}", at)
    return Diagnostic("unknown-input", f"plugin {plugin.name} has no input `{clip(name)}`{effect}", at)


def _find_unset_variables(pipeline: Pipeline, version: Version) -> list[Diagnostic]:
    """Find variables that are empty or have version zero in a pipeline that only starts manually. A manual start cannot
    set variables, so its jobs always use this value."""
    if not pipeline.starts or any(start.cause != "manual" for start in pipeline.starts):
        return []
    empty = {
        name: value
        for name, value in pipeline.variables.items()
        if not value.text.strip() or _VERSION_ZERO.fullmatch(value.text.strip())
    }
    texts = (text for job in pipeline.jobs.values() if empty for text in job.texts)
    used = {reference.name for text in texts for reference in find_references(text.text, version)}
    return [
        Diagnostic(
            "trigger-variable",
            f"variable `{clip(name)}` is {clip(value.text.strip()) or 'empty'}, "
            "and no other value can be given when the pipeline is started",
            value.at,
        )
        for name, value in empty.items()
        if name in used
    ]


def find_apply_errors(pipeline: Pipeline, version: Version) -> Iterator[Diagnostic]:
    """Find errors that only the server reports: unknown and missing plugin inputs, and reserved names."""
    if pipeline.name == "_compliance":
        yield Diagnostic("reserved-name", "the pipeline name `_compliance` is reserved", pipeline.at)
    yield from (
        Diagnostic("reserved-name", f'stage "{clip(stage.text)}" has a name reserved for compliance policies', stage.at)
        for stage in pipeline.stages
        if stage.text.startswith(_RESERVED_PREFIX)
    )
    for job in (*pipeline.jobs.values(), *notification_jobs(pipeline, version)):
        if job.name.startswith(_RESERVED_PREFIX):
            message = f'job "{clip(job.name)}" has a name reserved for compliance policies'
            yield Diagnostic("reserved-name", message, job.at)
        plugin = job.plugin
        if plugin is None or plugin.manifest is None or plugin.identity.catalogue_name != plugin.manifest.name:
            continue
        for key in plugin.written_inputs:
            if key not in plugin.manifest.inputs:
                yield _describe_unknown_input(plugin, key, version)
        for key, input_ in plugin.manifest.inputs.items():
            if input_.required and key not in plugin.written_inputs:
                yield Diagnostic(
                    "missing-input", f"plugin {plugin.name} requires the input `{key}`", plugin.reference.at
                )

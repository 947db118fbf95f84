"""Record the texts of a pull request that become commands in a job, and the code that its script checks out.

gocdnext has no variables of a manual run or of a project: all other variables come from the pipeline file.
"""

from __future__ import annotations

from auditor.analysis.steps.checked_out_code import CheckedOutCode
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.script_inputs import ScriptInputs
from auditor.analysis.steps.traced_values import OTHER, Form, Traced, ValueOrigin, chosen, either, join, own_ref, plain
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.expressions import find_references
from auditor.collectors.gocdnext.pipeline import Job
from auditor.model.place import At

# upstream: klinux/gocdnext server/internal/scheduler, up to 0.93
_OF_REQUEST = frozenset({"CI_PULL_REQUEST_BRANCH", "CI_PULL_REQUEST_LABELS", "CI_PULL_REQUEST_TITLE"})
_OWN = frozenset({"CI_BRANCH", "CI_COMMIT_SHA", "CI_COMMIT_SHORT_SHA", "CI_PULL_REQUEST_BASE", "CI_TAG_NAME"})
_MAX_LEVELS = 3


def record_value_inputs(job: Job, context: JobContext, pipeline_context: PipelineContext) -> None:
    """Add the inputs of the script of a job, or of the command of its plugin."""
    pipeline = pipeline_context.pipeline
    variables, has_requests = pipeline.variables | job.variables, any(pipeline.find_starts("pull_request"))

    def look_up(name: str, form: Form, at: At) -> Traced:
        return chosen(ValueOrigin(name, "event", "pull_request" if has_requests else "push", at, form, fixed=False))

    def read(name: str, at: At, level: int = 0) -> Traced:
        if name in _OF_REQUEST and has_requests:
            return chosen(ValueOrigin(name, "event", "pull_request", at, "line"))
        if name in variables and level < _MAX_LEVELS:
            return trace(variables[name].text, pipeline_context.locate(variables[name].at), level + 1)
        if name in (job.matrix or {}):
            return either(map(plain, context.variables.get(name, OTHER.texts)))
        return own_ref() if name in _OWN else OTHER

    def trace(text: str, at: At, level: int = 0) -> Traced:
        parts, end = list[Traced](), 0
        for reference in find_references(text)[:20]:
            if reference.start >= end:
                parts += [plain(text[end : reference.start]), read(reference.name, at, level)]
                end = reference.start + len(reference.raw)
                end += reference.raw.count("{") > reference.raw.count("}") and text[end : end + 1] == "}"
        return join([*parts, plain(text[end:])])

    if job.plugin is not None:
        for command in filter(None, [job.plugin.inputs.get("command")] if has_requests else ()):
            at = pipeline_context.locate(command.at)
            context.actions.inputs += [origin.as_input("text", at) for origin in trace(command.text, at).free_texts]
    elif job.script:
        text, locate = pipeline_context.join_script(job.script)
        if has_requests or "git" in text or "sh" in text:
            code = CheckedOutCode(context)
            ScriptInputs(
                code=code, read_variable=lambda name: read(name, locate(0)), look_up=look_up, locate=locate
            ).run(text)
            if job.artifacts or job.outputs:
                code.note_command(None)
            context.actions.inputs += code.list_inputs()

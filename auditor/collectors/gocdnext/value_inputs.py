"""Record the texts of a pull request that become commands in a job, and the code that its script checks out.

gocdnext has no variables of a manual run or of a project: all other variables come from the pipeline file.
"""

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.inputs.other_commits import mark_builds
from auditor.analysis.steps.scripts.script_inputs import ScriptInputs
from auditor.analysis.steps.scripts.traced_values import (
    OTHER,
    Form,
    Traced,
    ValueOrigin,
    chosen,
    either,
    join,
    own_ref,
    plain,
)
from auditor.analysis.steps.scripts.undescribed_options import record_action_inputs
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.expressions import find_references
from auditor.collectors.gocdnext.pipeline import Job
from auditor.model.place import At
from auditor.readers.text.images import split

# upstream: klinux/gocdnext server/internal/scheduler, up to 0.93
_OF_REQUEST = frozenset({"CI_PULL_REQUEST_BRANCH", "CI_PULL_REQUEST_LABELS", "CI_PULL_REQUEST_TITLE"})
_OWN = frozenset({"CI_BRANCH", "CI_COMMIT_SHA", "CI_COMMIT_SHORT_SHA", "CI_PULL_REQUEST_BASE", "CI_TAG_NAME"})
_MAX_LEVELS = 3


class _Variables:
    """Traces the variables of a job to the texts of a pull request."""

    def __init__(self, job: Job, context: JobContext, pipeline_context: PipelineContext) -> None:
        self._job, self._context, self._locate = job, context, pipeline_context.locate
        self._version = pipeline_context.version
        self._declared = pipeline_context.pipeline.variables | job.variables
        self._traced: dict[tuple[str, int], Traced] = {}
        self.has_requests = any(pipeline_context.pipeline.find_starts("pull_request"))

    def look_up(self, name: str, form: Form, at: At) -> Traced:
        """Return a value that a script reads from the event."""
        event = "pull_request" if self.has_requests else "push"
        return chosen(ValueOrigin(name, "event", event, at, form, fixed=False))

    def read(self, name: str, at: At, level: int = 0) -> Traced:
        """Return the value of a variable."""
        if name in _OF_REQUEST and self.has_requests:
            return chosen(ValueOrigin(name, "event", "pull_request", at, "line"))
        if name in self._declared and level < _MAX_LEVELS:
            if (name, level) not in self._traced:
                value = self._declared[name]
                self._traced[name, level] = self.trace(value.text, self._locate(value.at), level + 1)
            return self._traced[name, level]
        if name in (self._job.matrix or {}):
            return either(map(plain, self._context.variables.get(name, OTHER.texts)))
        return own_ref() if name in _OWN else OTHER

    def trace(self, text: str, at: At, level: int = 0) -> Traced:
        """Return a text with the values of its variables."""
        parts, end = list[Traced](), 0
        for reference in find_references(text, self._version):
            if reference.start >= end:
                parts += [plain(text[end : reference.start]), self.read(reference.name, at, level)]
                end = reference.start + len(reference.raw)
                end += reference.raw.count("{") > reference.raw.count("}") and text[end : end + 1] == "}"
        return join([*parts, plain(text[end:])])


def _may_select_code(job: Job, programs: list[str]) -> bool:
    """Return whether a script may use Git or GitHub: directly, in another shell or in a called file."""
    text = "\n".join([*programs, *(entry.text for entry in job.script)])
    return "git" in text or "sh" in text.replace("push", "") or "gh" in programs or "hub" in programs


def record_value_inputs(job: Job, context: JobContext, pipeline_context: PipelineContext, programs: list[str]) -> None:
    """Add the inputs of the script of a job, or of the command of its plugin. `programs`: those that the script runs."""
    if job.plugin is not None and "command" not in job.plugin.inputs and not context.workspace.tools.tools:
        return
    variables = _Variables(job, context, pipeline_context)
    if job.plugin is not None:
        if variables.has_requests and (command := job.plugin.inputs.get("command")):
            at = pipeline_context.locate(command.at)
            origins = variables.trace(command.text, at).free_texts
            context.actions.inputs += [origin.as_input("text", at) for origin in origins]
        others = ((key, text.text, pipeline_context.locate(text.at)) for key, text in job.plugin.inputs.items())
        inputs = ((key, variables.trace(text, place), place) for key, text, place in others if key != "command")
        record_action_inputs(split(job.plugin.reference.text.partition("@")[0])[0], inputs, context)
    elif job.script and (variables.has_requests or _may_select_code(job, programs)):
        text, locate = pipeline_context.join_script(job.script)
        code = CheckedOutCode(context)
        ScriptInputs(
            code=code,
            read_variable=lambda name: variables.read(name, locate(0)),
            look_up=variables.look_up,
            locate=locate,
        ).run(text)
        if job.artifacts or job.outputs:
            code.note_command(None)
        context.actions.inputs += code.list_inputs()
        mark_builds(code, 0, ["."])

"""Record an action or called workflow with the description of a user."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice, product

import msgspec
from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.tools import templates
from auditor.analysis.tools.declared import UserTool
from auditor.analysis.tools.matching import Call, select_row
from auditor.analysis.tools.schema import Description, Rule
from auditor.collectors.github_actions import DECLARED_VALUE, DeclaredAction, known_actions
from auditor.collectors.github_actions.known_actions.described import record_call
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.configuration import DeclaredTool
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.text.images import split
from auditor.readers.text.located import Text

SETTING = "`sources.github_actions.actions`"
"""Stands for the file of the description that this setting is translated to."""
_MAX_TARGETS = 100
_EVERYTHING = "*"
"""The name in a template for all inputs and variables of a step."""


def translate_actions(actions: Mapping[str, DeclaredAction]) -> DeclaredTool:
    """Return `sources.github_actions.actions` as a description."""
    rows = {
        name: Rule(effect="deploy", cluster=_to_template(each.deploys), images=_to_template(each.image))
        if each.deploys
        else Rule(effect="none")
        for name, each in actions.items()
    }
    return DeclaredTool(file=SETTING, description=msgspec.json.encode(Description(actions={**rows})).decode())


def _to_template(setting: str | bool) -> str:
    if isinstance(setting, bool):
        return ""
    match = DECLARED_VALUE.fullmatch(setting)
    return setting if match is None else f"{{{'$' if match[1] == 'env' else ''}{match[2]}}}"


class Declaration(Struct, frozen=True):
    """The rows of a user for a step or call: one for each target that it can have."""

    tool: UserTool
    calls: list[Call]
    steps: dict[templates.ReadValue, ActionStep]
    """The function with the values of a call -> its step. Each job of a matrix has other inputs."""

    @property
    def step(self) -> ActionStep:
        return self.steps[self.calls[0].read]

    def join(self, other: Declaration) -> Declaration:
        """Add the rows for another job of a matrix."""
        return Declaration(self.tool, self.calls + other.calls, self.steps | other.steps)

    def _record_call(self, call: Call) -> None:
        record_call(call, self.steps[call.read])

    def begin(self, *, is_whole_job: bool = False) -> DeclaredStep:
        """Return the step, to evaluate it without the description."""
        location = self.tool.locate(self.calls[0].key)
        return DeclaredStep(self.step.name, location, self.step.context, is_whole_job=is_whole_job)

    def record(self, evaluated: DeclaredStep) -> None:
        """Replace the unknown effects of the step."""
        step, actions = self.step, self.step.context.actions
        if self.tool.name != SETTING:
            may_add = not known_actions.has_handler(step.name)
            evaluated.apply(self.calls, self._record_call, may_add=may_add)
        elif evaluated.list_unknown():
            first, earlier = len(actions.touches), list(actions.declared_effects)
            evaluated.apply(self.calls, self._record_call, may_add=False, keeps_findings=False)
            # This setting cannot describe the platform, and its deployments always have an image.
            unknown = ImageSetting(
                key="image", form="reference", trace=Trace(kind="unknown", text=step.tool), at=step.at
            )
            images = [] if self.calls[0].rule.images else [unknown]
            actions.declared_effects = earlier
            actions.touches[first:] = [
                replace(each, images=each.images or images, platform=UNSET, waits="", program=UNSET)
                for each in actions.touches[first:]
            ]


def name_action(uses: Text) -> str:
    """Return an action without its version, as descriptions name it."""
    name = uses.text.partition("@")[0]
    if name.startswith("docker://"):
        return f"docker://{split(name.removeprefix('docker://'))[0]}"
    return f"./{name[2:]}" if name.startswith("$/") else "./" if name == "." else name


def find_declaration(step: ActionStep, inputs: Mapping[str, Text], lookup: Lookup) -> Declaration | None:
    """Return the rows for a step or call, None unless one applies to each of its targets. `inputs`: its `with`, as
    written."""
    if (found := step.context.workspace.tools.find_action(step.name)) is None:
        return None
    tool, key = found
    if tool.name == SETTING and step.name.startswith(("docker://", ".")) and not lookup.node.problem:
        return None
    name = step.name if step.name.startswith((".", "docker://")) else step.tool
    everything = f"{{{_EVERYTHING}}}"
    rows = [replace(row, tool=row.tool or name, credentials=row.credentials or everything) for row in tool.actions[key]]
    calls = [select_row(tool, key, rows, [], read) for read in _list_readers(rows, step, inputs, lookup)]
    described = [call for call in calls if call is not None and call.rule.is_described]
    return (
        Declaration(tool, described, {call.read: step for call in described}) if len(described) == len(calls) else None
    )


def _list_readers(
    rows: Sequence[Rule], step: ActionStep, inputs: Mapping[str, Text], lookup: Lookup
) -> Iterator[templates.ReadValue]:
    """Yield a function that reads inputs and variables, for each combination of the values that name the target."""

    def list_values(name: str) -> Sequence[str]:
        if name.startswith("$"):
            return step.context.variables.get(name[1:]) or ("",)
        written = next((text for key, text in inputs.items() if key.lower() == name.lower()), None)
        return (lookup.value_of(written).texts if written is not None else None) or (step.read(name),)

    variables = (lookup.fill(text.text) for text in (lookup.env[0].values() if lookup.env else ()))
    shared = {name: " ".join(list_values(name)) for row in rows for name in templates.list_names(row.images)}
    shared[_EVERYTHING] = " ".join([*map(step.value, step.inputs), *variables])
    names = list(dict.fromkeys(templates.list_names("".join(r.environment + r.namespace + r.cluster for r in rows))))
    combinations = list(islice(product(*map(list_values, names)), _MAX_TARGETS + 1))
    for values in combinations if len(combinations) <= _MAX_TARGETS else [("$",) * len(names)]:
        known = shared | dict(zip(names, values, strict=True))
        yield lambda name, known=known: known[name] if name in known else step.read(name)  # type: ignore[misc]

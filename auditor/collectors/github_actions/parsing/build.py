"""Build the records of a workflow or action from YAML nodes.

Values with a wrong type are omitted, because `validate` reports them. If an expression gives all entries of a mapping,
such as `env: ${{ fromJSON(inputs.env) }}`, the mapping has the expression under the key `*`.
"""

import re
from collections.abc import Callable, Iterator
from functools import cached_property
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.matrix import build_matrix
from auditor.collectors.github_actions.parsing.scalars import resolve
from auditor.collectors.github_actions.parsing.validate import is_expression
from auditor.collectors.github_actions.parsing.workflow import (
    Concurrency,
    Environment,
    Input,
    Job,
    Permissions,
    Script,
    Step,
)
from auditor.model.place import At
from auditor.readers.text.block_lines import Position, line_finder
from auditor.readers.text.document import Document
from auditor.readers.text.located import Text
from auditor.readers.text.yaml import Node

ALL = "*"
_ALL_SCOPES: dict[str, Literal["", "read", "write"]] = {"read-all": "read", "write-all": "write"}
_SET_OUTPUT = re.compile(r"""\becho (["']?)(?:::set-output name=([\w-]+)::|##\[set-output name=([\w-]+);?\])""")
"""The deprecated commands that set an output. GitHub treats them like a line in `GITHUB_OUTPUT`."""
_SET_VARIABLE = re.compile(r"""\becho (["']?)::set-env name=(\w+)::""")
"""The deprecated command that sets a variable. Unless the workflow allows it, the step fails."""


class _ScriptLines(Struct, frozen=True):
    """Returns the location of a line in a script. It is equal in versions of a file with the same layout."""

    at: At
    find_position: Callable[[int], Position]

    def __call__(self, number: int) -> At:
        line, column = self.find_position(number)
        return At(source=self.at.source, line=line, column=column, pointer=self.at.pointer)


class Builder:
    """Builds the records of one file."""

    def __init__(self, document: Document) -> None:
        self.document = document

    @cached_property
    def _find_lines(self) -> Callable[[int, int], Callable[[int], Position]]:
        return line_finder(self.document.data)

    def text(self, node: Node | None) -> Text | None:
        """Return a scalar, None for another node."""
        if node is None or node.kind != "scalar":
            return None
        kind, text = resolve(node)
        return Text(text, self.document.at(node), kind != "text")

    def string(self, node: Node, key: str) -> str:
        """Return the text of the scalar under a key, "" if there is none."""
        return text.text if (text := self.text(node.get(key))) is not None else ""

    def texts(self, node: Node | None) -> tuple[Text, ...]:
        """Return the scalars of a list, or a single scalar."""
        if node is None:
            return ()
        nodes = node.items if node.items is not None else [node]
        return tuple(text for text in map(self.text, nodes) if text is not None)

    def text_map(self, node: Node | None) -> dict[str, Text]:
        """Return the scalars of a mapping."""
        whole = self.text(node)
        if node is None or whole is not None:
            return {ALL: whole} if whole is not None and is_expression(whole.text) else {}
        values = {ALL if is_expression(key) else key: self.text(value) for key, value in node.pairs()}
        return {key: value for key, value in values.items() if value is not None}

    def script(self, node: Node | None) -> Script | None:
        """Return a script with the locations of its lines."""
        text = self.text(node)
        if node is None or text is None:
            return None
        locate = _ScriptLines(text.at, self._find_lines(node.line, node.column))
        if "set-" not in text.text:
            return Script(text.text, text.at, locate)
        script = _SET_OUTPUT.sub(r"echo >> $GITHUB_OUTPUT \1\2\3=", text.text)
        return Script(_SET_VARIABLE.sub(r"echo >> $GITHUB_ENV \1\2=", script), text.at, locate)

    def inputs(self, owner: Node) -> dict[str, Input]:
        """Return the inputs of an event or action."""
        return {
            name: Input(
                name=name,
                type=self.string(node, "type") or "string",
                default=self.text(node.get("default")),
                options=tuple(option.text for option in self.texts(node.get("options"))),
                required=self.string(node, "required") == "true",
                at=self.document.at(node),
            )
            for name, node in owner.pairs("inputs")
        }

    def outputs(self, owner: Node) -> dict[str, Text]:
        """Return the outputs of `workflow_call` or an action."""
        return {name: text for name, node in owner.pairs("outputs") if (text := self.text(node.get("value")))}

    def permissions(self, node: Node | None) -> Permissions | None:
        """Return a `permissions` block."""
        if node is None:
            return None
        at, text = self.document.at(node), self.text(node)
        if text is not None:
            return Permissions({}, _ALL_SCOPES.get(text.text, ""), at)
        return Permissions({scope: access.text for scope, access in self.text_map(node).items()}, at=at)

    def concurrency(self, node: Node | None) -> Concurrency | None:
        """Return a `concurrency` block."""
        group = self.text(node if node is None or node.kind == "scalar" else node.get("group"))
        if node is None or group is None:
            return None
        return Concurrency(group, self.text(node.get("cancel-in-progress")))

    def steps(self, node: Node | None) -> tuple[Step, ...]:
        """Return the steps of a job. The steps of `parallel` groups are part of the list."""
        steps: list[Step] = []
        waiting: dict[int, str] = {}  # index of each step in the background without a later step that waits -> its ID
        self._add_steps(node, steps, waiting)
        return tuple(steps)

    def _add_steps(self, node: Node | None, steps: list[Step], waiting: dict[int, str], *, group: bool = False) -> None:
        def await_steps(indexes: list[int], *, cancels: bool = False) -> None:
            for index in indexes:
                steps[index] = replace(steps[index], awaited_by=len(steps), is_canceled=cancels)
                del waiting[index]

        for item in node.children() if node is not None else ():
            parallel, awaited = item.get("parallel"), item.get("wait") or item.get("cancel")
            if parallel is not None:
                start = len(steps)
                self._add_steps(parallel, steps, waiting, group=True)
                await_steps([index for index in waiting if index >= start])
            elif "wait-all" in (item.entries or {}):
                await_steps(list(waiting))
            elif awaited is not None:
                names = {text.text.lower() for text in self.texts(awaited)}
                indexes = [index for index, name in waiting.items() if name.lower() in names]
                await_steps(indexes, cancels=item.get("cancel") is not None)
            elif item.entries is not None:
                step = self._step(item, group=group)
                if step.in_background:
                    waiting[len(steps)] = step.id
                steps.append(step)

    def _step(self, node: Node, *, group: bool) -> Step:
        scripts = ((key.lower(), self.script(value)) for key, value in node.pairs("with"))
        return Step(
            at=self.document.at(node),
            id=self.string(node, "id"),
            name=self.string(node, "name"),
            condition=self.text(node.get("if")),
            uses=self.text(node.get("uses")),
            run=self.script(node.get("run")),
            scripts={key: script for key, script in scripts if script is not None and "\n" in script.text},
            inputs=self.text_map(node.get("with")),
            env=self.text_map(node.get("env")),
            shell=self.text(node.get("shell")),
            folder=self.text(node.get("working-directory")),
            continue_on_error=self.text(node.get("continue-on-error")),
            timeout=self.text(node.get("timeout-minutes")),
            in_background=group or self.string(node, "background") == "true",
        )

    def job(self, name: str, node: Node, at: At, defaults: Node | None, diagnostics: Diagnostics) -> Job:
        """Return a job. `defaults`: those of the workflow."""
        own = node.get("defaults", "run")
        secrets = node.get("secrets")
        matrix = node.get("strategy", "matrix") or (node.get("strategy") if self.text(node.get("strategy")) else None)
        return Job(
            id=name,
            at=at,
            name=self.text(node.get("name")),
            needs=self.texts(node.get("needs")),
            condition=self.text(node.get("if")),
            environment=self._environment(node.get("environment")),
            permissions=self.permissions(node.get("permissions")),
            concurrency=self.concurrency(node.get("concurrency")),
            env={**self.text_map(node.get("container", "env")), **self.text_map(node.get("env"))},
            outputs=self.text_map(node.get("outputs")),
            steps=self.steps(node.get("steps")),
            matrix=build_matrix(matrix, self.text, diagnostics) if matrix is not None else None,
            continue_on_error=self.text(node.get("continue-on-error")),
            timeout=self.text(node.get("timeout-minutes")),
            runs_on=self._runner(node.get("runs-on")),
            runner_group=self.text(node.get("runs-on", "group")),
            cache_mode=self.text(node.get("cache-mode")),
            images=tuple(self._images(node)),
            container_values=tuple(self._container_values(node)),
            shell=self._default("shell", own, defaults),
            folder=self._default("working-directory", own, defaults),
            uses=self.text(node.get("uses")),
            inputs=self.text_map(node.get("with")),
            secrets={} if secrets is not None and secrets.text == "inherit" else self.text_map(secrets),
            inherits_secrets=secrets is not None and secrets.text == "inherit",
        )

    def _default(self, key: str, *levels: Node | None) -> Text | None:
        texts = (self.text(level.get(key)) for level in levels if level is not None)
        return next((text for text in texts if text is not None), None)

    def _environment(self, node: Node | None) -> Environment | None:
        if node is None:
            return None
        name = self.text(node) or self.text(node.get("name"))
        return Environment(name, self.string(node, "deployment") != "false") if name and name.text else None

    def _runner(self, node: Node | None) -> tuple[Text, ...]:
        if node is None or node.entries is None:
            return self.texts(node)
        return self.texts(node.get("group")) + self.texts(node.get("labels"))

    def _container_values(self, node: Node) -> Iterator[Text]:
        yield from self.texts(node.get("container", "credentials", "password"))
        for _, service in node.pairs("services"):
            yield from self.texts(service.get("credentials", "password"))
            yield from self.text_map(service.get("env")).values()

    def _images(self, node: Node) -> Iterator[tuple[Literal["image", "service"], Text]]:
        image = self.text(node.get("container")) or self.text(node.get("container", "image"))
        if image is not None and image.text:
            yield "image", image
        for _, service in node.pairs("services"):
            image = self.text(service) or self.text(service.get("image"))
            if image is not None and image.text:
                yield "service", image

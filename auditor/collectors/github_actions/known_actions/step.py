"""A step that runs an action, as the functions for known actions receive it."""

import re
from collections.abc import Collection, Mapping

from msgspec import Struct, field

from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.context import CheckKind, JobContext
from auditor.analysis.steps.files.storage import JobFile
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.analysis.tools import templates
from auditor.analysis.tools.schema import Rule
from auditor.model.facts.actions import Trace
from auditor.model.place import At
from auditor.readers.github_expressions import find_expressions
from auditor.readers.shell.state import Command
from auditor.readers.text.located import Text
from auditor.readers.text.references import mask_references

_ITEM = re.compile(r'[^\s,"]+')


class Start(Struct, frozen=True):
    """An event that starts the run."""

    event: str
    """Name of the event, such as `push`."""
    ref: str
    """`github.ref`, such as `refs/heads/main`. If only its type is known, `refs/heads/`, `refs/tags/` or `refs/pull/`."""


class ActionStep(Struct):
    """A step with `uses`. The values of its inputs are resolved as far as the files show them: an expression remains
    only for an unknown value, such as `${{ steps.push.outputs.digest }}` or `${{ secrets.TOKEN }}`."""

    name: str
    """`OWNER/REPOSITORY[/PATH]` in lower case, without the reference."""
    reference: str
    """The branch, tag or commit after `@`."""
    version: int | None
    """The major version in the tag. None if unknown, which usually means a recent version."""
    inputs: Mapping[str, Text]
    """Input in lower case -> value."""
    context: JobContext
    at: At
    why: str = ""
    """Why a failure of the step does not fail the job, "" if it does."""
    starts: tuple[Start, ...] = ()
    """The events that start the run. Empty if they are unknown."""
    env: Collection[str] = ()
    """The names of the variables that the step itself sets."""
    rule: Rule = field(default_factory=Rule)
    """The row that describes the action."""
    outputs: dict[str, Trace] = {}
    """Output of the step -> origin of its value. Functions for known actions add the outputs that contain digests, image
    references and tags."""
    values: dict[str, str] = {}
    """Output of the step -> its text, if the inputs determine it. Later steps receive this text in place of the
    expression. Items of a list are separated by blanks, because a line break would change the line numbers."""

    @property
    def tool(self) -> str:
        """The name of the action for messages, without its owner: `amazon-ecs-deploy-task-definition`."""
        return self.name.split("/")[1] if "/" in self.name else self.name

    def value(self, name: str, default: str = "") -> str:
        """Return an input, or its default if it is absent or empty."""
        return (self.inputs[name].text.strip() if name in self.inputs else "") or default

    def first_value(self, *names: str) -> str:
        """Return the first of these inputs that is set, "" if none is."""
        return next(filter(None, map(self.value, names)), "")

    def read(self, name: str) -> str:
        """Return the value for a name in a template: an input, or a variable for `$NAME`."""
        return self.command([]).variable(name[1:]) if name.startswith("$") else self.value(name.lower())

    def fill_words(self, template: str) -> list[str]:
        """Return the words of a template with the values of inputs."""
        return templates.fill_words(template, self.read)

    def is_enabled(self, name: str, *, default: bool = False) -> bool:
        """Return whether a boolean input is `true`."""
        return self.value(name, str(default)).lower() == "true"

    def may_be_enabled(self, name: str, *, default: bool = False) -> bool:
        """Return whether a boolean input can be `true`. An unknown value can."""
        return self.is_enabled(name, default=default) or "$" in self.value(name)

    def items(self, name: str) -> list[str]:
        """Return the items of a list. They are separated by commas, blanks or line breaks."""
        text = self.value(name)
        matches = _ITEM.finditer(mask_references(mask_expressions(text)))
        return list(dict.fromkeys(text[match.start() : match.end()] for match in matches))

    def input_location(self, *names: str) -> At:
        """Return the location of the first of these inputs that is set, otherwise the location of the step."""
        return next((self.inputs[name].at for name in names if name in self.inputs), self.at)

    def secrets_in(self, *names: str) -> list[str]:
        """Return the secrets that these inputs contain."""
        return self.context.secrets_in(" ".join(self.value(name) for name in names))

    def write_digests(self, path: str) -> None:
        """Record a file with the digests of the images that the action pushes."""
        origin = Trace(kind="build", job=self.context.identity, text=path)
        self.context.actions.storage.by_path[locate_file(path, self.context)] = JobFile(origin=origin)

    def record_check(self, kind: CheckKind) -> None:
        """Record a check that fails the step."""
        self.context.add_check(kind, self.why, self.at)

    def command(self, words: list[str], *, at: At | None = None, prefix: Mapping[str, str] | None = None) -> Command:
        """Build a command that the action runs."""
        variables, files = self.context.variables, self.context.actions.files
        return Command(
            words, at or self.at, not self.why, self.why, variables=variables, files=files, prefix=prefix or {}
        )

    def run(self, words: list[str], *, at: At | None = None, prefix: Mapping[str, str] | None = None) -> None:
        """Record the effects of a command that the action runs."""
        interpret(self.command(words, at=at, prefix=prefix), self.context)


def mask_expressions(text: str) -> str:
    """Return a text with every character of its expressions replaced by `x`."""
    for start, end, _ in find_expressions(text) if "${{" in text else ():
        text = text[:start] + "x" * (end - start) + text[end:]
    return text

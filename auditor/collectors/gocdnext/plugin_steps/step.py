"""A plugin run: its inputs with resolved variables, and its command as words."""

import re
from collections.abc import Mapping

from msgspec import Struct

from auditor.analysis.steps.context import JobContext
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Plugin
from auditor.model.place import At
from auditor.readers.shell.expand import create_field
from auditor.readers.shell.state import Command
from auditor.readers.text.located import Text
from auditor.readers.text.references import split_words

_RELEASE = re.compile(r"v?0\.([0-9]{1,4})(?:\.[0-9]+)?")


class Step(Struct):
    """A plugin run of a job."""

    plugin: Plugin
    context: JobContext
    pipeline_context: PipelineContext
    program: str = ""
    """The program that the plugin runs: the `tool` of its row, or else its own name."""

    @property
    def at(self) -> At:
        return self.pipeline_context.locate(self.plugin.reference.at)

    def is_since(self, minor: int) -> bool | None:
        """Return whether the plugin has release 0.MINOR or a later one. None if its reference does not show the release.
        `v1` is the latest release, whatever the version of the server."""
        identity = self.plugin.identity
        if release := _RELEASE.fullmatch(identity.tag):
            return int(release[1]) >= minor
        return True if identity.tag in {"", "v1", "latest"} and not identity.digest else None

    def value(self, name: str) -> str:
        """Return an input or its default, with known variables resolved."""
        return self.context.fill(self.plugin.value(name)).strip()

    def read(self, name: str) -> str:
        """Return the value for a name in a template: an input, or a variable or secret for `$NAME`."""
        if not name.startswith("$"):
            return self.value(name)
        return name if name[1:] in self.context.secrets else self.command([]).variable(name[1:])

    def has_input(self, name: str) -> bool:
        """Return whether the file sets the input."""
        return name in self.plugin.inputs

    def is_enabled(self, name: str, *words: str) -> bool:
        """Return whether an input is `true`. `words` are other values that the entry point accepts, in lowercase."""
        return (value := self.value(name)) == "true" or value.lower() in words

    def input_location(self, *names: str) -> At:
        """Return the location of the first of these inputs that is set, otherwise the location of the plugin."""
        given = (self.plugin.inputs[name] for name in names if name in self.plugin.inputs)
        return self.pipeline_context.locate(next(given, self.plugin.reference).at)

    def command(self, words: list[str], *, at: At | None = None, prefix: Mapping[str, str] | None = None) -> Command:
        """Build a command that the plugin runs. If it fails, the job fails."""
        environment = {name: values for name, values in self.context.variables.items() if any(values)}
        return Command(words, at or self.at, variables=environment, prefix=prefix or {})

    def split_command(self, *options: str, prefix: Mapping[str, str] | None = None) -> Command:
        """Build the command `PROGRAM OPTIONS... COMMAND`. Like the entry points, it splits `command` at blanks, keeps
        quotes, and uses no shell."""
        text = self.plugin.inputs.get("command") or Text(self.plugin.value("command"), self.plugin.reference.at)
        command = self.command([self.program, *options], at=self.input_location("command"), prefix=prefix)
        command.locate = self.pipeline_context.locate_lines(text)
        for number, line in enumerate(text.text.split("\n")):
            command.words += [create_field(self.context.fill(word), number) for word in split_words(line)]
        return command

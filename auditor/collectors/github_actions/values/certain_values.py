"""Find the values that select a branch of a script, as `TO: ${{ matrix.to }}` does in `if [ "$TO" = production ]`.

A value that depends on the result of a job selects nothing, because scripts are evaluated as if all jobs succeeded.
"""

import re
from collections.abc import Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.values.lookup import Lookup, parse_stored
from auditor.readers.github_expressions import Prefix, find_expressions
from auditor.readers.github_expressions.values import to_text
from auditor.readers.shell import constants
from auditor.readers.shell.constants import ANY, OPEN, UNKNOWN, UNSET
from auditor.readers.shell.state import Constants, Options, State
from auditor.readers.text.located import Text

OUTPUTS, ENVIRONMENT = "${GITHUB_OUTPUT}", "${GITHUB_ENV}"
_RUN_VALUES = ("event_name", "ref", "ref_name", "ref_type", "head_ref", "base_ref", "repository", "repository_owner")
"""The values of the context `github` that scripts receive as variables, such as GITHUB_REF."""
# Contexts whose values the files do not show. Those of other contexts differ between runs.
_HIDDEN = re.compile(r"(?i)\b(?:vars|secrets|steps|needs|jobs|env|matrix)\b")
VARIABLE = re.compile(r"\$\{\{ *env\.(\w+) *\}\}")
_RUN_VARIABLES = {f"GITHUB_{key.upper()}": f"${{{{ github.{key} }}}}" for key in _RUN_VALUES}
_RUN_VARIABLES |= {"CI": "true", "GITHUB_ACTIONS": "true", "OS": "Windows_NT"}
_SHORT_REFS = dict.fromkeys(
    ("${GITHUB_REF}", "${GITHUB_REF_NAME}", "${{ github.ref }}", "${{ github.ref_name }}"), "GITHUB_REF_NAME"
)


class CertainValues(Struct):
    """The variables that the steps of a job have written to GITHUB_ENV so far."""

    written: dict[str, Options] = {}
    """Variable -> its values. They include UNSET if it may not be written."""
    _undeclared: dict[str, Options] = {}
    """The values of these variables if no `env` declares them."""

    def list_constants(self, script: Text, lookup: Lookup, *, may_be_replaced: bool) -> Constants:
        """Return the values that a script receives. `may_be_replaced`: whether an earlier step may have written other
        variables to GITHUB_ENV, which replaces all values except those in `env` of this step."""
        reads_results: bool | None = None  # few scripts need it

        def evaluate(text: Text, position: Lookup) -> Options:
            nonlocal reads_results
            lowered = text.text.lower()
            if "${{" in lowered and ("result" in lowered or parse_stored(text.text)):
                return UNKNOWN
            if "${{" in lowered and ("env." in lowered or "inputs." in lowered or "matrix." in lowered):
                reads_results = _reads_results(lookup) if reads_results is None else reads_results
                if reads_results:
                    return UNKNOWN
            return UNKNOWN if may_be_replaced and "env." in lowered else _list_options(text, position)

        environment: dict[str, Options] = {}
        for depth, layer in reversed(list(enumerate(lookup.env))):
            if depth == 0:
                environment = self._add_written(environment) if not may_be_replaced else {}
            if layer:
                outer = replace(lookup, env=lookup.env[depth + 1 :])
                environment |= {name: evaluate(text, outer) for name, text in layer.items()}
        expressions: dict[str, Options] = {}
        guesses: set[str] = set()
        for written in dict.fromkeys(script.text[start:end] for start, end, _ in find_expressions(script.text)):
            filled, options = lookup.fill(written), evaluate(Text(written, script.at), lookup)
            if (variable := VARIABLE.fullmatch(filled)) and variable[1] in self.written:
                options = environment.get(variable[1], options)
            if "${{" in filled:
                expressions[filled] = constants.unite((*expressions.get(filled, ()), *options))
            elif constants.single(options) is None:
                guesses.add(filled)
        return Constants(
            _RunVariables(
                lookup, {name for name in ("CI", "OS") for layer in (self.written, *lookup.env) if name in layer}
            ),
            environment,
            expressions,
            frozenset(guesses),
            "GITHUB_EVENT_NAME",
            _SHORT_REFS,
        )

    def _add_written(self, environment: dict[str, Options]) -> dict[str, Options]:
        merged = environment | self._undeclared
        for name in environment.keys() & self.written.keys():
            merged[name] = _replace_unset(self.written[name], environment[name])
        return merged

    def record_variables(self, state: State, *, is_optional: bool) -> None:
        """Keep the variables that a script wrote to GITHUB_ENV. `is_optional`: whether its step can be skipped."""
        for name, options in list_written(state, ENVIRONMENT).items():
            possible = (*options, UNSET) if is_optional else options
            self.written[name] = _replace_unset(possible, self.written.get(name, (UNSET,)))
            self._undeclared[name] = _replace_unset(self.written[name], UNKNOWN)


class _RunVariables(Mapping[str, Options]):
    """The variables that describe a run. They are looked up when a script reads them."""

    def __init__(self, lookup: Lookup, replaced: set[str]) -> None:
        self._lookup, self._replaced = lookup, replaced

    def __getitem__(self, name: str) -> Options:
        labels = (self._lookup.fill(label.text).lower() for label in self._lookup.node.job.runs_on)
        if name in self._replaced or (name == "OS" and not any("windows" in label for label in labels)):
            return UNKNOWN
        return _list_options(Text(_RUN_VARIABLES[name], self._lookup.node.job.at), self._lookup)

    def __contains__(self, name: object) -> bool:
        return name in _RUN_VARIABLES

    def __iter__(self) -> Iterator[str]:
        return iter(_RUN_VARIABLES)

    def __len__(self) -> int:
        return len(_RUN_VARIABLES)


def list_written(state: State, path: str) -> dict[str, Options]:
    """Return the values of the lines `NAME=VALUE` that a script writes to a file. They include UNSET if it may not write
    the line."""
    if path not in state.files:
        return {}
    names = [line.partition("=")[0].partition("<<")[0] for line in state.files[path].splitlines()]
    writers = [command for command in state.commands if path in command.writes]
    pipes = [command.sources for command in writers if command.name == "tee"]
    writers += [source for sources in pipes if all(each.name == "echo" for each in sources) for source in sources]
    values = {}
    for name in dict.fromkeys(names):
        lines = [
            command
            for command in state.commands
            if command.words[0] == "echo" and len(command.words) == 2 and command.words[1].startswith(f"{name}=")
        ]
        is_followed = len(lines) == names.count(name) and all(command in writers for command in lines)
        values[name] = state.certain.get(constants.PRINTED + name, UNKNOWN) if is_followed else UNKNOWN
    has_unnamed = any(name.startswith("$") for name in names)
    return dict.fromkeys(values, UNKNOWN) if has_unnamed else values


def _replace_unset(options: Options, earlier: Options) -> Options:
    return constants.unite(value for option in options for value in (earlier if option == UNSET else (option,)))


def _list_options(text: Text, lookup: Lookup) -> Options:
    """Return the values of a text, with marks for their unknown parts."""
    if "${{" not in text.text:
        return (text.text,)
    texts = [to_text(option) for option in lookup.value_of(text).options]
    is_partial = any(isinstance(value, Prefix) for value in texts)
    mark = ANY if is_partial and _HIDDEN.search(lookup.fill(text.text)) else OPEN
    return constants.unite(_mark_rest(value, mark) if isinstance(value, Prefix) else value for value in texts)


def _mark_rest(value: Prefix, mark: str) -> str:
    """Return a text with a mark for its unknown end, without the texts that the runs of this variant cannot have."""
    return constants.exclude(
        value.text + mark, (text for test, text, holds in value.tests if test == "==" and not holds)
    )


def _reads_results(lookup: Lookup) -> bool:
    return any("needs" in text and "result" in text for text in (text.text.lower() for text in _list_texts(lookup)))


def _list_texts(lookup: Lookup) -> Iterator[Text]:
    """Yield the texts from which the variables and inputs of a step can take their values."""
    for layer in (*lookup.env, lookup.leg):
        yield from layer.values()
    if lookup.call is not None:
        yield from lookup.call.inputs.values()
        yield from _list_texts(lookup.call.outer)
    for caller in lookup.node.chain[1:]:
        yield from caller.job.inputs.values()

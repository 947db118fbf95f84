"""Follow values with origins through a shell script, and record where they become commands or select code.

Unlike `scripts`, this keeps the quotes of each word and takes every branch.
"""

import re
from collections.abc import Callable, Iterable, Sequence
from functools import partial

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.scripts import outsider_texts
from auditor.analysis.steps.scripts.code_arguments import find_inner_command, list_code, list_programs
from auditor.analysis.steps.scripts.deployed_data import DeployedData
from auditor.analysis.steps.scripts.printed_values import (
    FILTERS,
    captures_words,
    find_form,
    is_safe_pattern,
    removes_special_characters,
    trace_output,
)
from auditor.analysis.steps.scripts.traced_values import (
    CHOSEN,
    EMPTY,
    OTHER,
    Form,
    Traced,
    ValueOrigin,
    blend,
    chosen,
    derive,
    either,
    has_data,
    is_derived,
    join,
    plain,
)
from auditor.analysis.steps.scripts.undescribed_options import record_command_options
from auditor.analysis.tools.loading import has_trait
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.facts.inputs import TextUse
from auditor.model.place import At
from auditor.readers.shell import tree
from auditor.readers.shell.outcome import calls_any
from auditor.readers.shell.parse import parse
from auditor.readers.shell.simple import DECLARING, SHELLS, unwrap
from auditor.readers.shell.state import MAX_COMMANDS, MAX_LEVEL, Script
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "script_inputs.yaml")
LOADING = _LISTS.words("loading")
_IDENTIFYING = _LISTS.words("identifying")
_EDITING = _LISTS.words("editing") | FILTERS
_EXPRESSION = re.compile(r"(\$\{\{ #\d+\s*\}\})")
_SET_OUTPUT = re.compile(r"::set-output name=([\w-]+)::")
_VERSION_FILE = re.compile(r"(?i)(?:version|ref|commit|revision|sha|tag)(?:\.txt)?$")
_VERSION = re.compile(r"[\w./-]{1,100}\s*")
_OUTPUTS = frozenset({"--output", "--output-document", "-O", "-o"})
_INSTALLED = "/installed"
"""Stands for the folder in which a program builds what it fetches itself."""
_NAME = re.compile(r"[A-Za-z_]\w*")
_LITERAL = re.compile(r"[\w./=:\[\]-]+")
_SHIFTED = explain_input("shifted")
_MOVED = explain_input("moved")
Output = list[Traced]
"""What commands print, in order."""
Checked = dict[str, Traced]
"""Variable -> its value if a test has a certain result."""


class ScriptInputs(Struct, kw_only=True):
    """Evaluates one script. `${{ #N }}` in its text stands for `expressions[N]`."""

    code: CheckedOutCode
    read_variable: Callable[[str], Traced]
    """Returns a variable of the environment."""
    look_up: Callable[[str, Form, At], Traced]
    """Returns a value that a command reads from GitHub or Git. A name that starts with `.` is a field of the event."""
    locate: Callable[[int], At]
    expressions: Sequence[Traced] = ()
    folder: str = "."
    files: dict[str, Output] = {}
    """Path -> what the job has written to the file."""
    is_certain: bool = True
    """Whether the current command always runs."""
    steps: int = 0
    """The number of evaluated commands."""
    _variables: dict[str, Traced] = {}
    _tested: set[str] = set()
    _assigned: set[str] = set()
    _functions: dict[str, tuple[tree.Item, ...]] = {}
    _has_ended: bool = False
    _may_end_early: bool = False
    _is_in_loop: bool = False
    _returns: int = 0
    _arguments: Sequence[Traced] = ()
    _level: int = 0
    _templates: list[str] = []
    """The files that the current pipe reads."""

    @property
    def data(self) -> DeployedData:
        """The files in the current folder."""
        return DeployedData(self.code, self.folder, self._read)

    def run(self, text: str) -> list[ValueOrigin]:
        """Add the inputs of a script to the job. Return the origins that it checks, so that it fails for free text."""
        try:
            self._run_items(parse(text), EMPTY)
        except tree.ShellError, RecursionError:
            self.record_unknown(map(self.read_variable, set(_NAME.findall(text))), explain_input("unevaluated-script"))
            self.code.note_command(self.folder)
            self.code.note_run("", [], self.folder, self.locate(0))
            return []
        names = () if self._may_end_early else sorted(self._tested - self._assigned)
        values = [self.read_variable(name) for name in names if not self._read(name).free_texts]
        return [origin for value in values for origin in value.origins if set(value.texts) - {""} == {origin.mark}]

    def record(
        self, values: Iterable[Traced], at: At, used_as: TextUse | UnsetType = UNSET, *, is_whole: bool = True
    ) -> None:
        """Record that values become a command. `is_whole`: whether this also applies to their secrets and files."""
        inputs = self.code.context.actions.inputs
        for value in values:
            inputs += [replace(origin.as_input("text", at), used_as=used_as) for origin in value.free_texts]
            inputs += self.code.list_stored(value, "text", at) if is_whole else ()

    def record_unknown(self, values: Iterable[Traced], reason: str) -> None:
        """Record that values may become a command."""
        origins = sorted({origin.name: origin for value in values for origin in value.free_texts}.items())
        unknown = (ValueOrigin(name, "unknown", reason, each.at, fixed=each.fixed) for name, each in origins)
        self.record([Traced(("",), tuple(unknown))], self.locate(0))

    def _read(self, name: str) -> Traced:
        if name in self._variables:
            return self._variables[name]
        if name in {"@", "*"}:
            return join(self._arguments, " ")
        if name.isdecimal() and name != "0":
            return self._read_argument(int(name[:4]) - 1)
        return self.read_variable(name)

    def _read_argument(self, index: int) -> Traced:
        """Return an argument. A loop can shift them, so its position is known only after a `case` has matched `$1`."""
        candidates = self._arguments[index:]
        if not self._is_in_loop or len(candidates) < 2:
            return either(candidates[:1])
        first = self._variables.get("1", OTHER).texts
        after = [value for key, value in zip(self._arguments, candidates, strict=False) if key.text in first]
        return either(after) if after and first != OTHER.texts else either(candidates).doubt(_SHIFTED)

    def _assign(self, name: str, value: Traced, at: At) -> None:
        self._variables[name] = value
        self._assigned.add(name)
        if name in LOADING:
            self.record([value], at, "environment")

    def _run_items(self, items: Iterable[tree.Item], stdin: Traced) -> Output:
        output: Output = []
        for item in items:
            if self._has_ended:
                break
            output += self._run_pipe(item.pipes[0], stdin)
            results = self._test(item.pipes[0])
            completes_clone = "clone" in _list_written_words(item.pipes[0])[1:3]
            for operator, pipe in zip(item.operators, item.pipes[1:], strict=True):
                completes_clone = completes_clone and operator == "&&" and _selects_commit(pipe)
                if completes_clone:  # without the clone, there is no code to replace
                    output += self._run_pipe(pipe, stdin)
                    continue
                skipped, taken = results if operator == "&&" else results[::-1]
                output += self._branch([(taken, partial(self._run_pipe, pipe, stdin)), (skipped, list)])
                results = ({}, {}) if operator == "||" else (results[0], {})
        return output

    def _test(self, pipe: tree.Pipe) -> tuple[Checked, Checked]:
        """Return the variables that are harmless if a test such as `[[ $NAME =~ ^[0-9]+$ ]]` fails, and if it succeeds."""
        node = pipe.parts[0].node
        if not isinstance(node, tree.SimpleCommand) or not node.words or node.words[0].raw != "[[":
            return {}, {}
        words = [word for word in node.words[1:] if word.raw != "!"]
        if len(words) != 3 or words[1].raw != "=~":
            return {}, {}
        name, variable = _name_variable(words[0]), _name_variable(words[2])
        patterns = self._read(variable).texts if variable else [words[2].raw]
        is_word = all(map(captures_words, patterns))
        self._variables["BASH_REMATCH"] = derive([self._expand(words[0])]).limit("word" if is_word else "line")
        if name is None or not all(map(is_safe_pattern, patterns)):
            return {}, {}
        self._tested.add(name)
        checked = {name: self._read(name).limit("word")}
        return (checked, {}) if pipe.negated != (len(node.words) == 5) else ({}, checked)

    def _branch(self, arms: Iterable[tuple[Checked, Callable[[], Output]]]) -> Output:
        """Evaluate alternatives, and unite the variables of those that do not end the script."""
        before, was_certain, has_ended, folder = self._variables, self.is_certain, self._has_ended, self.folder
        output: Output = []
        ends: list[dict[str, Traced]] = []
        folders = [folder]
        for checked, run in arms:
            self._variables, self.is_certain, self._has_ended, self.folder = before | checked, False, False, folder
            output += run()
            ends += [] if self._has_ended else [self._variables]
            folders += [self.folder] if self.folder != folder else []
        self._variables, self.is_certain, self._has_ended = dict(before), was_certain, has_ended or not ends
        self.folder = folders[-1]
        for name in {name for end in ends for name, value in end.items() if before.get(name) is not value}:
            values = [end.get(name) or self._read(name) for end in ends]
            self._variables[name] = either([value for value in values if value != OTHER] or values)
        return output

    def _run_pipe(self, pipe: tree.Pipe, stdin: Traced) -> Output:
        output: Output = []
        self._templates = []
        for index, part in enumerate(pipe.parts):
            self.steps += 1
            if self.steps > MAX_COMMANDS:
                raise tree.ShellError("too many commands", 0)
            stdin = join(output, "\n") if index else stdin
            targets = [(redirect.operator, self._expand(redirect.target)) for redirect in part.redirects]
            for operator, target in targets:
                stdin = self._read_file(target) if operator == "<" else target if operator[0] == "<" else stdin
            output = self._run_node(part.node, stdin)
            for operator, target in targets:
                if operator in {">", ">>"} and target.text != "/dev/null":
                    self._write(target.text, output, self.locate(part.redirects[0].target.line))
                    output = []
            if self._level and any(operator == ">&" and target.text == "2" for operator, target in targets[-1:]):
                output = []  # a log message is no part of `$(...)`
        return output

    def _read_file(self, path: Traced) -> Traced:
        if path.text.startswith(("<(", "$GITHUB_EVENT_PATH")):
            return path
        self._templates.append(path.text)
        written = list(self.data.read([path]))
        if path.text in self.files:
            return join([*self.files[path.text], *written], "\n")
        if written:
            return blend(written)
        resolved = self.code.resolve_path(self.folder, path.text)
        if (foreign := self.code.read_foreign(resolved)) is not None:
            return foreign
        name = None if "$" in path.text else self.code.context.find_own_path(resolved)
        try:  # a file with a version or commit
            text = self.code.context.workspace.text(name, {}) if name and _VERSION_FILE.search(name) else None
        except Unreadable:
            return OTHER
        return plain(text.strip()) if text and _VERSION.fullmatch(text) else OTHER

    def _write(self, path: str, output: Output, at: At) -> None:
        """Record the content of a file. A further line in GITHUB_ENV sets any variable, unless a random delimiter ends it."""
        self.files[path] = [*self.files.get(path, ()), *output][-200:]
        self.data.write(path, output)
        has_delimiter = path == "$GITHUB_ENV" and any(
            "<<" in text and "$" in text.split("\n")[0] for part in self.files[path] for text in part.texts
        )
        for part in output if path == "$GITHUB_ENV" and not has_delimiter else ():
            is_name = part.text.startswith(CHOSEN) and not any("<<" in other.text for other in self.files[path])
            names = part.only("line", "name").doubt(_MOVED) if is_derived(part.text) else part
            self.record([part.only("lines"), *([names] if is_name else [])], at, "environment", is_whole=is_name)
        self.record(output if path == "$GITHUB_PATH" else (), at, "environment")

    def _run_node(self, node: tree.Node, stdin: Traced) -> Output:
        if isinstance(node, tree.SimpleCommand):
            return self._run_simple(node, stdin)
        if isinstance(node, tree.Function):
            self._functions[node.name] = node.body
            return []
        if isinstance(node, tree.Group):
            run = partial(self._run_items, node.body, stdin)
            return self._run_nested(run) if node.subshell else run()
        if isinstance(node, tree.If):
            return self._run_if(node.branches, node.otherwise, stdin)
        if isinstance(node, tree.Case):
            return self._run_case(node, stdin)
        if node.variable:
            self._assign(node.variable, either(map(self._expand, node.words)), self.locate(0))
        was_in_loop = self._is_in_loop
        self._is_in_loop |= bool(self._arguments) and calls_any((*node.condition, *node.body), {"shift"})
        output = self._branch([({}, partial(self._run_items, (*node.condition, *node.body), stdin)), ({}, list)])
        if self._is_in_loop and not was_in_loop:
            self._variables.pop("1", None)
            self._arguments = [each.doubt(_SHIFTED) for each in self._arguments]
        self._is_in_loop = was_in_loop
        return output

    def _run_if(
        self,
        branches: Sequence[tuple[tuple[tree.Item, ...], tuple[tree.Item, ...]]],
        otherwise: tuple[tree.Item, ...],
        stdin: Traced,
    ) -> Output:
        if not branches:
            return self._run_items(otherwise, stdin)
        (condition, body), failed, passed = branches[0], Checked(), Checked()
        self._run_items(condition, stdin)
        for last in condition[-1:]:
            for results in map(self._test, last.pipes):
                failed |= {} if "&&" in last.operators else results[0]
                passed |= {} if "||" in last.operators else results[1]
        rest = partial(self._run_if, branches[1:], otherwise, stdin)
        return self._branch([(passed, partial(self._run_items, body, stdin)), (failed, rest)])

    def _run_case(self, node: tree.Case, stdin: Traced) -> Output:
        self._expand(node.word)
        name, arms = _name_variable(node.word), list[tuple[Checked, Callable[[], Output]]]()
        for patterns, body in zip(node.patterns, node.arms, strict=False):
            is_literal = not node.falls_through and not any(set("*?[$") & set(word.raw) for word in patterns)
            checked = {name: either(map(self._expand, patterns))} if name and is_literal else {}
            self._tested.update(checked)
            arms.append((checked, partial(self._run_items, body, stdin)))
        has_default = any(word.raw == "*" for patterns in node.patterns for word in patterns)
        return self._branch(arms if has_default else [*arms, ({}, list)])

    def _run_nested(self, run: Callable[[], Output], arguments: Sequence[Traced] | None = None) -> Output:
        """Evaluate a function, script or subshell. Its variables are kept, except for its arguments."""
        if self._level >= MAX_LEVEL:
            raise tree.ShellError("too many levels", 0)
        outer = (self._has_ended, self.folder, self.locate, self._arguments, self._is_in_loop)
        first = self._variables.get("1")
        if arguments is not None:
            self._arguments, self._is_in_loop = arguments, False
            self._variables.pop("1", None)
        self._level += 1
        output = run()
        self._level -= 1
        self._has_ended, self.folder, self.locate, self._arguments, self._is_in_loop = outer
        self._variables.pop("1", None)
        self._variables |= {} if first is None else {"1": first}
        return output

    def _run_script(self, script: Script, arguments: Sequence[Traced] | None, stdin: Traced) -> Output:
        def run() -> Output:
            self.locate = script.locate
            return self._run_items(parse(script.text), stdin)

        return self._run_nested(run, arguments)

    def _expand(self, word: tree.Word) -> Traced:
        return join(map(self._expand_piece, word.pieces))

    def _expand_piece(self, piece: tree.Piece) -> Traced:
        if piece.kind == "command":
            output = self._run_nested(partial(self._run_items, piece.body, EMPTY))
            value = either(output) if output else OTHER
            return join([plain("<("), value]) if piece.text.startswith("<(") else value
        if piece.kind != "variable":
            if "${{ #" not in piece.text:
                return plain(piece.text)
            parts = enumerate(_EXPRESSION.split(piece.text))
            return join(self._find_expression(part) if index % 2 else plain(part) for index, part in parts if part)
        value = self._read(piece.text)
        if not (piece.operator or piece.argument or piece.index):
            return value
        argument = self._expand(piece.argument) if piece.argument is not None else EMPTY
        if piece.index is not None:  # it can run commands
            self._expand(piece.index)
        if piece.operator in {":-", "-", ":=", "="}:
            return argument if value in {EMPTY, OTHER} else either([value, argument])
        if piece.operator in {":+", "+"}:
            return argument
        is_quoted = piece.operator == "@" and argument.text == "Q"
        if is_quoted or (
            piece.operator == "//" and removes_special_characters(argument.text.replace(tree.REPLACEMENT, "/"))
        ):
            return derive([value]).limit("word")
        return derive([value]) if value.origins and piece.operator not in {"", ":?", "?"} else value

    def _find_expression(self, placeholder: str) -> Traced:
        index = int(placeholder.strip("${}# \t\r\n")[:6])
        return self.expressions[index] if index < len(self.expressions) else OTHER

    def _run_simple(self, node: tree.SimpleCommand, stdin: Traced) -> Output:
        words: list[Traced] = []
        unquoted: list[Traced] = []
        at = self.locate(node.line)
        for word in node.words:
            if word.raw in {'"$@"', '"${@}"'}:
                words += self._arguments
                continue
            if _LITERAL.fullmatch(word.raw):
                words.append(plain(word.raw))
                continue
            if len(word.pieces) == 1 and word.pieces[0].quoted and "[@]" not in word.raw:
                words.append(self._expand_piece(word.pieces[0]))
                continue
            pieces = [self._expand_piece(piece) for piece in word.pieces]
            for piece, value in zip(word.pieces, pieces, strict=True):
                if value.origins and not piece.quoted:
                    unquoted.append(value)
            value = join(pieces)
            if "[@]" in word.raw and value.text.startswith(CHOSEN):
                unquoted.append(value.doubt(_MOVED) if is_derived(value.text) else value)
            is_split = (
                len(pieces) == 1 and not word.pieces[0].quoted and len(value.texts) == 1 and "$" not in value.text
            )
            words += map(plain, value.text.split()) if is_split else [value]
        texts = [word.text for word in words]
        remaining, prefix = unwrap(texts, {})
        assigned = {name: self._expand(word) for name, word in node.assigns} if node.assigns else {}
        for name, text in prefix.items():
            assigned[name] = join(words).part(text)
        saved = {name: self._read(name) for name in assigned} if words and assigned else {}
        for name, value in assigned.items():
            self._assign(name, value, at)
        words = words[len(texts) - len(remaining) :]
        if unquoted and self._is_deploying(words, texts):
            self.record((value.only("lines", "line") for value in unquoted), at, "unquoted", is_whole=False)
        output = self._run_command(words, stdin, at) if words else [stdin] if not assigned else []
        self._variables |= saved
        return output

    def _is_deploying(self, words: Sequence[Traced], texts: list[str]) -> bool:
        """Return whether a command deploys. `texts`: its words with those of wrappers such as `sudo`."""
        names = [
            word.text.rpartition("/")[2] for word in words[: 3 if words and words[0].text in self._functions else 1]
        ]
        is_deploying = any(has_trait(each, "deploying_options") for each in (texts if names == ["npx"] else names))
        is_deploying = is_deploying or not self.code.context.workspace.tools.deploying.isdisjoint(names)
        return bool(is_deploying) and " ".join(word.text for word in words[:3]) not in _IDENTIFYING

    def _run_command(self, words: Sequence[Traced], stdin: Traced, at: At) -> Output:
        program, arguments = words[0], words[1:]
        if program.texts in {("echo",), ("printf",)} and program.text not in self._functions:
            return [self._trace_output(program.text, arguments, stdin, at)]
        name, texts = program.text.rpartition("/")[2], [word.text for word in arguments]
        if program.free_texts:
            self.record(list_programs(program), at, "program")
        if program.text in self._functions:
            return self._call_function(self._functions[program.text], arguments, stdin)
        if self._run_builtin(name, arguments, texts, stdin, at):
            return []
        record_command_options(words, at, self.code.context)
        if name not in {"echo", "git", "printf"}:
            self.code.note_run("sh" if name in {".", "source"} else program.text, texts, self.folder, at)
        if name in SHELLS or name in {".", "source"}:
            return self._run_shell(arguments, stdin, at)
        if "/" in program.text and (output := self._run_file(words, stdin, at)) is not None:
            return output
        self.record(list_code(name, arguments, stdin), at, "code")
        if name == "eval" and not any(word.origins for word in arguments):
            return self._run_text(" ".join(texts), None, at)
        if inner := find_inner_command(name, arguments):
            self._run_nested(partial(self._run_command, inner, stdin, at))
        self._note_outsiders(name, arguments, texts, stdin, at)
        if name == "git":
            self.code.run_git(arguments, self.folder, at, is_certain=self.is_certain)
        elif name in {"gh", "hub"} and texts[:2] == ["pr", "checkout"]:
            request = self.look_up("gh pr checkout", "word", at)
            selected = derive(arguments)
            ref = join([plain("pull/"), selected]) if selected.origins else request
            self.code.check_out(self.folder, EMPTY, ref, at, is_certain=False)
        elif name == "gh" and texts[:2] == ["run", "download"]:
            self.code.download_run(texts[2:], self.folder, at)
        elif name == "gh" and texts[:2] == ["repo", "clone"]:
            words = [plain("clone"), *(word for word in arguments[2:] if word.text != "--")]
            self.code.run_git(words, self.folder, at, is_certain=self.is_certain)
        elif name not in {"echo", "printf"}:
            self._note_use(name, [program.text, *texts])
        for path in texts if name == "tee" else ():
            self._write(path, [stdin], at)
        arguments = [self._read_event(word, at) for word in arguments] if name in {"cp", "helm"} else arguments
        printed = (self.data.run(name, arguments, stdin, at), self.code.print_file(name, arguments, self.folder, at))
        output = [self._trace_output(name, arguments, stdin, at)]
        return [blend([*output, *printed])] if any(map(has_data, printed)) else output

    def _note_outsiders(self, name: str, arguments: Sequence[Traced], texts: list[str], stdin: Traced, at: At) -> None:
        """Record a command that gives a text of an outsider to an agent, or gets a fork without a checkout."""
        if name in outsider_texts.AGENT_PROGRAMS:
            self.record([outsider_texts.rename(outsider_texts.list_open([*arguments, stdin]), f"prompt of {name}")], at)
        elif name in {"curl", "wget"} and (content := outsider_texts.download_fork(arguments)):
            for path in options.parse(texts, _OUTPUTS).all(*_OUTPUTS):
                self._write(path, [content], at)
        elif name in {"patch", "tar", "unzip"} or (name == "git" and {"am", "apply"} & set(texts[:3])):
            contents = [stdin, *(part for text in texts for part in self.files.get(text, ()))]
            if origins := outsider_texts.list_open(contents):
                target = options.parse(texts, frozenset({"-C", "-d"})).last("-C", "-d") or "."
                folder = self.code.resolve_path(self.folder, target)
                self.code.check_out(folder, EMPTY, chosen(*origins), at, is_certain=False)
            elif name in {"git", "patch"} and {"--abort", "--check", "--stat"}.isdisjoint(texts):
                self.code.apply_patch(name, [*texts, *self._templates], self.folder, at)
        elif name not in {"echo", "gh", "git", "printf"} and (origins := outsider_texts.find_package(arguments)):
            self.code.check_out(_INSTALLED, EMPTY, chosen(*origins), at)
            self.code.note_command(_INSTALLED)
            self.code.note_run("", [], _INSTALLED, at)

    def _read_event(self, word: Traced, at: At) -> Traced:
        """Replace the path of the event file with its content."""
        return join([plain("<("), self.look_up(".", "lines", at)]) if word.text == "$GITHUB_EVENT_PATH" else word

    def _call_function(self, body: tuple[tree.Item, ...], arguments: Sequence[Traced], stdin: Traced) -> Output:
        returns, exits = self._returns, list[bool]()

        def run() -> Output:
            output = self._run_items(body, stdin)
            exits.append(self._has_ended and returns == self._returns)
            return output

        output = self._run_nested(run, arguments)
        self._has_ended |= exits[0]
        return output

    def _trace_output(self, name: str, arguments: Sequence[Traced], stdin: Traced, at: At) -> Traced:
        texts = [word.text for word in arguments]
        if name == "echo" and (legacy := _SET_OUTPUT.match(" ".join(texts))):
            value = join(arguments, " ")
            self._write(
                "$GITHUB_OUTPUT", [value.part(*(t.replace(legacy[0], f"{legacy[1]}=") for t in value.texts))], at
            )
        if name == "mktemp":
            return plain(f"/tmp/${{TEMP_{at.line}}}")  # noqa: S108
        if name in FILTERS:
            files = [
                word for word in arguments if word.text in self.files or name == "cat" or any(self.data.read([word]))
            ]
            contents = [] if name == "tee" else [self._read_file(word) for word in files if word.text != "."]
            if not contents and stdin == EMPTY and texts and name not in {"basename", "dirname", "tee"}:
                contents = list(filter(None, [self.code.read_foreign(self.code.resolve_path(self.folder, texts[-1]))]))
            if name == "envsubst":
                return blend([stdin, *self.data.substitute(arguments, self._templates)])
            self._templates += texts[-1:]
            arguments = list(self.data.list_filtered(name, arguments))
            stdin = join(contents, "\n") if contents else stdin
            if "$GITHUB_EVENT_PATH" in texts or stdin.text == "$GITHUB_EVENT_PATH":
                query = next((text for text in texts if text[:1] in ".[(" and len(text) > 1), ".")
                value = self.look_up(query if query[0] == "." else ".", "lines", at)
                return value if query[0] == "." and "|" not in query else value.limit(find_form(query))
        head = self.code.find_head(self.folder) if name == "git" else EMPTY
        return trace_output(name, arguments, stdin, head, lambda command, form: self.look_up(command, form, at))

    def _note_use(self, name: str, texts: list[str]) -> None:
        paths = (
            self.code.resolve_path(self.folder, text.rpartition("=")[2])
            for text in texts
            if text[:1] != "-" or "=" in text
        )
        if name in _EDITING or texts[:2] == ["kustomize", "edit"]:
            copied = list(paths)[1:] if name in {"cp", "mv"} else []
            self.code.note_command(None, copied[:-1] if len(set(map(self.code.find_root, copied))) > 1 else ())
        else:
            self.code.note_command(self.folder, paths)

    def _run_builtin(self, name: str, arguments: Sequence[Traced], texts: list[str], stdin: Traced, at: At) -> bool:
        """Evaluate a command that changes the state of the shell. Return False for other commands."""
        if name in DECLARING:
            for word in (word for word in arguments if "=" in word.text):
                value = Traced(tuple(text.partition("=")[2] for text in word.texts), word.origins)
                self._assign(word.text.partition("=")[0], value, at)
        elif name in {"read", "mapfile", "readarray"}:
            variables = list(filter(_NAME.fullmatch, texts))
            is_whole = len(variables) == 1 and set(stdin.texts) <= {origin.mark for origin in stdin.origins}
            for variable in variables:
                self._assign(variable, (stdin if is_whole else derive([stdin])).limit("line"), at)
        elif name in {"cd", "pushd", "popd"}:
            is_back = name == "popd" or texts in ([], ["-"])
            self.folder = "." if is_back else self.code.resolve_path(self.folder, texts[-1])
        elif name in {"exit", "return"}:
            self._has_ended, self._returns = True, self._returns + (name == "return")
            self._may_end_early |= name == "exit" and texts in ([], ["0"])
        elif name == "shift":
            self._shift(int(texts[0][:4]) if texts and texts[0].isdecimal() else 1)
        elif name == "set" and "--" in texts:
            self._arguments = arguments[texts.index("--") + 1 :]
        else:
            return name == "set"
        return True

    def _shift(self, count: int) -> None:
        if self._is_in_loop:
            self._variables["1"] = self._read_argument(count)
        else:
            self._variables.pop("1", None)
            self._arguments = self._arguments[count:]

    def _run_shell(self, arguments: Sequence[Traced], stdin: Traced, at: At) -> Output:
        """Evaluate `sh -c TEXT`, `sh FILE`, or a shell that reads its input."""
        flags = ""
        while arguments and arguments[0].text.startswith("-"):
            flags += "" if arguments[0].text.startswith("--") else arguments[0].text
            arguments = arguments[2:] if re.fullmatch(r"-[a-z]*o", arguments[0].text) else arguments[1:]
        if arguments and not {"c", "s"} & set(flags):
            self.record(list_programs(arguments[0]), at, "program")
            output = self._run_file(arguments, stdin, at)
            if output is None:
                self._note_use("sh", ["sh", *(word.text for word in arguments)])
            return output or []
        script = arguments[0] if arguments and "c" in flags else stdin
        self.record([script], at, "code")
        self.code.note_command(None)
        return [] if script.origins else self._run_text(script.text, arguments[2:] if "c" in flags else arguments, at)

    def _run_text(self, text: str, arguments: Sequence[Traced] | None, at: At) -> Output:
        text = text.replace("${}", "${UNKNOWN}")
        try:
            parse(text)
        except tree.ShellError:  # it has no origins, and unknown parts can contain the missing quotes
            return []
        return self._run_script(Script(text, lambda _: at), arguments, EMPTY)

    def _run_file(self, words: Sequence[Traced], stdin: Traced, at: At) -> Output | None:
        """Evaluate a script that the job has written, or one of the repository. Return None for other programs."""
        if words[0].text in self.files or words[0].text.removeprefix("./") in self.files:
            content = self.files.get(words[0].text) or self.files.get(words[0].text.removeprefix("./"))
            self.record(content or (), at, "code")
            return None
        path = self.code.resolve_path(self.folder, words[0].text)
        try:
            script = self.code.context.find_script(path) if "$" not in path and self._level < MAX_LEVEL - 3 else None
        except Unreadable:
            self.record_unknown(words, explain_input("unread-file", path))
            return None
        if script is not None:
            self.code.note_command(None, [path])
        return None if script is None else self._run_script(script, words[1:], stdin)


def _name_variable(word: tree.Word) -> str | None:
    """Return the name of a variable if a word consists only of it."""
    piece = word.pieces[0] if len(word.pieces) == 1 else None
    return (
        piece.text if piece is not None and piece.kind == "variable" and not (piece.operator or piece.index) else None
    )


def _list_written_words(pipe: tree.Pipe) -> list[str]:
    node = pipe.parts[0].node
    return [word.raw for word in node.words[:4]] if isinstance(node, tree.SimpleCommand) and not pipe.negated else []


def _selects_commit(pipe: tree.Pipe) -> bool:
    """Return whether a command enters a clone or checks out a commit in it."""
    words = _list_written_words(pipe)
    return words[:1] == ["cd"] or (words[:1] == ["git"] and "checkout" in words)

"""Translate PowerShell for the evaluation as a shell script without `set -e`.

A command whose failure fails the script gets `|| exit 1`. Cmdlets keep their names. A value that is not computed becomes
`$(Get-Value OPERANDS)`, which keeps its secrets and sources. Any other construct rejects the whole script.
"""

import re
from collections.abc import Iterable, Sequence

from auditor.readers.shell.powershell import IN_PROCESS, LOCAL_CMDLET, MAY_FAIL, REQUEST, starts_process
from auditor.readers.shell.powershell_words import (
    Token,
    Unsupported,
    compact,
    list_statements,
    outline,
    read_tokens,
    split,
)
from auditor.readers.shell.state import Script
from auditor.readers.text.word_lists import WordLists

_MAX_SIZE = 32768
_MAX_STAGES = 20
_MAX_WORK = 200_000
"""Tokens that are read and characters that are written. A `catch` block is repeated for each command that it handles."""
_LISTS = WordLists(__file__, "powershell.yaml")
_NAMES, _REJECTED = _LISTS.mapping("names"), _LISTS.words("rejected")
_METHODS, _COMPARISONS = _LISTS.words("methods"), _LISTS.mapping("comparisons")
_COMMAND = re.compile(r"(?i)[a-z_./\\&]|7z")
_FAILED = re.compile(r"\$lastexitcode(?:-(?:ne|gt)0)?|0-ne\$lastexitcode")
_FATAL = re.compile(r"throw.*|exit(?:[1-9]\d?|\$lastexitcode)")
_LEAVES = frozenset({"break", "continue", "exit", "exit0", "return"})
_COUNTER = re.compile(r"(\$\w+)=\d+\1-l([et])\$?\w+\1\+\+")
_REDIRECTION = re.compile(r"[12*]?>(?:>|&1)?")
_SECRET_MEMBER = re.compile(r"(?i)\.\w{0,40}(?:password|secret|token)")
_LOWERCASE = re.compile(r'"\$\{\{ *\w+\.(?:event_name|ref|ref_name|ref_type) *\}\}"')
"""Expressions whose values are assumed to be in lowercase."""
_LINE, _SLOT = re.compile("\0(\\d+) "), re.compile("\1(\\d+) ")
_EXIT = " || exit 1"


def translate(
    script: Script, environment: Iterable[str] = (), arguments: Sequence[str] = (), *, is_step: bool = True
) -> Script | None:
    """Return the shell script, None if there is no translation. `environment`: the names of the known variables.
    `is_step`: errors of cmdlets and the exit code of the last program fail the script, as in a step of a pipeline."""
    if len(script.text) > _MAX_SIZE or "\0" in script.text or "\1" in script.text:
        return None
    translator = _Translator(environment, arguments, stops=is_step)
    translator.can_fail = re.search(r"(?i)\b(?:throw|exit [1-9]|write-error)", script.text) is not None
    try:
        text = translator.block(read_tokens(re.sub(r"\r\n?", "\n", script.text))) + "\n:"
        translator.handle_exit_code(_EXIT if is_step else "")
    except Unsupported, RecursionError:
        return None
    while _SLOT.search(text) and len(text) < _MAX_WORK:
        text = _SLOT.sub(lambda match: translator.slots[int(match[1])], text)
    lines = [0]
    for line in text.split("\n"):
        lines.append(int(mark[1]) if (mark := _LINE.search(line)) else lines[-1])
    result = Script(_LINE.sub("", text), lambda line: script.locate(lines[min(line + 1, len(lines) - 1)]))
    return result if len(text) < _MAX_WORK else None


def _require(condition: object) -> None:
    if not condition:
        raise Unsupported


def _escape(text: str) -> str:
    """Return a text for double quotes. Backslashes are assumed to separate folders."""
    return re.sub(r'(\$\{\{[^{}]*\}\})|["`$]', lambda match: match[1] or f"\\{match[0]}", text.replace("\\", "/"))


def _is_command(tokens: list[Token]) -> bool:
    return tokens[0].kind == "expression" or (tokens[0].kind == "text" and bool(_COMMAND.match(tokens[0].text)))


class _Translator:
    def __init__(self, environment: Iterable[str], arguments: Sequence[str], *, stops: bool) -> None:
        self.environment, self.arguments = {name.upper(): name for name in environment}, arguments
        self.stops, self.programs_stop, self.can_fail = stops, False, False
        self.slots: list[str] = []
        """Texts before and after each program. Later statements determine them."""
        self.pending: list[int] = []
        """The slots after the programs whose exit code is in `$LASTEXITCODE`."""
        self.scripts: set[int] = set()
        """The slots after calls of `.ps1` files."""
        self.flags, self.lists = set[str](), set[str]()
        self.catch: Token | None = None
        self.raises = False
        """Whether a failure of the current statement is an exception."""
        self.depth = self.work = 0

    def count_work(self, size: int) -> None:
        self.work += size
        _require(self.work < _MAX_WORK)

    def handle_exit_code(self, handler: str) -> None:
        _require(len(handler) * len(self.pending) < _MAX_WORK)
        for slot in self.pending if handler else ():
            self.slots[slot] = handler
            if slot in self.scripts:  # only now `throw` and `exit 1` in the file have the same effect
                self.slots[slot - 1] = f"{IN_PROCESS}=1 pwsh "

    def is_fatal(self, block: Token) -> bool:
        self.count_work(len(block.inner))
        statements = list(list_statements(block.inner))
        for index, text in enumerate(map(outline, statements)):
            if _FATAL.fullmatch(text) or (self.stops and text.startswith("write-error")):
                _require(not any(map(self.may_leave, statements[:index])))
                return True
        return False

    def may_leave(self, statement: list[Token]) -> bool:
        """Return whether a statement can skip the rest of its block without a failure. Loops are retries."""
        self.count_work(len(statement))
        shape = outline(statement)
        blocks = [part.inner for part in statement if part.kind == "{"] if shape.startswith(("if(", "try{")) else []
        return shape in _LEAVES or any(self.may_leave(each) for block in blocks for each in list_statements(block))

    def handler(self) -> str:
        """Return the commands that run after an exception."""
        catch, pending, self.catch = self.catch, self.pending, None
        text = self.block(catch.inner) if catch else "exit 1"
        self.catch, self.pending = catch, pending
        return text

    def block(self, tokens: list[Token], *, is_try: bool = False) -> str:
        lines, endings = [], []
        self.count_work(len(tokens))
        self.depth += 1
        for statement in list_statements(tokens):
            self.raises = False
            text = f"\0{statement[0].line} {self.statement(statement)}"
            if self.raises and self.catch and not self.is_fatal(self.catch):
                _require(is_try)
                text = f"if {text}; then :"
                endings.append(f"else\n{self.handler()}\nfi")
            elif self.raises:
                text += f" || {{\n{self.handler()}\n}}"
            lines.append(text)
            self.count_work(len(text))
        self.depth, self.raises = self.depth - 1, False
        return "\n".join([*lines, *endings]) or ":"

    def statement(self, tokens: list[Token]) -> str:
        parts, shape = compact(tokens), outline(tokens)
        if re.fullmatch(r"if\(\{(?:elseif\(\{)*(?:else\{)?", shape):
            return self.branches(parts)
        if shape in {"for({", "foreach({", "while({"}:
            return self.loop(shape[:-2], parts[1].inner, parts[2].inner)
        if shape == "try{catch{":
            _require(self.catch is None)
            self.catch = parts[3]
            text, handler = self.block(parts[1].inner, is_try=True), self.handler()
            self.catch = None
            return text if handler.partition("\1")[0] in text else f"{text}\nGet-Value || {{\n{handler}\n}}"
        if shape in {"param(", "[cmdletbinding(]", "break", "continue"}:
            return self.parameters(parts[1].inner) if shape == "param(" else ":" if parts[1:] else shape
        if shape == "return" or parts[0].text.lower() == "exit":
            _require(re.fullmatch(r"return|exit(?:\d*|\$lastexitcode)", shape))
            _require("$" not in shape or self.depth == 1 or self.pending == [-1])
            code = "1" if self.pending == [-1] and "$" in shape else re.sub(r"\D", "", shape) or "0"
            self.handle_exit_code(_EXIT if "$" in shape and code == "0" else "")
            self.pending = []
            return f"exit {code}"
        if (keyword := parts[0].text.lower()) in {"throw", "write-error"}:
            _require((self.catch is None or self.is_fatal(self.catch)) and not re.search("-erroraction|-ea", shape))
            return f"echo {self.value(parts[1:])} >&2\n{self.handler() if self.stops or keyword == 'throw' else ':'}"
        if parts[0].kind == "variable" and re.fullmatch(r"[-+*/]?=|\+\+|--", outline(parts[1:2])):
            return self.assignment(parts[0], parts[1].text, tokens[tokens.index(parts[1]) + 1 :])
        return self.with_exit_code("", tokens)

    def with_exit_code(self, variable: str, tokens: list[Token]) -> str:
        count = len(self.slots)
        text = f"{variable}={self.result(tokens)}" if variable else self.pipeline(tokens)
        return text + (f"\1{len(self.slots) - 1} " if len(self.slots) > count and not self.raises else "")

    def assignment(self, target: Token, operator: str, tokens: list[Token]) -> str:
        name, shape = self.variable(target), outline(tokens)
        _require(name not in {"lastexitcode", "psdefaultparametervalues", "whatifpreference"})
        if name.endswith("erroractionpreference"):
            _require(self.depth == 1)
            is_on = self.result(tokens).lower() in {'"stop"', '"true"'}
            self.stops, self.programs_stop = (self.stops, is_on) if name[:2] == "ps" else (is_on, self.programs_stop)
            return ":"
        self.flags.discard(name)
        if shape in {"$true", "$false"}:
            self.flags.add(name)
        elif shape.startswith("@(") or len(split(tokens, " , ")) > 1 or shape[1:] in self.lists:
            self.lists.add(name)
        if operator != "=":
            return f'{name}="$(Get-Value "${name}" {self.result(tokens)})"'
        return ("export " + name + "\n" if "env:" in target.text.lower() else "") + self.with_exit_code(name, tokens)

    def parameters(self, tokens: list[Token]) -> str:
        """Bind arguments that have the complete names of parameters."""
        given = {word[1:].lower(): index for index, word in enumerate(self.arguments) if word.startswith("-")}
        lines, count = [":"], 0
        for part in split(compact(tokens), " , "):
            head, *default = split(part, " = ") or [part]
            _require(head[-1].kind == "variable")
            name, is_switch = self.variable(head[-1]), "[switch]" in outline(head)
            value = self.value(default[0]) if default else "false" if is_switch else '""'
            if (index := given.get(head[-1].text[1:].lower())) is not None:
                value, count = ("true", count + 1) if is_switch else (f'"${{{index + 2}}}"', count + 2)
            self.flags.update([name] if is_switch else ())
            self.lists.update([name] if "[]" in outline(head) else ())
            lines.append(f"{name}={value}")
        _require(count == len(self.arguments))
        return "\n".join(lines)

    def branches(self, parts: list[Token]) -> str:
        if len(parts) == 3 and _FAILED.fullmatch(outline(parts[1].inner)) and self.is_fatal(parts[2]):
            pending, self.pending = self.pending, [-1]  # the exit code is known to be a failure
            _require(pending and pending != [-1])
            handler, self.pending = self.block(parts[2].inner), pending
            self.handle_exit_code(f" || {{\n{handler}\n}}")
            self.pending = []
            return ":"
        lines, before, after = [], self.pending, list[int]()
        for index in range(0, len(parts), 3):
            keyword, *test, body = parts[index : index + 3]
            count, self.pending = len(self.slots), []
            head = f"{'elif' if index else 'if'} {self.condition(test[0].inner)}; then" if test else "else"
            _require(not self.raises)
            before, self.pending = before if count == len(self.slots) else [], []
            lines += [f"\0{keyword.line} {head}", self.block(body.inner)]
            if not self.is_fatal(body):
                after += self.pending
                before = before if count == len(self.slots) and "exit 0" not in lines[-1] else []
        self.pending = before + after
        return "\n".join([*lines, "fi"])

    def loop(self, keyword: str, head: list[Token], body: list[Token]) -> str:
        parts, count, before = compact(head), len(self.slots), self.pending
        if keyword == "while":
            text = f"while {self.condition(head)}"
        elif keyword == "for" and (counter := _COUNTER.fullmatch(outline(head))):
            limit = self.value(parts[5:6]) + ("" if counter[2] == "e" else " exclusive")
            text = f"for {self.variable(parts[0])} in $(Get-Value {limit})"
        else:
            _require(len(parts) > 2 and parts[0].kind == "variable" and outline(parts[1:2]) == "in")
            items = parts[2].inner if outline(parts[2:]) == "@(" else head[head.index(parts[2]) :]
            text = f"for {self.variable(parts[0])} in {' '.join(map(self.result, split(items, ' , ', 'end')))}"
        _require(not self.raises)
        self.pending = []
        text = f"{text}; do\n{self.block(body)}\ndone"
        self.pending = before if count == len(self.slots) and "exit 0" not in text else []
        return text

    def condition(self, tokens: list[Token], *, negated: bool = False) -> str:
        self.count_work(len(tokens))
        parts, shape, sign = compact(tokens), outline(tokens), "! " if negated else ""
        _require(parts and "$lastexitcode" not in shape)
        operators = {"-and", "-or"} & {part.text.lower() for part in parts}
        if len(operators) == 1 and not _is_command(parts):
            tests = [self.condition(part, negated=negated) for part in split(tokens, " -and ", " -or ")]
            joint = " && " if ("-and" in operators) != negated else " || "
            _require(not any(("] || [" if "&" in joint else "] && [") in test for test in tests))
            return joint.join(tests)
        comparisons = [index for index, part in enumerate(parts) if part.text.lower() in _COMPARISONS]
        if len(comparisons) == 1 and not (operators or _is_command(parts) or shape.startswith(("!", "-not"))):
            left, right = self.value(parts[: comparisons[0]]), self.value(parts[comparisons[0] + 1 :])
            operator = _COMPARISONS[parts[comparisons[0]].text.lower()]
            is_equality = parts[comparisons[0]].text.lower() in {"-eq", "-ne"} and "$" not in right
            if is_equality and re.fullmatch(r'"\$\{\w+\}"', left):  # PowerShell ignores case
                left, right = left[:-2] + ',,}"', right.lower()
            elif not (is_equality and _LOWERCASE.fullmatch(left) and right.islower()):
                left = f'"$(Get-Value {left})"'
            return f"[ {sign}{left} {operator} {right} ]"
        if parts[0].text.lower() in {"!", "-not"} and not (operators or comparisons):
            return self.condition(parts[1:], negated=not negated)
        if shape == "(":
            return self.condition(parts[0].inner, negated=negated)
        if shape[1:] in self.flags or shape == "$true":
            return f"{sign}true" if shape == "$true" else f"[ {self.value(parts)} {sign.strip()}= true ]"
        return f'[ {sign}-n "$(Get-Value {self.result(tokens)})" ]'

    def variable(self, token: Token) -> str:
        scope, _, name = token.text.strip("${}").lower().rpartition(":")
        _require(name.isidentifier() and name.isascii() and name != "args")
        if scope == "env":
            return self.environment.get(name.upper(), name.upper())
        return f"{name}_" if self.environment.get(name.upper()) == name else name

    def text(self, token: Token) -> str:
        """Return a part of a word, for double quotes."""
        self.count_work(len(token.inner))
        if token.kind == "variable":
            constants = {"$true": "true", "$false": "false", "$null": ""}
            return constants.get(token.text.lower(), f"${{{self.variable(token)}}}")
        if token.kind == "string":
            return "".join(map(self.text, token.inner))
        if token.kind == "@{":
            pairs = [split(pair, " = ") for pair in list_statements(token.inner)]
            _require(all(len(pair) == 2 for pair in pairs))
            return ", ".join(f"{self.text(key[0])}: {self.result(value)[1:-1]}" for key, value in pairs)
        if token.kind in {"(", "$(", "@(", "{"}:
            count = len(self.slots)
            values = [self.result(statement) for statement in list_statements(token.inner)]
            _require(token.kind != "{" or not re.search(r"\$\((?!Get-Value)", "".join(values)))
            self.pending = self.pending if count == len(self.slots) else []
            return values[0][1:-1] if len(values) == 1 else f"$(Get-Value {' '.join(values)})"
        if token.kind == "escape":
            return {"`n": "\n", "`r": "", "`t": "\t"}.get(token.text, _escape(token.text[1]))
        if token.kind == "quoted":
            return _escape(token.text[1:-1] if "${{" in token.text else token.text[1:-1].replace("''", "'"))
        return token.text if token.kind == "expression" else _escape(token.text)

    def value(self, parts: list[Token]) -> str:
        """Return an expression without blanks as a word in double quotes."""
        for part, following in zip(parts, [*parts[1:], None], strict=False):
            _require(
                part.text.lower() != "$lastexitcode" and not (part.kind == "text" and re.search("[=>&]", part.text))
            )
            if following and following.kind in {"(", "{"} and part.kind == "text" and re.search(r"\.|::", part.text):
                _require(re.split(r"[.:]", part.text.lower())[-1] in _METHODS)
        is_sum = all(part.text == "+" for part in parts[1::2]) and outline(parts[:1])[:1] in {'"', "'"}
        if is_sum or (len(parts) == 1 and (parts[0].kind != "text" or parts[0].text.isdigit())):
            return f'"{"".join(map(self.text, parts[::2]))}"'
        words = [f'"{self.text(part)}"' for part in parts]
        if len(parts) == 2 and parts[0].kind == "(" and words[0].startswith(f'"$({MAY_FAIL}'):
            return f'{words[0][:-2]} | Get-Value {words[1]})"'
        if len(parts) == 2 and _SECRET_MEMBER.fullmatch(parts[1].text):
            return f'"$(echo {words[0]} | grep {parts[1].text})"'
        return f'"$(Get-Value {" ".join(words)})"'

    def result(self, tokens: list[Token]) -> str:
        """Return the value of an expression or pipeline as a word in double quotes."""
        stages = [each for each in split(tokens, " | ") if not re.match(r"convert\w+-json[\w-]*$", outline(each))]
        if len(stages) == 1 and (not _is_command(stages[0]) or [each.kind for each in stages[0]] == ["expression"]):
            return self.value(compact(stages[0]))
        return f'"$({self.pipeline(tokens)})"' if stages else '""'

    def word(self, parts: list[Token]) -> str:
        shape = outline(parts)
        if _REDIRECTION.fullmatch(shape.removesuffix("$null")):
            return shape.lstrip("*").replace("$null", "/dev/null")
        plain = "".join(part.text for part in parts if part.kind == "text")
        _require(not re.search(r"[<>&|]|--%", plain) and not re.fullmatch(r"@\w+", shape))
        if parts[0].kind in {"variable", "(", "$("} and re.match(r"\.\w|\[", outline(parts[1:2])):
            return self.value(parts)
        bare = (part.kind == "expression" or re.fullmatch(r"[\w./\\:=,@+*-]+", part.text) for part in parts)
        return "".join(
            self.text(part) if is_bare else f'"{self.text(part)}"' for part, is_bare in zip(parts, bare, strict=True)
        )

    def pipeline(self, tokens: list[Token]) -> str:
        texts, stages = list[str](), split(tokens, " | ")
        _require(0 < len(stages) < _MAX_STAGES)
        for stage in stages:
            if not _is_command(stage):
                end = next((index for index, part in enumerate(stage) if part.text in {">", ">>"}), len(stage))
                _require(not texts)
                texts.append(
                    " ".join(["echo", self.value(compact(stage[:end])), *map(self.word, split(stage[end:], "blank"))])
                )
                continue
            text = self.command(split(stage[1:] if stage[0].text == "&" else stage, "blank"))
            if text.startswith("\1") and any(each.startswith("\1") for each in texts):  # only the last program counts
                texts = [f"{{ {' | '.join(texts)} || :; }}"]
            texts.append(f"{texts.pop()} {text}" if texts and text.startswith(">") else text)
        return " | ".join(texts)

    def command(self, parts: list[list[Token]]) -> str:
        _require(parts)
        name, *words = map(self.word, parts)
        name = re.sub(r"(?i)\.(?:exe|cmd)$", "", name) if "/" not in name else name
        name = re.sub(r'^"([\w./-]+)"$', r"\1", name)
        name, shape = _NAMES.get(name.lower(), name), " ".join(words).lower().replace('"', "")
        _require(name.lower() not in _REJECTED and parts[0][0].text.lower() not in _REJECTED and "=" not in name)
        if name.lower() in {"add-content", "out-file", "set-content"}:
            return _write_file(name.lower(), words)
        text = name + "".join(
            (f" \\\n\0{part[0].line} " if part[0].line > before[0].line else " ") + word
            for before, part, word in zip(parts, parts[1:], words, strict=False)
        )
        if name in {"cd", "echo", "popd", "pushd", "sleep"} or LOCAL_CMDLET.fullmatch(name):
            _require(name == "echo" or not re.search("_(?:env|output)}|variable|env:", shape))
            return text
        _require(all(outline(part)[1:] not in self.lists and part[0].kind != "@(" for part in parts))
        if name.endswith(".ps1") or "$" in name or "/" in name or starts_process(name):
            self.slots += ["", ""]
            self.pending = [len(self.slots) - 1]
            self.scripts.update(self.pending if name.endswith(".ps1") and self.stops and not self.catch else ())
            self.raises |= self.programs_stop and self.stops
            return f"\1{len(self.slots) - 2} {text}"
        action = re.search(r"-(?:erroraction|ea)[ :](\S+)", shape)
        if REQUEST.fullmatch(name):  # its errors end the statement, whatever `-ErrorAction` is
            self.raises |= self.stops or self.catch is not None
            may_fail = self.can_fail if self.catch else self.stops and "-skiphttp" not in shape
            return f"{MAY_FAIL}=1 {text}" if may_fail else text
        self.raises |= action[1] == "stop" if action else self.stops
        return text


def _write_file(cmdlet: str, words: list[str]) -> str:
    """Return a cmdlet that writes its input or a value as a redirection."""
    remaining, named, operands = iter(words), dict[str, str](), list[str]()
    for word in remaining:
        if word.startswith("-"):
            named[word.lower()] = "" if word.lower() in {"-append", "-force", "-nonewline"} else next(remaining, "")
        else:
            operands.append(word)
    paths = [value for name, value in named.items() if name.endswith("path")]
    operands = [*paths, *operands, *(named[name] for name in ("-value", "-inputobject") if name in named)]
    _require(len(operands) in {1, 2} and "env:" not in operands[0].lower())
    operator = ">>" if cmdlet == "add-content" or "-append" in named else ">"
    return f"echo {operands[1]} {operator} {operands[0]}" if operands[1:] else f"{operator} {operands[0]}"

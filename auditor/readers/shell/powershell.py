"""Read PowerShell as far as its commands are like those of a shell. Control flow and .NET are not evaluated."""

from __future__ import annotations

from collections.abc import Callable

from auditor.readers.text.regex import compile_lazily

_EXPRESSION = compile_lazily(r"\$\{\{.*?\}\}")
_ENVIRONMENT = compile_lazily(r"(?i)\$env:(\w+)|\$\{env:(\w+)\}")
_CONTINUATION = compile_lazily(r"`[ \t]*\r?\n")
_OWN_SYNTAX = compile_lazily(r"[`$(){}\[\]<@;&|]|--%|''")
"""Characters whose meaning differs from that in a shell, or that combine commands."""
_PROGRAM = compile_lazily(r"[\w.][\w./\\-]*")
_CMDLET = compile_lazily(
    r"(?i)(?:Add|Clear|Compress|Connect|Convert\w*|Copy|Deploy|Disable|Enable|Expand|Export|ForEach|Format|Get|Import"
    r"|Install|Invoke|Join|Measure|Move|New|Out|Pop|Publish|Push|Register|Remove|Rename|Resolve|Restart|Select|Send|Set"
    r"|Sort|Split|Start|Stop|Switch|Sync|Test|Update|Wait|Where|Write)-\w+"
)
_FUNCTION = compile_lazily(r"[A-Z][a-z]+-[A-Z]\w*|.*\.ps1")
_DEFINITION = compile_lazily(r"(?m)^[ \t]*function +([\w-]+)")
_MESSAGE = compile_lazily(r"(?i)^(\s*)Write-(?:Host|Output|Information|Verbose|Warning|Debug)\b")
_LOCAL_CMDLET = compile_lazily(
    r"(?i)(?:Convert\w*|ForEach|Format|Get|Join|Measure|Out|Resolve|Select|Sort|Split|Test|Where|Write)-\w+"
    r"|\w+-(?:Archive|Content|Item|Location|Sleep)|cat|cd|dir|echo|ls|mkdir|popd|pushd|pwd|sleep"
)
"""Commands that only read, print or change files of the job."""
_REMOTE = compile_lazily(r"""(?i)(?:\w+-Item|Expand-Archive) .*(?:inetpub|-ToSession|[ "']\\\\\w)""")
"""A change of files on another machine, or in the folder of IIS."""
_CALL = compile_lazily(r"(?i)&.*|[a-z]:[\\/].*")
"""The call operator, or a program on a drive."""
_METHOD = compile_lazily(r"(?i)(?:\.|::)(?:Start|(?:Deploy|Execute|Invoke|Post|Publish|Put|Send|Upload)\w*)$")
"""A method of .NET that sends data or starts a program."""
_SUBEXPRESSION = compile_lazily(r"(?<!`)\$\(([^()]*)\)")
_KEYWORDS = compile_lazily(
    r"(?i)break|catch|continue|do|else|elseif|exit|finally|for|foreach|function|if|param|return|switch|throw|try|while"
)
_ALIASES = compile_lazily(r"(?i)curl|iex|irm|iwr|set|start|wget|\.")
"""Names of cmdlets, of which some are other programs in a shell."""
_LEXEME = compile_lazily(
    r"""(?s)@".*?\n"@|@'.*?\n'@|"(?:`.|[^"`])*"|'[^']*'|\$\{\{.*?\}\}|<#.*?#>|#[^\n]*|[\n;|{}()=]|&&|."""
)


def to_shell(script: str) -> str | None:
    """Return a list of plain commands as a shell script with the same lines, None if it uses more of PowerShell."""
    script = _CONTINUATION.sub("\ue000", script)
    lines = []
    for line in script.split("\n"):
        text = _MESSAGE.sub(r"\1echo", line)
        plain = _ENVIRONMENT.sub("x", _EXPRESSION.sub("x", text)).replace("\ue000", " ").strip()
        if plain and not plain.startswith("#"):
            name = plain.split()[0]
            is_program = _PROGRAM.fullmatch(name) and not any(
                pattern.fullmatch(name) for pattern in (_CMDLET, _KEYWORDS, _ALIASES)
            )
            if not is_program or _OWN_SYNTAX.search(plain) or plain.count('"') % 2 or plain.count("'") % 2:
                return None
            if name.lower().endswith(".exe"):
                text = text.replace(name, name[:-4], 1)
        text = replace_environment(text.replace("\\", "/"), lambda name: f"${{{name}}}")
        lines.append(text.replace("\ue000", "\\\n"))
    return "\n".join(lines)


def replace_environment(text: str, value_of: Callable[[str], str]) -> str:
    """Return a text with a value in place of each `$env:NAME`."""
    return _ENVIRONMENT.sub(lambda match: value_of(match[1] or match[2]), text)


def remove_literal_variables(command: str) -> str:
    """Return a command without each `$env:NAME` in single quotes, where it is not expanded."""
    return "".join(_ENVIRONMENT.sub("", each) if each.startswith("'") else each for each in _LEXEME.findall(command))


def list_functions(script: str) -> set[str]:
    """Return the names of the functions that a script defines, in lowercase."""
    return set(_DEFINITION.findall(script.lower()))


def starts_process(command: str) -> bool:
    """Return whether a command starts a program. Cmdlets and scripts run in the process of PowerShell."""
    name = command.removeprefix("& ").partition(" ")[0]
    is_internal = _CMDLET.fullmatch(name) or _FUNCTION.fullmatch(name) or (_ALIASES.fullmatch(name) and name != "curl")
    return _PROGRAM.fullmatch(name) is not None and not is_internal


def list_commands(script: str) -> list[tuple[int, str]]:
    """Return the commands that can have an effect outside of the job, each with its line, counted from 0."""
    commands, parts, line, first = list[tuple[int, str]](), list[str](), 0, 0
    for lexeme in (*_LEXEME.findall(_CONTINUATION.sub("\ue000", script)), "\n"):
        is_assignment = lexeme == "=" and "".join(parts).lstrip()[:1] in {"$", "["}
        if is_assignment or lexeme in {"\n", ";", "|", "{", "}", "(", ")", "&&"}:
            words = "".join(parts).replace("\ue000", " ").split()
            words = words[1:] if words and words[0].lower() == "return" else words
            if words and (_has_effect(words) or (lexeme == "(" and _METHOD.search(words[0]))):
                commands.append((first, " ".join(words)))
            parts = []
        elif not lexeme.startswith(("#", "<#")):
            first = first if parts else line
            parts.append(lexeme)
            for inner in _SUBEXPRESSION.findall(lexeme) if lexeme.startswith(('"', '@"')) else ():
                commands += [(line, command) for _, command in list_commands(inner)]
        line += lexeme.count("\n") + lexeme.count("\ue000")
    return commands


def _has_effect(words: list[str]) -> bool:
    """Return whether a statement starts a program, or a cmdlet that is not local."""
    name = words[0]
    if _CALL.fullmatch(name) or _REMOTE.match(" ".join(words)):
        return True
    is_command = _PROGRAM.fullmatch(name) is not None and not name.isdigit()
    return is_command and not (_KEYWORDS.fullmatch(name) or _LOCAL_CMDLET.fullmatch(name))

"""Classify the commands of PowerShell, and list those of a script that `powershell_translation` rejects."""

import re
from collections.abc import Callable

IN_PROCESS = "IN_POWERSHELL"
"""A variable that marks `pwsh FILE` as the translation of a direct call, which starts no process."""
MAY_FAIL = "MAY_FAIL_POWERSHELL"
"""A variable that marks a request whose exception may fail the script in a way that the evaluation does not follow."""
REQUEST = re.compile(r"(?i)Invoke-(?:RestMethod|WebRequest)|irm|iwr")
LOCAL_CMDLET = re.compile(
    r"(?i)Convert(?:From|To)-\w+|Format-(?:List|Table)|Out-(?:Host|Null|String)|(?:ForEach|Measure|Select|Sort|Tee|Where)-Object|(?:Join|Resolve|Split|Test)-Path"
    r"|Select-String"
    r"|Get-(?:ChildItem|Command|Content|Date|FileHash|Item|Location|Random|Value)|Set-StrictMode"
    r"|Write-(?:Debug|Host|Information|Verbose|Warning)"
)
"""Cmdlets that only compute or print a value."""
_FILE_CMDLET = re.compile(r"(?i)(?:Compress|Copy|Expand|Move|New|Remove|Rename)-(?:Archive|Item)")
_ENVIRONMENT = re.compile(r"(?i)\$env:(\w+)|\$\{env:(\w+)\}")
_CONTINUATION = re.compile(r"`[ \t]*\r?\n")
_PROGRAM = re.compile(r"[\w.][\w./\\-]*")
_CMDLET = re.compile(
    r"(?i)(?:Add|Clear|Compress|Connect|Convert\w*|Copy|Deploy|Disable|Enable|Expand|Export|ForEach|Format|Get|Import"
    r"|Install|Invoke|Join|Measure|Move|New|Out|Pop|Publish|Push|Register|Remove|Rename|Resolve|Restart|Select|Send|Set"
    r"|Sort|Split|Start|Stop|Switch|Sync|Test|Update|Wait|Where|Write)-\w+"
)
_FUNCTION = re.compile(r"[A-Z][a-z]+-[A-Z]\w*|.*\.ps1")
_DEFINITION = re.compile(r"(?m)^[ \t]*function +([\w-]+)")
_WITHOUT_EFFECT = re.compile(
    r"(?i)(?:Convert\w*|ForEach|Format|Get|Join|Measure|Out|Resolve|Select|Sort|Split|Test|Where|Write)-\w+"
    r"|\w+-(?:Archive|Content|Item|Location|Sleep)|cat|cd|dir|echo|ls|mkdir|popd|pushd|pwd|sleep"
)
"""Commands that only read, print or change files of the job."""
_REMOTE = re.compile(r"""(?i)(?:\w+-Item|Expand-Archive) .*(?:inetpub|-ToSession|[ "'](?:\\\\|//)\w)""")
"""A change of files on another machine, or in the folder of IIS."""
_CALL = re.compile(r"(?i)&.*|[a-z]:[\\/].*")
"""The call operator, or a program on a drive."""
_METHOD = re.compile(r"(?i)(?:\.|::)(?:Start|(?:Deploy|Execute|Invoke|Post|Publish|Put|Send|Upload)\w*)$")
"""A method of .NET that sends data or starts a program."""
_SUBEXPRESSION = re.compile(r"(?<!`)\$\(([^()]*)\)")
_KEYWORDS = re.compile(
    r"(?i)break|catch|continue|do|else|elseif|exit|finally|for|foreach|function|if|param|return|switch|throw|try|while"
)
_ALIASES = re.compile(r"(?i)curl|iex|irm|iwr|set|start|wget|\.")
"""Names of cmdlets, of which some are other programs in a shell."""
_LEXEME = re.compile(
    r"""(?s)@".*?\n"@|@'.*?\n'@|"(?:`.|[^"`])*"|'[^']*'|\$\{\{.*?\}\}|<#.*?#>|#[^\n]*|[\n;|{}()=]|&&|."""
)


def is_local(words: list[str], *, has_temporary_machine: bool) -> bool:
    """Return whether a cmdlet has no effect outside of the job. Another machine can serve the files that it copies."""
    if _FILE_CMDLET.fullmatch(words[0]) and not _REMOTE.match(" ".join(words)):
        return has_temporary_machine or words[0].lower().startswith(("compress", "new", "remove"))
    return LOCAL_CMDLET.fullmatch(words[0]) is not None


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
    return _PROGRAM.fullmatch(name) is not None and not (
        is_internal(name) or (_ALIASES.fullmatch(name) and name != "curl")
    )


def is_internal(name: str) -> bool:
    """Return whether a name is that of a cmdlet, function or script. Programs such as `update-ca` are in lowercase."""
    if "-" not in name:
        return name.endswith(".ps1")
    is_cmdlet = (
        LOCAL_CMDLET.fullmatch(name) or REQUEST.fullmatch(name) or (_CMDLET.fullmatch(name) and not name.islower())
    )
    return bool(is_cmdlet or _FUNCTION.fullmatch(name))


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
    return is_command and not (_KEYWORDS.fullmatch(name) or _WITHOUT_EFFECT.fullmatch(name))

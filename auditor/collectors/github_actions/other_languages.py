"""Record scripts that are not evaluated, such as those in PowerShell or Python."""

from __future__ import annotations

import re
from collections import Counter

from auditor.analysis.steps.clues import MAX_ARGUMENTS
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.inputs.downloads import record_powershell_downloads
from auditor.analysis.steps.leaked_secrets import is_confidential, record_arguments
from auditor.analysis.steps.uploading import record_powershell_uploads
from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.workflow import Script
from auditor.readers.shell import powershell
from auditor.readers.text.references import split_words
from auditor.readers.text.regex import compile_lazily
from auditor.words import clip

POWERSHELL = frozenset({"powershell", "pwsh"})
_HAS_VARIABLE = compile_lazily(r"\$| @\w")
_PUSHES_IMAGE = compile_lazily(
    r"(?i)(?:& )?(?:dotnet .*[:=](?:Publish|Default)Container|(?:docker|podman) (?:push|.* --push))(?!\S)"
)
_READS_JSON = compile_lazily(r"(?i)\$(\w+) *= *(\$env:\w+) *\| *ConvertFrom-Json")
_SECRET_MEMBER = compile_lazily(r"(?i)\$\(\$(\w+)\.\w{0,40}(?:password|secret|token)\)")
_REQUEST = compile_lazily(r"(?i)(?:Invoke-(?:RestMethod|WebRequest)|irm|iwr) ")
"""Cmdlets that are known to start no process."""


def record_other_language(script: Script, program: str, lookup: Lookup, context: JobContext) -> None:
    """Record a script that is not evaluated. Each command of PowerShell is an unknown command of its own."""
    record_powershell_downloads(script.text, script.at, context)
    record_powershell_uploads(script.text, script.at, context)
    if program not in POWERSHELL:
        first = next((line.strip() for line in script.text.splitlines() if line.strip()), "")
        context.add_unknown_command(first[:60], script.at, f"{program[:40]} script")
        return
    commands = powershell.list_commands(script.text) or [(0, program)]
    counts = Counter(script.locate(line) for line, _ in commands)
    _check_powershell_arguments(script, commands, lookup, context)
    for line, command in commands:
        at = script.locate(line)
        context.add_unknown_command(clip(command), at, "PowerShell command")
        if _PUSHES_IMAGE.match(command) and _may_have_registry(command, context):
            context.actions.possible_pushes.append(at)
        if counts[at] == 1:  # the arguments of one command do not show the target of another
            context.actions.clues.setdefault(at, Clues()).arguments += split_words(command)[:MAX_ARGUMENTS]


def _may_have_registry(command: str, context: JobContext) -> bool:
    """Return whether a command can reach a registry. Without one, .NET only stores the image on the runner."""
    is_named = "ContainerRegistry" in command or "ContainerRegistry" in context.variables
    return is_named or "dotnet " not in command or any(login.target == "registry" for login in context.actions.logins)


def _check_powershell_arguments(
    script: Script, commands: list[tuple[int, str]], lookup: Lookup, context: JobContext
) -> None:
    """Record the secrets in the arguments of programs. Of the variables of the script, only parsed JSON is followed."""
    variables = {name.upper(): " ".join(values) for name, values in context.variables.items()}

    sources = dict(_READS_JSON.findall(script.text))

    def expand(text: str) -> str:
        text = _SECRET_MEMBER.sub(lambda match: sources.get(match[1], match[0]), text)
        return powershell.replace_environment(lookup.fill(text), lambda name: variables.get(name.upper(), f"${name}"))

    commands = [(line, command) for line, command in commands if _HAS_VARIABLE.search(command)]
    functions = powershell.list_functions(script.text)
    for line, command in commands:
        if powershell.starts_process(command) and command.removeprefix("& ").split()[0].lower() not in functions:
            text = expand(powershell.remove_literal_variables(command))
            words = [word.strip("\"'") for word in split_words(text) if word not in {"`", "&"}]
            record_arguments(words, script.locate(line), context)
    named = [variables.get(word, "") for word in set(re.findall(r"\w+", script.text.upper()))]
    has_secrets = any(map(is_confidential, context.secrets_in(" ".join([expand(script.text), *named]))))
    is_reported = any(each.where != "webhook" for each in context.actions.disclosures)
    if has_secrets and not is_reported and not all(_REQUEST.match(command) for _, command in commands):
        reason = "a PowerShell script uses a secret, and its variables are not evaluated"
        context.mark_unknown(("disclosures",), reason, script.at, "Run the commands with `shell: bash`.")

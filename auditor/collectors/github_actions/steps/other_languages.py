"""Translate steps in PowerShell, and record the scripts that are not evaluated."""

import re
import shlex
from collections import Counter

from auditor.analysis.steps.commands.checks.checks import TESTERS
from auditor.analysis.steps.commands.checks.named_checks import find_named_checks
from auditor.analysis.steps.commands.checks.r_checks import find_r_checks
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.credentials.leaked_secrets import BUILTINS, record_arguments
from auditor.analysis.steps.credentials.loaded_secrets import note_token_use
from auditor.analysis.steps.effects.clues import MAX_ARGUMENTS
from auditor.analysis.steps.effects.uploading import record_powershell_uploads
from auditor.analysis.steps.inputs.downloads import record_powershell_downloads
from auditor.analysis.vocabulary.secrets import is_confidential
from auditor.collectors.github_actions.parsing.workflow import Script
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.place import At
from auditor.readers.shell import powershell, state
from auditor.readers.shell.powershell_translation import translate
from auditor.readers.text.references import split_words
from auditor.words import clip

POWERSHELL = frozenset({"powershell", "pwsh"})
_HAS_VARIABLE = re.compile(r"\$| @\w")
_PUSHES_IMAGE = re.compile(
    r"(?i)(?:& )?(?:dotnet .*[:=](?:Publish|Default)Container|(?:docker|podman) (?:push|.* --push))(?!\S)"
)
_CHECK_WORD = re.compile(r"#.*|((?<!la)(?<!at)test|lint|check(?=s?\())")
"""A word that indicates a check, or "" for a comment."""
_PLAIN_CALL = re.compile(r"([\w.]+?)(?:\.exe)?( [\w ./\\:;=,*-]*)?")
"""A single command of `cmd` without variables, quotes or operators."""
_COMPUTED = re.compile(r"(?:\$\(|\| )[A-Z]\w+-[A-Z]")


def translate_or_record(script: Script, shell: str, lookup: Lookup, context: JobContext) -> Script | None:
    """Return a step as a shell script. Without a translation, record its commands as unknown and return None."""
    record_powershell_downloads(script.text, script.at, context)
    program, source = shell.split(maxsplit=1)[0], state.Script(script.text, script.locate)
    if program in POWERSHELL and (translated := translate(source, context.variables, is_step=shell == program)):
        return Script(translated.text, script.at, translated.locate)
    if shell == "cmd" and (call := _PLAIN_CALL.fullmatch(script.text.strip())) and call[1] in TESTERS:
        return Script(shlex.join([call[1], *(call[2] or "").split()]), script.at, script.locate)
    if shell == "Rscript {0}" and find_r_checks(script.text):
        return Script(shlex.join([program, "-e", script.text]), script.at, script.locate)
    _record_unknown_script(script, program, lookup, context)
    return None


def complete_powershell(commands: list[state.Command], context: JobContext) -> None:
    """Record the uploads of a translation, and the secrets that reach unknown cmdlets or computed arguments."""
    doubted = list[At]()
    for command in commands:
        text = " ".join(command.words)
        is_internal = powershell.IN_PROCESS in command.prefix or powershell.is_internal(command.name)
        has_secrets = any(map(is_confidential, context.secrets_in(text)))
        if is_internal:
            record_powershell_uploads(text, command.at, context)
            is_read = command.is_expanded or powershell.is_local(command.words, has_temporary_machine=True)
            doubted += [command.at] if has_secrets and not (is_read or powershell.REQUEST.match(text)) else []
        elif has_secrets and command.name not in BUILTINS and _COMPUTED.search(text):
            doubted.append(command.at)
    if doubted:
        _doubt_arguments(doubted[0], context)


def _doubt_arguments(at: At, context: JobContext) -> None:
    reason = "a PowerShell script uses a secret in code that is not evaluated"
    context.mark_unknown(("disclosures",), reason, at, "Run the commands with `shell: bash`.")


def _record_unknown_script(script: Script, program: str, lookup: Lookup, context: JobContext) -> None:
    """Record a script that is not evaluated. Each command of PowerShell is an unknown command of its own."""
    record_powershell_uploads(script.text, script.at, context)
    note_token_use(script.text, script.at, context)
    if program not in POWERSHELL:
        first = next((line.strip() for line in script.text.splitlines() if line.strip()), "")
        context.add_unknown_command(f"{program[:40]} {first[:60]}", script.at, f"{program[:40]} script")
        kinds = find_named_checks(context.actions.current.get(STEP_NAME, ""))
        context.actions.unread_tasks += [kind.removesuffix("s") for kind in kinds]  # the code may ignore their failure
        context.actions.unread_tasks += filter(None, _CHECK_WORD.findall(script.text.lower()))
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
    """Record the secrets in the arguments of programs. The variables of the script are not followed."""
    variables = {name.upper(): " ".join(values) for name, values in context.variables.items()}

    def expand(text: str) -> str:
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
    if has_secrets and not all(powershell.REQUEST.fullmatch(command.split()[0]) for _, command in commands):
        _doubt_arguments(script.at, context)

"""Record the effects of the cmdlets in translated PowerShell."""

from collections.abc import Callable

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell import powershell
from auditor.readers.shell.state import Command

_CURL_OPTIONS = {"-body": "-d", "-form": "-F", "-headers": "-H", "-infile": "-T", "-method": "-X", "-outfile": "-o"}
_SWITCHES = ("-allow", "-disable", "-noproxy", "-passthru", "-skip", "-usebasic", "-usedefault", "-verbose")


def record_cmdlet(command: Command, context: JobContext, interpret: Callable[[Command, JobContext], None]) -> bool:
    """Record a request like one with `curl`. Return whether the effect of the cmdlet is known."""
    if not powershell.REQUEST.fullmatch(command.name):
        return powershell.is_local(command.words, has_temporary_machine=context.actions.has_temporary_machine)
    ignores_status = any(word.lower().startswith("-skiphttp") for word in command.words)
    words, remaining = ["curl", "-s" if ignores_status else "-f"], iter(command.words[1:])
    for word in remaining:
        if not word.startswith("-"):
            words.append(word)
        elif (option := word.lower()) in _CURL_OPTIONS:
            words += [
                _CURL_OPTIONS[option],
                next(remaining, "").upper() if option == "-method" else next(remaining, ""),
            ]
        elif option != "-uri" and not option.startswith(_SWITCHES):
            next(remaining, "")
    probes, first = context.actions.probes, len(context.actions.probes)
    interpret(replace(command, words=words), context)
    for index, probe in enumerate(probes[first:], first):  # the translation does not show all tests of a response
        is_doubted = not probe.fails and (command.output_use == "decisive" or powershell.MAY_FAIL in command.prefix)
        probes[index] = replace(probe, tool=command.name)
        if is_doubted:
            probes[index] = replace(probes[index], fails=True, why="", possible=True)
        if command.output_use:
            probes[index] = replace(probes[index], may_check_version=True)
    return True

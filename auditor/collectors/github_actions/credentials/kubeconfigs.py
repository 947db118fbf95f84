"""Determine whether a job has replaced the kubeconfig that an earlier step wrote."""

import re
from collections.abc import Iterable

from msgspec import Struct

from auditor.analysis.steps.context import JobContext
from auditor.analysis.vocabulary.secrets import platform_of_tool
from auditor.readers.shell.state import Command

_DEFAULT = re.compile(r"(?:~|\$HOME|\$\{HOME\})/\.kube/config")
_LOGS_IN = re.compile(r" (?:(?:aks|clusters|memberships) get-credentials|update-kubeconfig)\b")
_SELECTS = re.compile(r"(?i)context|kubectx|--kubeconfig|--user\b|KUBECONFIG=|\.kube\b")


class Kubeconfig(Struct):
    """The secrets in the default kubeconfig of a job."""

    _current: set[str] = set()
    _used: set[str] = set()
    """The secrets that were current at a cluster command."""
    _in_step: set[str] = set()
    """The same, for the current step."""
    _is_unclear: bool = False
    """Whether the job may copy the file, or select another file or context."""

    def run_script(self, commands: Iterable[Command], context: JobContext, *, is_optional: bool) -> None:
        """Follow the commands that write, replace or use the file."""
        for command in commands:
            is_certain = not (is_optional or command.conditional)
            if path := next(filter(_DEFAULT.fullmatch, command.writes), ""):
                names = context.secrets_in(" ".join([*command.words, command.stdin]))
                is_replaced = names and is_certain and self._is_overwritten(path, context)
                self._current = {*names, *(() if is_replaced else self._current)}
            if not (self._current or self._used) or command.name in {"chmod", "mkdir"}:
                continue
            has_variable = command.variable("KUBECONFIG") or command.variable("HELM_KUBECONTEXT")
            if has_variable or any(map(_SELECTS.search, command.words)):
                self._is_unclear = True
            elif platform_of_tool(command.name) == "kubernetes":
                self._used |= self._current
                self._in_step |= self._current
            elif is_certain and command.fails and _LOGS_IN.search(" ".join(command.words)):
                self._current = self._current if {"--dry-run", "--file", "-f"} & {*command.words} else set()

    def _is_overwritten(self, path: str, context: JobContext) -> bool:
        """Return whether the file contains none of its earlier secrets after the script."""
        return self._current.isdisjoint(context.secrets_in(context.actions.files.get(path, "")))

    def run_action(self, inputs: Iterable[str], *, logs_in: bool) -> None:
        """Follow an action. `logs_in`: it always logs in to a cluster with its own credentials."""
        if logs_in:
            self._current = set()
        elif self._current or self._used:
            self._is_unclear |= any(map(_SELECTS.search, inputs))

    def finish_step(self, *, has_unknown_command: bool) -> set[str]:
        """Return the secrets that only the cluster commands of earlier steps have used."""
        self._is_unclear |= has_unknown_command and not self._used <= self._current  # it may switch back
        in_step, self._in_step = self._in_step, set()
        return set() if self._is_unclear else self._used - self._current - in_step

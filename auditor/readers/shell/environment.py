"""Determine the environment variables that a task runner receives."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from auditor.readers.shell.state import Options, State


class Environment(Struct, frozen=True):
    """The variables of one command."""

    state: State
    prefix: Mapping[str, str]
    """The variables that are set for this command only."""

    def find(self, name: str) -> Options | None:
        """Return the possible values of a variable, None if there are no known ones."""
        state = self.state
        state.note_variable(name)
        if name in self.prefix:
            return (self.prefix[name],)
        if name in state.constants.defaults and not self._may_be_set(name):
            return (state.constants.defaults[name],)
        return state.variables.get(name)

    def _may_be_set(self, name: str) -> bool:
        """Return whether the pipeline or the script can have changed a variable. Wrappers such as `env` can change all."""
        state = self.state
        if state.has_unknown_variables or state.unread_code or state.started_programs:
            return True
        return any(name in each for each in (self.prefix, state.variables, state.exported, state.constants.environment))

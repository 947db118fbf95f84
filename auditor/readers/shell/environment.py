"""Determine the environment variables that a task runner receives."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from auditor.readers.shell.state import Options, State
from auditor.readers.text.regex import compile_lazily

_PROVIDED = compile_lazily(
    r"(?i)(?:ACTIONS|ANDROID|ARM|AWS|AZURE|BUNDLE|CARGO|CLOUDSDK|CONDA|DOTNET|GCLOUD|GCP|GH|GITHUB|GOOGLE|HOMEBREW|JAVA"
    r"|LC|NPM|NVM|PIPX|POETRY|RUNNER|SSH|TF_CLI|UV|XDG)_.*|(?:GO|IMAGE[OV]|KUBE|MAKE|PYTHON).*"
    r"|.*(?:CONFIG|DIR|HOME|PATH|ROOT|TOKEN)|DOCKER_(?:HOST|METADATA.*)|DEBIAN_FRONTEND|VIRTUAL_ENV"
    r"|AR|AS|CC|CI|CPP|CXX|LANG|LD|LOGNAME|MFLAGS|OS|PWD|RM|SHELL|SHLVL|TERM|USER"
)
"""Variables that the machine, well-known actions or `make` itself can set."""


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

    def is_unset(self, name: str) -> bool:
        """Return whether it is certain that a variable is not set."""
        self.state.note_variable(name)
        return self.state.constants.is_complete and not (self._may_be_set(name) or _PROVIDED.fullmatch(name))

    def _may_be_set(self, name: str) -> bool:
        """Return whether the pipeline or the script can have changed a variable. Wrappers such as `env` can change all."""
        state = self.state
        if state.has_unknown_variables or state.unread_code or state.started_programs:
            return True
        return any(name in each for each in (self.prefix, state.variables, state.exported, state.constants.environment))

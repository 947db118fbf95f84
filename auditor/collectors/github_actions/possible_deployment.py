"""Determine whether unknown commands and actions of a job may deploy to production."""

from __future__ import annotations

import re

from msgspec import Struct

from auditor.analysis.production.names import names_other_environment
from auditor.analysis.steps.context import REGISTRY, REPORTING, JobContext
from auditor.analysis.steps.leaked_secrets import is_public_name
from auditor.analysis.steps.unknown_effects import HINT, may_deploy
from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.secrets import AUTOMATIC, secret_names
from auditor.collectors.github_actions.workflow import Step
from auditor.model.facts.actions import UnknownCommand

_DEPLOYING_JOB = re.compile(r"deploy|prod|rollout|promote", re.IGNORECASE)


class PossibleDeployment(Struct):
    """The first unknown command of a job that has credentials and may deploy."""

    context: JobContext
    job: str
    """ID and name of the job."""
    remark: UnknownCommand | None = None
    credential: str = ""
    is_declared: bool = False
    """Whether the credential is a production secret in the configuration."""
    hints: dict[UnknownCommand, str] = {}
    """What to do about an unknown command, if this is more specific than HINT."""

    def add(self, step: Step, lookup: Lookup, effects: list[UnknownCommand]) -> None:
        """Add the unknown commands of a step. Only credentials that this step has access to count."""
        environment = self.context.environment
        if not effects or self.is_declared or (environment and names_other_environment(environment)):
            return
        secrets = available_secrets(step, lookup)
        declared = sorted(secrets & self.context.production_secrets)
        suspicious = next(filter(may_deploy, effects), None)
        if declared:
            self.remark, self.credential, self.is_declared = suspicious or effects[0], declared[0], True
        elif self.remark is None and (suspicious is not None or _DEPLOYING_JOB.search(self.job)):
            credentials = [
                name
                for name in sorted(secrets)
                if not (is_public_name(name) or REGISTRY.search(name) or REPORTING.search(name))
            ]
            logins = [
                login.secret or "an OIDC token" for login in self.context.actions.logins if login.target != "registry"
            ]
            if credentials or logins:
                self.remark, self.credential = suspicious or effects[0], (credentials or logins)[0]

    def mark(self) -> None:
        """Mark the deployments of the job as unknown, unless other commands already show what it changes."""
        changes = any(touch.verb != "observe" for touch in self.context.actions.touches)
        if self.remark is not None and (self.is_declared or not changes):
            reason = f"{self.remark.message}, and the job receives {self.credential}"
            self.context.mark_unknown(("touches",), reason, self.remark.at, self.hints.get(self.remark, HINT))


def available_secrets(step: Step, lookup: Lookup) -> set[str]:
    """Return the secrets that a step receives: through `env`, its inputs and its script."""
    texts = [text.text for layer in lookup.env for text in layer.values()]
    texts += [text.text for text in step.inputs.values()] + ([step.run.text] if step.run is not None else [])
    names = {lookup.secret_name(name) for text in texts for name in secret_names(text)}
    return {name for name in names if name.upper() != AUTOMATIC}

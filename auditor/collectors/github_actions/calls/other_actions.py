"""Decide whether to read an action of another repository, and read it."""

import re

from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.jobs.job_signs import available_secrets
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import Action, Step, split_reference
from auditor.collectors.github_actions.values.lookup import Lookup

_SCAN = re.compile(
    r"scan|trivy|grype|snyk|gitleaks|trufflehog|seekret|(?:git|detect)-secrets|semgrep|sonar", re.IGNORECASE
)
# Words in the names of actions whose steps can matter, although they receive no credentials.
_RELEVANT_ACTION = re.compile(r"build|docker|image|sign|attest|sbom|test|lint|check|migrat|gitops|login|auth")


def read_composite_action(
    reference: str, step: Step, action: ActionStep, lookup: Lookup, others: OtherRepositories
) -> Action | None:
    """Return the composite action at `OWNER/NAME[/PATH]@REF`. Return None if it is another type of action, or not worth
    a request to GitHub. Raises Unreadable."""
    parts = split_reference(reference)
    if parts is None or not (others.is_checked_out(parts[0]) or _is_worth_request(step, action, lookup)):
        return None
    definition = others.action(*parts)
    return definition if definition.using == "composite" else None


def suggests_scan(name: str) -> bool:
    """Return whether the name of an action or container indicates a scanner."""
    return _SCAN.search(name) is not None


def _is_worth_request(step: Step, action: ActionStep, lookup: Lookup) -> bool:
    """Return whether an action is unknown and can change a result. The number of requests to GitHub is limited."""
    return not known_actions.is_known(action.name) and bool(
        available_secrets(step, lookup)
        or action.context.actions.logins
        or action.context.environment
        or any(checkout.repository for checkout in action.context.actions.checkouts.values())
        or permissions_of(lookup.node).allows_write("id-token")
        or suggests_deployment(action.name)
        or suggests_scan(action.name)
        or _RELEVANT_ACTION.search(action.name)
    )

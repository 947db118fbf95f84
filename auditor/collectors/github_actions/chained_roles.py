"""Find the AWS roles that a job assumes with an earlier role or an access key instead of its OIDC token."""

from __future__ import annotations

from collections.abc import Iterable

from auditor.analysis.production.names import names_other_environment
from auditor.analysis.steps.context import Login
from auditor.model.facts.actions import Credential
from auditor.model.facts.federation import CloudLogin


def list_chained_roles(logins: Iterable[Login]) -> list[CloudLogin]:
    """Return all chained roles of a job, each once."""
    return list(dict.fromkeys(login.chained for login in logins if login.chained is not None))


def list_current_chain(logins: Iterable[Login]) -> list[Credential]:
    """Return the chained roles that lead to the last role at AWS, except those that are named after another stage."""
    chain: list[CloudLogin] = []
    for login in logins:
        if login.target == "cloud" and login.platform == "aws":
            if (login.secret or login.cloud is not None) and not login.is_optional:
                chain = []
            chain += [login.chained] if login.chained is not None else []
    return [
        Credential(kind="role", name=each.role, at=each.at) for each in chain if not names_other_environment(each.role)
    ]

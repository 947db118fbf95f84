"""Find the cloud roles that a job assumes with an earlier role or a key instead of its OIDC token."""

from collections.abc import Iterable, Iterator
from typing import Literal

from auditor.analysis.steps import options
from auditor.analysis.steps.context import Login, remove_marks
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.facts.actions import Credential
from auditor.model.facts.federation import CloudLogin
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.redact import remove_secrets

_ROLE, _ACCOUNT = "--role-arn", "--impersonate-service-account"
_OPTIONS = frozenset({_ROLE, _ACCOUNT})
_PROPERTY = "auth/impersonate_service_account"
_VARIABLES = {
    **dict.fromkeys(("gcloud", "gsutil"), "CLOUDSDK_AUTH_IMPERSONATE_SERVICE_ACCOUNT"),
    **dict.fromkeys(("pulumi", "terraform", "terragrunt", "tofu"), "GOOGLE_IMPERSONATE_SERVICE_ACCOUNT"),
}
"""Tool -> the variable with the service account that it impersonates."""


def list_script_logins(commands: Iterable[Command]) -> Iterator[Login]:
    """Yield the roles that commands assume at AWS, and the service accounts that they impersonate at Google Cloud."""
    for command in (each for each in commands if each.name == "aws" or each.name in _VARIABLES):
        arguments = options.parse(command.words[1:], _OPTIONS)
        words = arguments.positional
        cloud: Literal["aws", "gcp"] = "aws" if command.name == "aws" else "gcp"
        if cloud == "aws":
            roles, is_kept = arguments.last(_ROLE) if "sts" in words else "", True
        elif "set" in words and _PROPERTY in words[:-1]:
            roles, is_kept = words[words.index(_PROPERTY) + 1], True
        else:
            roles = arguments.last(_ACCOUNT) or command.variable(_VARIABLES[command.name])
            is_kept = "auth" in words or "get-credentials" in words
        for role in filter(None, [roles] if cloud == "aws" or "(" in roles else roles.split(",")):
            chained = CloudLogin(cloud=cloud, role=remove_secrets(remove_marks(role))[:300], at=command.at)
            yield Login("cloud", "identity", "", command.at, platform=cloud, is_for_step=not is_kept, chained=chained)


def list_chained_roles(logins: Iterable[Login]) -> list[CloudLogin]:
    """Return all chained roles of a job, each once."""
    return list(dict.fromkeys(login.chained for login in logins if login.chained is not None))


def list_current_chain(logins: Iterable[Login], at: At) -> list[Credential]:
    """Return the chained roles that lead to the roles of a command, except those that are named after another stage."""
    chain: list[CloudLogin] = []
    for login in (login for login in logins if login.target == "cloud"):
        if (login.secret or login.cloud is not None) and not login.is_optional:
            chain = [each for each in chain if each.cloud != login.platform]
        if login.chained is not None and (login.at == at or not login.is_for_step):
            chain.append(login.chained)
    return [
        Credential(kind="role", name=each.role, at=each.at) for each in chain if not names_other_environment(each.role)
    ]

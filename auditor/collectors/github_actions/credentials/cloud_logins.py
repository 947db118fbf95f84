"""List the cloud roles that a GitHub Actions job assumes with its OIDC token.

A step with `aws-actions/configure-aws-credentials` and `role-to-assume`, for example, gives one `CloudLogin`. This
module removes the duplicates among the logins that the steps have recorded, and adds the workflow file and the side
branch to each. A *side branch* is a further branch whose pushes start the job with the same role.

A job can also pass a role to an action, workflow or tool, which then requests the token itself.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from typing import Literal

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.parsing.workflow import Job
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.federation import CloudLogin
from auditor.model.place import At
from auditor.readers.text.located import Text
from auditor.readers.text.redact import remove_secrets

_AWS_INPUT = re.compile(r"role_to_assume|(?:assume|aws|ecr|iam|oidc)_role(?:_arn)?$")
_AWS_ROLE = re.compile(r"arn:aws[\w-]*:iam::[^:]+:role/")
_AZURE_INPUT = re.compile(r"(?:arm|az|azure)_client_id")
_FOR_WORKLOAD = re.compile(r"exec|task|service|instance|lambda|function|runtime|cfn|cloudformation")
"""Inputs for the role of the deployed application."""


def list_cloud_logins(actions: Actions, lookup: Lookup, side_branches: dict[At, str]) -> list[CloudLogin]:
    """Return each login with an OIDC token once. `side_branches`: location of an input -> pattern of side branches."""
    job = lookup.node.job
    logins = dict.fromkeys(login.cloud for login in actions.logins if login.cloud is not None)
    if lookup.node.problem:  # the called workflow was not read, and can assume each role that it receives
        logins |= dict.fromkeys(list_passed_roles({**job.inputs, **job.secrets}, lookup))
    path = lookup.node.workflow.path
    workflow = f".github/workflows/{path.rpartition('/')[2]}"
    described = []
    for login in logins:
        side_branch = UNSET if _is_alternative(login, logins, job) else side_branches.get(login.at, UNSET)
        described.append(replace(login, workflow=workflow, side_branch=side_branch))
    return described


def _is_alternative(login: CloudLogin, logins: Collection[CloudLogin], job: Job) -> bool:
    """Return whether the step of a login has a condition, and the job also has a login with another role."""
    conditional_steps = (step for step in job.steps if step.condition)
    is_conditional = any(text.at == login.at for step in conditional_steps for text in step.inputs.values())
    return is_conditional and any(other.role != login.role for other in logins)


def list_passed_roles(inputs: Mapping[str, Text], lookup: Lookup) -> Iterator[CloudLogin]:
    """Yield the roles in the inputs of an action or workflow that was not read."""
    if not inputs or not permissions_of(lookup.node).allows_write("id-token"):
        return
    texts = {key.lower().replace("-", "_"): text for key, text in inputs.items()}
    has_provider = any(key.endswith("identity_provider") for key in texts)
    for key, text in texts.items():
        role = remove_secrets(" ".join(lookup.fill(text.text).split()))[:300]
        if role and (cloud := _find_cloud(key, role, has_provider=has_provider)):
            yield CloudLogin(cloud=cloud, role=role, at=text.at)


def _find_cloud(key: str, role: str, *, has_provider: bool) -> Literal["aws", "azure", "gcp"] | None:
    if (_AWS_INPUT.search(key) or _AWS_ROLE.match(role)) and not _FOR_WORKLOAD.search(key):
        return "aws"
    if has_provider and key.removesuffix("_email").endswith("service_account"):
        return "gcp"
    return "azure" if _AZURE_INPUT.fullmatch(key) else None


def list_provider_roles(lookup: Lookup) -> Iterator[CloudLogin]:
    """Yield the role that the Azure provider of Terraform or Pulumi reads from the variables of a step."""
    env = {key: text for layer in reversed(lookup.env) for key, text in layer.items()}
    if "ARM_CLIENT_ID" in env and "ARM_USE_OIDC" in env and lookup.fill(env["ARM_USE_OIDC"].text).lower() == "true":
        yield from list_passed_roles({"ARM_CLIENT_ID": env["ARM_CLIENT_ID"]}, lookup)

"""List the cloud roles that a GitHub Actions job assumes with its OIDC token.

A step with `aws-actions/configure-aws-credentials` and `role-to-assume`, for example, gives one `CloudLogin`. This
module removes the duplicates among the logins that the steps have recorded, and adds the workflow file and the side
branch to each. A *side branch* is a further branch whose pushes start the job with the same role.
"""

from collections.abc import Collection

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.credentials.passed_roles import list_passed_roles
from auditor.collectors.github_actions.parsing.workflow import Job
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.federation import CloudLogin
from auditor.model.place import At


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

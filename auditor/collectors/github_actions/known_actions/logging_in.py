"""Actions that log in to registries, clouds and clusters, and actions that create temporary clusters."""

import re
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.steps.context import Login
from auditor.analysis.tools import templates
from auditor.analysis.tools.hooks.kubectl import kube_contexts
from auditor.analysis.vocabulary.secrets import is_public_name
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.federation import CloudLogin
from auditor.readers.text.redact import remove_secrets

_JOB_TOKEN = re.compile(r"github\.token|GITHUB_TOKEN|GH_TOKEN", re.IGNORECASE)
_SECRET = re.compile(r"(?<![\w.-])secrets(?:\.|\[['\"])([A-Za-z_]\w*)", re.IGNORECASE)
_CLOUDS = {"aws-actions": "aws", "azure": "azure", "google-github-actions": "gcp"}
"""Owner of a login action -> its cloud."""

Target = Literal["registry", "cloud", "cluster"]


def _record_login(step: ActionStep, target: Target, cloud: CloudLogin | None = None, role: str = "") -> None:
    """Record a login with the key in the `credentials` of the row. Without a stored secret, the credentials are from an
    OIDC token or from an earlier login. `cloud`: the role that the step requests, if it uses an OIDC token. `role`: the
    role that is in effect afterward."""
    inputs = templates.list_names(step.rule.credentials)
    written = " ".join(step.value(name) for name in inputs)
    secrets = [name for name in step.secrets_in(*inputs) or _SECRET.findall(written) if not is_public_name(name)]
    stored = [name for name in secrets if _JOB_TOKEN.fullmatch(name) is None]
    earlier = next((login for login in reversed(step.context.actions.logins) if login.target == "cloud"), None)
    method: Literal["identity", "secret", "job"] = "identity"
    secret = ""
    if stored:
        method, secret = "secret", stored[0]
    elif _JOB_TOKEN.search(written):
        method = "job"
    elif earlier is not None and target != "cloud":
        method, secret = earlier.method, earlier.secret
    elif target == "cloud" and written.strip() and not _follows_login(step, earlier):
        method = "secret"  # the key is from an earlier step, such as one that reads a secret manager
    at = next((step.input_location(name) for name in inputs if step.value(name)), step.at)
    platform = "kubernetes" if target == "cluster" else _CLOUDS.get(step.name.partition("/")[0], "")
    if earlier is not None and target != "cloud" and not stored:
        platform, at = earlier.platform, earlier.at
    chained = _read_chained_role(step, earlier) if role and (cloud is None or written.strip()) else None
    role, cloud = role or (cloud.role if cloud else ""), None if written.strip() else cloud
    is_optional = bool(step.value("aws-profile")) or step.is_enabled("output-credentials")
    login = Login(target, method, secret, at, cloud, platform, role=role, is_optional=is_optional, chained=chained)
    step.context.actions.logins.append(login)


def _follows_login(step: ActionStep, earlier: Login | None) -> bool:
    """Return whether an OIDC login at the same cloud has left temporary keys for this step."""
    cloud = _CLOUDS.get(step.name.partition("/")[0])
    return earlier is not None and earlier.method == "identity" and earlier.platform == cloud


def _read_role(
    step: ActionStep, cloud: Literal["gcp", "aws", "azure"], role: str, provider: str = ""
) -> CloudLogin | None:
    """Return the role and the provider in these inputs, or None if the step has neither."""
    values = [remove_secrets(" ".join(step.value(name).split()))[:300] for name in (role, provider)]
    at = step.input_location(role if values[0] else provider)
    return CloudLogin(cloud=cloud, role=values[0], provider=values[1], at=at) if any(values) else None


def _read_chained_role(step: ActionStep, earlier: Login | None) -> CloudLogin | None:
    """Return the AWS role that a step assumes without an OIDC token. A name without an account is in the account of the
    earlier role. Return None if that account is unknown."""
    found = _read_role(step, "aws", "role-to-assume")
    if found is None or found.role.startswith(("arn:", "$")):
        return found
    prefix, separator, _ = (earlier.role if earlier is not None else "").partition(":role/")
    return replace(found, role=f"{prefix}:role/{found.role}") if separator else None


def log_in_to_registry(step: ActionStep) -> None:
    _record_login(step, "registry")


def log_in_to_aws(step: ActionStep) -> None:
    """Record a login at AWS. A role is assumed with an OIDC token, unless an access key is set, or the credentials of an
    earlier role or of the runner are used."""
    is_other = any(map(step.is_enabled, ("role-chaining", "force-skip-oidc"))) or step.value("web-identity-token-file")
    role = None if is_other else _read_role(step, "aws", "role-to-assume")
    _record_login(step, "cloud", role, step.value("role-to-assume"))


def log_in_to_google(step: ActionStep) -> None:
    _record_login(step, "cloud", _read_role(step, "gcp", "service_account", "workload_identity_provider"))


def log_in_to_azure(step: ActionStep) -> None:
    is_managed = step.value("auth-type").upper() == "IDENTITY"  # the identity of a self-hosted runner
    _record_login(step, "cloud", None if is_managed else _read_role(step, "azure", "client-id"))


def log_in_with_key(step: ActionStep) -> bool:
    """Record the login of a client that receives a key. Return False if the client also runs a command."""
    if templates.fill(step.rule.credentials, step.read):
        _record_login(step, "cloud")
    return not step.value("args")


def log_in_to_pulumi(step: ActionStep) -> None:
    """Record the exchange of the OIDC token for a token of Pulumi Cloud, unless Pulumi has already made a change."""
    actions = step.context.actions
    if not any(touch.tool == "pulumi" and touch.verb != "observe" for touch in actions.touches):
        actions.identity_tools.add("pulumi")


def select_cluster(step: ActionStep) -> None:
    """Record a login at the `cluster` and `namespace` of the row, which later commands use. The name of a cluster can be
    a path: `projects/P/locations/L/clusters/NAME`."""
    _record_login(step, "cluster")
    cluster, namespace = (templates.fill(each, step.read) for each in (step.rule.cluster, step.rule.namespace))
    kube_contexts.set_context([cluster.rpartition("/clusters/")[2]], [namespace], step.context)


def create_cluster(step: ActionStep) -> None:
    """Record a cluster that exists only during the job."""
    step.context.actions.has_own_cluster = True

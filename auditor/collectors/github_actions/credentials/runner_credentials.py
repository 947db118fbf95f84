"""Describe the access that a GitHub Actions job has apart from the secrets of its steps.

`describe_runner` takes a job, and returns whether it can request OIDC tokens and whether GitHub hosts its machine.

A job that calls a reusable workflow which could not be read (`node.problem`) has no known steps. Only names then show
the purpose of the secrets that it passes. In this job, `KUBECONFIG` is a deployment key. `SERVICE_TOKEN` is only a
*possible key*, because the workflow may log in with OIDC instead:

    uses: my-org/ci/.github/workflows/deploy.yml@v1
    permissions: {id-token: write}
    secrets: {config: "${{ secrets.KUBECONFIG }}", token: "${{ secrets.SERVICE_TOKEN }}"}
"""

import re
from collections.abc import Iterable

from msgspec import Struct

from auditor.analysis.vocabulary import secrets as secret_names
from auditor.analysis.vocabulary.secrets import is_confidential, is_for_git_host, is_harmless
from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.jobs.runners import is_hosted
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.text.located import Text

GITOPS_NAME = re.compile(r"(?i)gitops|(?<![a-z])(?:argo|flux)|^(?!.*(?:arch|docker|lint|validat)).*manifest")
"""Workflows and actions that commit to another repository, which accepts no OIDC token. Images also have manifests."""
_PLATFORM = re.compile(r"(?i)CAPROVER|CLUSTER|DIGITALOCEAN|DOKKU|FIREBASE|HELM|PULUMI|RAILWAY|SERVER|TERRAFORM|VPS")
"""Targets of deployments for which `secrets.yaml` has no words."""


class Runner(Struct, frozen=True):
    """What a job can authenticate with, apart from the secrets of its steps."""

    has_identity: bool
    """Whether it can request OIDC tokens."""
    is_hosted: bool
    """Whether its machine is created for the job, and therefore has no access of its own."""
    possible_keys: frozenset[str] = frozenset()
    """The secrets that an unread workflow may not need for its login, because it can request OIDC tokens."""
    gitops_keys: tuple[str, ...] = ()
    """The secrets with which an unread workflow commits manifests."""


def describe_runner(lookup: Lookup, *, has_identity: bool) -> Runner:
    """Return what a job can authenticate with. `has_identity`: the job has the permission `id-token: write`."""
    labels = [lookup.fill(label.text) for label in lookup.node.job.runs_on]
    is_on_hosted_machine = all(map(is_hosted, labels))
    if not lookup.node.problem:
        return Runner(has_identity, is_on_hosted_machine)
    possible_keys = _list_possible_keys(lookup) if has_identity else frozenset()
    gitops_keys = _list_gitops_keys(lookup)
    return Runner(has_identity, is_on_hosted_machine, possible_keys.difference(gitops_keys), gitops_keys)


def names_deployment_key(name: str) -> bool:
    """Return whether a name shows production or a platform. SSH does not count, because it also downloads code."""
    name = re.sub(r"(?i)ssh", "", name)
    platform = secret_names.platform_of_variable(name) or secret_names.platform_of_name(name)
    is_login = secret_names.names_database_login(name) or secret_names.names_secret_manager(name)
    return bool(platform) or is_login or names_production(name) or _PLATFORM.search(name) is not None


def _list_possible_keys(lookup: Lookup) -> frozenset[str]:
    """Return the secrets of a call for which neither their name nor that of the parameter shows a deployment key."""
    job = lookup.node.job
    parameters = (*job.secrets.items(), *job.inputs.items())
    secrets = _list_passed_secrets(parameters, lookup)
    names_server = any("HOST" in parameter.upper() for parameter, _ in parameters)
    deployment_keys = set()
    for name, parameter in secrets:
        logs_in_to_server = names_server and "SSH" in f"{name} {parameter}".upper()
        if logs_in_to_server or names_deployment_key(name) or names_deployment_key(parameter):
            deployment_keys.add(name)
    return frozenset(name for name, _ in secrets) - deployment_keys


def _list_gitops_keys(lookup: Lookup) -> tuple[str, ...]:
    """Return the secrets for GitHub that a job passes to a workflow which is named after GitOps."""
    job = lookup.node.job
    if job.uses is None or not GITOPS_NAME.search(job.uses.text.partition("@")[0].rpartition("/")[2]):
        return ()
    names = set()
    for name, parameter in _list_passed_secrets(job.secrets.items(), lookup):
        if is_for_git_host(name) or is_for_git_host(parameter.replace("-", "_")):
            names.add(name)
    names.discard("GITHUB_TOKEN")
    return tuple(sorted(name for name in names if is_confidential(name) and not is_harmless(name)))


def _list_passed_secrets(parameters: Iterable[tuple[str, Text]], lookup: Lookup) -> list[tuple[str, str]]:
    """Return each secret in the values of some parameters, with the name of its parameter."""
    return [(name, parameter) for parameter, value in parameters for name in find_secrets(value.text, lookup)]

"""Find the changes that repeat the command of a listed job for the same target, with any credential."""

from collections.abc import Hashable

from auditor.analysis.production.changes import Change, has_access
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.other_stages import has_early_branches, has_only_channels
from auditor.analysis.steps.context import Invocation, JobContext
from auditor.analysis.tools.loading import is_key_id
from auditor.analysis.vocabulary.secrets import names_key


def is_for_other_stage(change: Change) -> bool:
    """Return whether the nearest stage word of a change, or the branches that start its job, name another stage."""
    return change.stage == "other" or has_early_branches(change.job) or has_only_channels(change.job)


def repeats_listed_command(change: Change, repository: Repository) -> bool:
    """Return whether a change has the command of a listed job, and nothing around it can select another target."""
    own = _identify_commands(change)
    if not own or is_for_other_stage(change) or not has_access(change.touch, change.job):
        return False
    return any(
        _has_same_values(change, listed) and not own.isdisjoint(_identify_commands(listed))
        for listed in repository.declared
        if listed.touch.tool == change.touch.tool and listed.stage != "other"
    )


def _has_same_values(change: Change, listed: Change) -> bool:
    """Return whether the same text has the same value in two jobs. Each environment has its own variables and secrets,
    and an environment that only the unlisted job has names another target."""
    context = change.job.context
    if change.job.has_unknown_environment or context.environment:
        return False
    texts = (text for each in change.clues.invocations for text in _list_texts(each, context))
    is_stored = any("vars." in text or "inputs." in text or context.secrets_in(text) for text in texts)
    return not (is_stored and (listed.job.context.environment or listed.job.has_unknown_environment))


def _identify_commands(change: Change) -> set[Hashable]:
    """Return the effect of a change with each way in which its command runs, without the names of keys."""
    touch, context, actions = change.touch, change.job.context, change.job.actions
    environment = "" if touch.environment == context.environment else touch.environment
    effect = (touch.verb, touch.tool, environment, touch.namespace, touch.cluster, touch.name)
    accounts = frozenset(_name_account(login.cloud.role) for login in actions.logins if login.cloud is not None)
    repositories = frozenset(each.repository for each in actions.checkouts.values() if each.repository)
    settings = frozenset(name for name in context.secrets if context.exports_secrets and not _is_key(name, context))
    shared = (effect, accounts, repositories, settings)
    return {(shared, each.folder, *_list_texts(each, context)) for each in change.clues.invocations}


def _list_texts(invocation: Invocation, context: JobContext) -> list[str]:
    """Return the words, variables, files and preparations of a command, without the secrets that only grant access."""
    settings = ((name, values) for name, values in invocation.variables.items() if not _is_key(name, context))
    variables = (f"{name}={' '.join(values)}" for name, values in settings)
    files = (f"{name}: {text}" for name, text in invocation.files.items())
    texts = (*invocation.words, *sorted(variables), *sorted(files), *invocation.preparations)
    return [_remove_keys(text, context) for text in texts]


def _remove_keys(text: str, context: JobContext) -> str:
    for reference in context.references(text):
        if reference.name in context.secrets and _is_key(reference.name, context):
            text = text.replace(reference.text, "")
    return text


def _is_key(name: str, context: JobContext) -> bool:
    """Return whether a secret or variable only grants access, or identifies such a key. A kubeconfig also selects the cluster."""
    return (names_key(name) or is_key_id(name) or name in context.key_variables) and "KUBE" not in name.upper()


def _name_account(role: str) -> str:
    """Return the account in the ARN of a role or in the address of a service account, or else the whole role."""
    return role.partition(":role/")[0].rpartition("@")[2]

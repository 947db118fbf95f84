"""List the secrets that a job receives, and determine how it uses them."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.credentials.identifier_uses import OTHER_VALUE, VALUE, is_only_identifier
from auditor.analysis.steps.credentials.leaked_secrets import list_login_names, may_be_identifier
from auditor.analysis.vocabulary.secrets import (
    HOSTS,
    has_setting_noun,
    is_browser_variable,
    is_chat_webhook,
    may_be_browser_value,
    names_database_login,
    names_key,
    platform_of_tool,
    platform_of_variable,
    receives_deployment_key,
)
from auditor.analysis.vocabulary.words import normalize
from auditor.collectors.github_actions.credentials.secrets import find_secrets, secret_names
from auditor.collectors.github_actions.parsing.actions import MAX_LEVELS
from auditor.collectors.github_actions.parsing.workflow import Action, Step, local_path
from auditor.collectors.github_actions.values.conditions import may_run
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Secret, Touch
from auditor.readers.text.located import Text

_NAME = re.compile(r"[\w-]+")
_GIT_TOKEN = re.compile(r"(?:gh|github|repo)[-_]?(?:token|pat)", re.IGNORECASE)
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}", re.DOTALL)
_FOR_MANY_PLATFORMS = frozenset({"alchemy", "docker", "nx", "pulumi", "serverless", "sst", "terraform", "turbo"})
"""Tools with a key of their own, which also read the keys of the platforms that they change."""
_WHOLE_CONTEXT = re.compile(r"\$\{\{[^}]*toJSON\(\s*secrets\s*\)", re.IGNORECASE)


def list_secrets(lookups: Sequence[Lookup], find_action: Callable[[str], Action | None]) -> list[Secret]:
    """Return the secrets in the texts of a job, its workflow's `env` and its composite actions. `lookups`: the variants
    of the job. Steps that never run for its events receive nothing."""
    secrets: dict[str, Secret] = {}
    used_as_value: set[str] = set()
    for text, lookup in _select_texts(lookups, find_action, _may_have_secrets):
        for name in filter(_NAME.fullmatch, find_secrets(text.text, lookup)):
            secrets.setdefault(name, Secret(name=name, renamed=_is_renamed(name, lookup) or UNSET, at=text.at))
            if name not in used_as_value and not _is_part_of_name(name, text.text, lookup):
                used_as_value.add(name)
    if not secrets:
        return []
    settings = _list_settings(secrets, used_as_value, lookups)
    tokens = {name for name, _ in _list_receivers(_list_tables(lookups[0]), lookups, _GIT_TOKEN.fullmatch)}
    return [
        replace(secret, setting=name in settings or UNSET, github_token=name in tokens or UNSET)
        for name, secret in secrets.items()
    ]


def _list_settings(secrets: Collection[str], used_as_value: set[str], lookups: Sequence[Lookup]) -> set[str]:
    """Return the secrets that give no access. Teams also store addresses and IDs as secrets."""
    settings = {name for name in secrets if name not in used_as_value or has_setting_noun(name)}
    if settings:  # a use as a key outranks the name
        settings.difference_update(*map(_list_keys, lookups))
    settings.update(filter(is_chat_webhook, secrets))
    if any("IDENTITY_PROVIDER" in name for name in secrets):
        settings.update(_list_accounts(lookups[0]))
    if any(is_browser_variable(key) for table in _list_tables(lookups[0]) for key in table):
        # The build publishes these values to every visitor of the site.
        settings.update(filter(may_be_browser_value, _list_only_in(lookups, is_browser_variable)))
    return settings


def _is_part_of_name(secret: str, text: str, lookup: Lookup) -> bool:
    """Return whether a text uses a secret only in names and addresses, such as for the account in an ARN."""
    if not may_be_identifier(secret):
        return False
    marked = _EXPRESSION.sub(lambda found: VALUE if secret in find_secrets(found[0], lookup) else OTHER_VALUE, text)
    return is_only_identifier(marked.split())


def _list_accounts(lookup: Lookup) -> Iterator[str]:
    """Yield the secrets with the address of a service account, as an OIDC login of the job shows."""
    for step in lookup.node.job.steps:
        if "workload_identity_provider" in step.inputs and "service_account" in step.inputs:
            yield from find_secrets(step.inputs["service_account"].text, lookup)


def _list_keys(lookup: Lookup) -> Iterator[str]:
    """Yield the secrets that a job uses in a login, or in a variable or input that is named like a key."""
    job = lookup.node.job
    logins = {name for step in job.steps if step.run is not None for name in list_login_names(step.run.text)}
    yield from logins
    for values in (*lookup.env, job.secrets, *(each for step in job.steps for each in (step.env, step.inputs))):
        for key, text in values.items():
            if key in logins or names_key(key) or platform_of_variable(key) or names_database_login(key):
                yield from find_secrets(text.text, lookup)


def _is_renamed(name: str, lookup: Lookup) -> bool:
    """Return whether the calling job passes a secret only under another name."""
    passed = (lookup.node.caller or lookup.node).job.secrets
    keys = {key.upper() for key, text in passed.items() if name in secret_names(text.text)}
    return bool(keys) and name.upper() not in keys


def find_all_secrets(lookups: Sequence[Lookup], find_action: Callable[[str], Action | None]) -> Secret | UnsetType:
    """Return where a job receives every secret of the repository."""
    node = lookups[0].node
    if not all(caller.job.inherits_secrets for caller in node.chain[1:]):  # a caller passes only some secrets
        return UNSET
    if node.job.inherits_secrets:
        return Secret(name="secrets: inherit", at=node.job.at)
    texts = (text for text, _ in _select_texts(lookups, find_action, _WHOLE_CONTEXT.search))
    return next((Secret(name="toJSON(secrets)", at=text.at) for text in texts), UNSET)


def list_git_tokens(lookup: Lookup) -> set[str]:
    """Return the secrets that a job only passes as a token for GitHub, such as in `GH_TOKEN`."""
    return _list_only_in([lookup], _GIT_TOKEN.fullmatch)


def list_key_variables(lookups: Sequence[Lookup]) -> dict[str, tuple[str, ...]]:
    """Return for each secret of a job the variables and inputs for the key of a platform that receive it. The key of a
    checkout is for GitHub."""
    job = lookups[0].node.job
    checkouts = [step.inputs for step in job.steps if step.uses and step.uses.text.startswith("actions/checkout@")]
    tables = (table for table in _list_tables(lookups[0]) if all(table is not inputs for inputs in checkouts))
    uses = {(name, normalize(key)) for name, key in _list_receivers(tables, lookups, receives_deployment_key)}
    return {name: tuple(sorted(key for other, key in uses if other == name)) for name, _ in uses}


def _list_tables(lookup: Lookup) -> list[Mapping[str, Text]]:
    """Return the variables and inputs of a job and its steps."""
    job = lookup.node.job
    return [job.secrets, job.inputs, *lookup.env, *(table for step in job.steps for table in (step.env, step.inputs))]


def _list_receivers(
    tables: Iterable[Mapping[str, Text]], lookups: Sequence[Lookup], matches: Callable[[str], object]
) -> set[tuple[str, str]]:
    """Return (secret, variable or input that receives it) for the variables and inputs with a matching name."""
    texts = [(key, text.text) for table in tables for key, text in table.items() if matches(key)]
    return {(name, key) for key, text in texts for lookup in lookups for name in find_secrets(text, lookup)}


def _list_only_in(lookups: Sequence[Lookup], matches: Callable[[str], object]) -> set[str]:
    """Return the secrets that a job passes only in variables and inputs with a matching name."""
    texts = [(key, text.text) for table in _list_tables(lookups[0]) for key, text in table.items()]
    texts += [("", step.run.text) for step in lookups[0].node.job.steps if step.run is not None]
    uses = {(name, bool(matches(key))) for key, text in texts for each in lookups for name in find_secrets(text, each)}
    return {name for name, _ in uses if (name, False) not in uses}


def _may_have_secrets(text: str) -> bool:
    return "secrets" in text.lower() or "needs." in text


def _select_texts(
    lookups: Sequence[Lookup], find_action: Callable[[str], Action | None], matches: Callable[[str], object]
) -> Iterator[tuple[Text, Lookup]]:
    """Yield the matching texts, for each variant of the job in which they are used."""
    node = lookups[0].node
    job = node.job
    shared = [text for name, text in node.inherited_env.items() if name not in job.env]
    parts: list[tuple[Step | None, Iterable[Text]]] = [
        (None, (*shared, *job.env.values(), *job.secrets.values(), *job.inputs.values())),
        *((step, _step_texts((step,), find_action, set(), 0)) for step in job.steps),
        (None, job.container_values),
    ]
    for step, all_texts in parts:
        texts = [text for text in all_texts if matches(text.text)]
        for lookup in lookups if texts else ():
            inner = lookup if step is None else replace(lookup, env=(step.env, *lookup.env))
            if step is None or may_run(step, inner):
                yield from ((text, inner) for text in texts)


def mark_unused_secrets(
    secrets: list[Secret], lookup: Lookup, actions: Actions, find_action: Callable[[str], Action | None]
) -> list[Secret]:
    """Return the secrets of a job, with `named=False` for those that it only inherits from `env` of the workflow.

    A job uses a variable if it names it, or if it runs a tool that reads it, as `npm` reads `NPM_TOKEN`.
    """
    inherited = lookup.node.inherited_env
    if not secrets or not inherited or actions.tag_creations or actions.dispatches:
        return secrets
    # `curl` reads no key from the environment, but an unknown command beside it can.
    runs_client = any(touch.tool != "curl" or actions.unknown_effects for touch in actions.touches)
    platforms = {platform_of_tool(touch.tool) for touch in actions.touches if not _has_own_key(touch, lookup)}
    if runs_client and not platforms <= HOSTS:  # a tool such as Terraform can read any variable
        return secrets
    texts = _list_own_texts(lookup, actions, find_action)
    used_variables = {word.upper() for text in texts for word in re.findall(r"\w+", text)}
    if runs_client:
        used_variables |= _list_read_by_clients(inherited, platforms, used_variables)
    elif actions.publishes or actions.uploads or any(build.pushes for build in actions.builds):
        used_variables |= _list_read_by_publishers(lookup)
    texts += [text.text for name, text in inherited.items() if name.upper() in used_variables or name == "*"]
    used = {name for text in texts for name in find_secrets(text, lookup)}
    return [replace(secret, named=secret.name in used) for secret in secrets]


def _list_own_texts(lookup: Lookup, actions: Actions, find_action: Callable[[str], Action | None]) -> list[str]:
    """Return the texts in which a job can name a variable, including the scripts that it calls."""
    job = lookup.node.job
    texts = [*job.env.values(), *job.secrets.values(), *job.inputs.values(), *job.container_values]
    texts += _step_texts(job.steps, find_action, set(), 0)
    texts += [step.condition for step in job.steps if step.condition is not None]
    return [*(text.text for text in texts), *{script for _, script in actions.called_scripts}]


def _list_read_by_clients(variables: Mapping[str, Text], platforms: set[str], words: set[str]) -> set[str]:
    """Return the variables that the clients of hosting platforms can read: all but the keys of the other platforms.
    A platform also counts if one of the `words` of the job contains its name."""
    other_platforms = {host for host in HOSTS - platforms if not any(host.upper() in word for word in words)}
    return {name.upper() for name, text in variables.items() if _find_platform(name, text) not in other_platforms}


def _list_read_by_publishers(lookup: Lookup) -> set[str]:
    """Return the inherited variables that a tool that only publishes can read. A variable that the workflow passes to an
    action is meant for this action, unless a platform defines its name."""
    steps = (step for job in lookup.node.workflow.jobs.values() for step in job.steps)
    inputs = " ".join(text.text for step in steps for text in step.inputs.values()).upper()
    passed = set(re.findall(r"\bENV\.(\w+)", inputs))
    inherited = lookup.node.inherited_env
    return {name.upper() for name in inherited if name.upper() not in passed or platform_of_variable(name)}


def _has_own_key(touch: Touch, lookup: Lookup) -> bool:
    """Return whether the client of another hosting platform uploads code with a key that is named after it."""
    if touch.platform != "source" or platform_of_tool(touch.tool) or touch.tool in _FOR_MANY_PLATFORMS:
        return False
    prefix = re.split(r"\W", touch.tool.upper())[0] + "_"
    return any(key.startswith(prefix) and names_key(key) for table in _list_tables(lookup) for key in table)


def _find_platform(variable: str, value: Text) -> str:
    """Return the platform whose key a variable contains, by its name or that of its secret. "" if neither shows one."""
    return next(filter(None, map(platform_of_variable, (variable, *secret_names(value.text)))), "")


def _step_texts(
    steps: tuple[Step, ...], find_action: Callable[[str], Action | None], seen: set[str], level: int
) -> Iterator[Text]:
    """Yield the texts of steps and their composite actions. Adds the folders of these actions to `seen`."""
    for step in steps:
        yield from step.env.values()
        yield from step.inputs.values()
        if step.run is not None:
            yield Text(step.run.text, step.run.at)
        folder = local_path(step.uses.text) if step.uses is not None else ""
        action = find_action(folder) if folder and folder not in seen and level < MAX_LEVELS else None
        if action is not None:
            seen.add(folder)
            yield from _step_texts(action.steps, find_action, seen, level + 1)

"""List the secrets that a job receives."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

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
from auditor.collectors.github_actions.parsing.actions import MAX_LEVELS
from auditor.collectors.github_actions.parsing.workflow import Action, Step, local_path
from auditor.collectors.github_actions.values.conditions import may_run
from auditor.collectors.github_actions.values.lookup import MAX_LEVELS as MAX_LOOKUP_LEVELS
from auditor.collectors.github_actions.values.lookup import Lookup, parse_stored
from auditor.model.facts.actions import Secret, Touch
from auditor.readers.github_expressions import (
    Anything,
    ExpressionError,
    Prefix,
    Values,
    evaluate,
    find_expressions,
    known,
    parse,
    references,
)
from auditor.readers.github_expressions.parse import Access
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

AUTOMATIC = "GITHUB_TOKEN"
"""The token that GitHub creates for each job. It is not a stored secret."""
_MARK = "\ue010"
"""Encloses the name of a secret, as a substitute for its value."""
_NAME = re.compile(r"[\w-]+")
_MAY_BE_SECRET = re.compile(r"\b(?:secrets|env|inputs|needs)\b", re.IGNORECASE)
_GIT_TOKEN = re.compile(r"(?:gh|github|repo)[-_]?(?:token|pat)", re.IGNORECASE)
_STEP_OUTPUT = re.compile(r"steps\.([\w-]+)\.outputs\.([\w-]+)")
_PLAIN_VALUE = re.compile(r"\$\{\{\s*needs\.[\w.-]+\s*\}\}|[^$]+")
"""The output of a job, or a literal."""
_ENCODES = re.compile(r"\|\s*base64\b(?!\s+--?[dD])")
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}", re.DOTALL)
_FOR_MANY_PLATFORMS = frozenset({"alchemy", "docker", "nx", "pulumi", "serverless", "sst", "terraform", "turbo"})
"""Tools with a key of their own, which also read the keys of the platforms that they change."""
_WHOLE_CONTEXT = re.compile(r"\$\{\{[^}]*toJSON\(\s*secrets\s*\)", re.IGNORECASE)


def list_secrets(lookups: Sequence[Lookup], find_action: Callable[[str], Action | None]) -> list[Secret]:
    """Return the secrets in the texts of a job, its workflow's `env` and its composite actions. `lookups`: the variants
    of the job. Steps that never run for its events receive nothing."""
    secrets: dict[str, Secret] = {}
    values: set[str] = set()
    for text, lookup in _select_texts(lookups, find_action, _may_have_secrets):
        for name in find_secrets(text.text, lookup):
            if _NAME.fullmatch(name):
                secrets.setdefault(name, Secret(name=name, renamed=_is_renamed(name, lookup) or UNSET, at=text.at))
                if name not in values and not _is_part_of_name(name, text.text, lookup):
                    values.add(name)
    if settings := {name for name in secrets if name not in values or has_setting_noun(name)}:
        settings.difference_update(*map(_list_keys, lookups))
    settings.update(filter(is_chat_webhook, secrets))
    if any("IDENTITY_PROVIDER" in name for name in secrets):
        settings.update(_list_accounts(lookups[0]))
    if secrets and any(is_browser_variable(key) for table in _list_tables(lookups[0]) for key in table):
        settings.update(filter(may_be_browser_value, _list_only_in(lookups, is_browser_variable)))
    entries = (entry for table in (_list_tables(lookups[0]) if secrets else ()) for entry in table.items())
    texts = [text.text for key, text in entries if _GIT_TOKEN.fullmatch(key)]
    tokens = {name for text in texts for lookup in lookups for name in find_secrets(text, lookup)}
    return [
        replace(secret, setting=name in settings or UNSET, github_token=name in tokens or UNSET)
        for name, secret in secrets.items()
    ]


def _is_part_of_name(secret: str, text: str, lookup: Lookup) -> bool:
    """Return whether a text uses a secret only in names and addresses, such as for the account in an ARN."""
    if not may_be_identifier(secret):
        return False
    marked = _EXPRESSION.sub(lambda found: VALUE if secret in find_secrets(found[0], lookup) else OTHER_VALUE, text)
    return is_only_identifier(marked.split())


def _list_accounts(lookup: Lookup) -> Iterator[str]:
    """Yield the secrets with the address of a service account, as an OIDC login of the job shows."""
    for inputs in (step.inputs for step in lookup.node.job.steps if "workload_identity_provider" in step.inputs):
        yield from find_secrets(inputs["service_account"].text, lookup) if "service_account" in inputs else ()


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
    caller = node.caller
    while caller is not None and caller.job.inherits_secrets:
        caller = caller.caller
    if caller is not None:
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
    texts = [(key, text.text) for table in tables for key, text in table.items() if receives_deployment_key(key)]
    uses = {(name, normalize(key)) for key, text in texts for each in lookups for name in find_secrets(text, each)}
    return {name: tuple(sorted(key for other, key in uses if other == name)) for name, _ in uses}


def _list_tables(lookup: Lookup) -> list[Mapping[str, Text]]:
    """Return the variables and inputs of a job and its steps."""
    job = lookup.node.job
    return [job.secrets, job.inputs, *lookup.env, *(table for step in job.steps for table in (step.env, step.inputs))]


def _list_only_in(lookups: Sequence[Lookup], matches: Callable[[str], object]) -> set[str]:
    """Return the secrets that a job passes only in variables and inputs with a matching name."""
    texts = [(key, text.text) for table in _list_tables(lookups[0]) for key, text in table.items()]
    texts += [("", step.run.text) for step in lookups[0].node.job.steps if step.run is not None]
    uses = {(name, bool(matches(key))) for key, text in texts for each in lookups for name in find_secrets(text, each)}
    return {name for name, _ in uses if (name, False) not in uses}


def find_secrets(text: str, lookup: Lookup) -> list[str]:
    """Return the secrets whose values a text can contain, by their names in the repository. For a secret whose name is
    computed from unknown values, return the expression."""
    if "${{" not in text or lookup.level > MAX_LOOKUP_LEVELS or not (bodies := _list_bodies(text)):
        return []
    if lookup.node.caller is None and (stored := parse_stored(text)) and stored[0] == "secrets":
        return [stored[1]] if stored[1].upper() != AUTOMATIC else []
    names = [name for body in bodies for name in _evaluate_secrets(body, lookup)]
    return [name for name in dict.fromkeys(names) if name.upper() != AUTOMATIC]


@cache_by_text
def _list_bodies(text: str) -> tuple[str, ...]:
    """Return the distinct expressions of a text that can contain a secret."""
    return tuple(dict.fromkeys(body for _, _, body in find_expressions(text) if _MAY_BE_SECRET.search(body)))


def _evaluate_secrets(body: str, lookup: Lookup) -> list[str]:
    """Return the secrets that can be the value of an expression. `a && secrets.A || secrets.B` selects one of them, and
    `secrets.A != ''` contains none."""
    seen: list[str] = []

    def list_names(path: tuple[str, ...]) -> list[str]:
        if path[0].lower() == "secrets" and len(path) == 1 and "[" in body:
            seen.append(" ".join(body.split())[:120])
        names = _resolve(path[0].lower(), path[1], lookup) if len(path) == 2 else _list_encoded(path, lookup)
        names = [" ".join(body.split())[:120] if _MARK in name else name for name in names]  # a secret selects it
        seen.extend(names)
        return names

    def read_context(path: tuple[str, ...]) -> Values:
        names = list_names(path)
        return known(*(f"{_MARK}{name}{_MARK}" for name in names)) if names else lookup(path)

    try:
        if isinstance(expression := parse(body), Access) and len(expression.path) > 1:
            return list_names(expression.path)
        options = evaluate(expression, read_context).options
    except ExpressionError:
        return []
    if any(isinstance(option, Anything | Prefix) for option in options):
        return seen
    return [name for name in seen if any(f"{_MARK}{name}{_MARK}" in str(option) for option in options)]


def _resolve(context: str, name: str, lookup: Lookup) -> list[str]:
    """Return the secrets in a member of a context. A called workflow has only those that its caller passes, and those of
    its environment."""
    if context not in {"secrets", "env", "inputs"}:
        return []
    source = lookup.find_source(context, name)
    passed = find_secrets(source[0].text, source[1]) if source is not None else []
    is_plain = source is not None and _PLAIN_VALUE.fullmatch(source[0].text.strip()) is not None
    if source is not None and "$" not in source[0].text and (names_key(name) or names_database_login(name)):
        is_plain = False  # a placeholder for the secret of the environment
    is_own = lookup.node.caller is None or (lookup.node.job.environment is not None and not is_plain)
    return passed or ([name] if context == "secrets" and is_own else [])


def _list_encoded(path: tuple[str, ...], lookup: Lookup) -> list[str]:
    """Return the secrets that an earlier job encodes in `needs.JOB.outputs.NAME`. GitHub drops only plain secrets."""
    job = lookup.node.workflow.jobs.get(path[1]) if len(path) == 4 and path[0] == "needs" else None
    source = _STEP_OUTPUT.search(job.outputs[path[3]].text) if job and path[3] in job.outputs else None
    step = next((each for each in job.steps if each.id == source[1]), None) if job and source else None
    if not (job and source and step and step.run):
        return []
    lines, assignment = step.run.text.splitlines(), re.compile(rf"\b{source[2]}=")
    written = set(re.findall(r"\$\{?(\w+)", " ".join(filter(assignment.search, lines))))
    texts = [
        line
        for line in filter(_ENCODES.search, lines)
        if assignment.search(line) or line.partition("=")[0].strip() in written
    ]
    env = {**lookup.node.inherited_env, **job.env, **step.env}
    texts += [env[name].text for name in re.findall(r"\$\{?(\w+)", " ".join(texts)) if name in env]
    return [lookup.secret_name(name) for text in texts for name in secret_names(text)]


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

    A job that publishes or changes something may use them, because tools read variables such as `NPM_TOKEN`. A job
    that only publishes does not read the variables that the workflow passes as inputs of actions. The client of a
    hosting platform does not read the token of another platform.
    """
    inherited = lookup.node.inherited_env
    may_read = any(touch.tool != "curl" or actions.unknown_effects for touch in actions.touches)
    if not secrets or not inherited or actions.tag_creations or actions.dispatches:
        return secrets
    others = [touch for touch in actions.touches if not _has_own_key(touch, lookup)]
    platforms = {platform_of_tool(touch.tool) for touch in others}
    if may_read and not platforms <= HOSTS:
        return secrets
    job = lookup.node.job
    texts = [text.text for table in (job.env, job.secrets, job.inputs) for text in table.values()]
    texts += [text.text for text in (*job.container_values, *_step_texts(job.steps, find_action, set(), 0))]
    texts += [step.condition.text for step in job.steps if step.condition is not None]
    texts += {text for _, text in actions.called_scripts}
    words = {word.upper() for text in texts for word in re.findall(r"\w+", text)}
    if may_read:
        unused = {host for host in HOSTS - platforms if not any(host.upper() in word for word in words)}
        words.update(name.upper() for name, text in inherited.items() if _find_platform(name, text) not in unused)
    elif actions.publishes or actions.uploads or any(build.pushes for build in actions.builds):
        steps = (step for each in lookup.node.workflow.jobs.values() for step in each.steps)
        inputs = " ".join(text.text for step in steps for text in step.inputs.values()).upper()
        passed = set(re.findall(r"\bENV\.(\w+)", inputs))
        words.update(name.upper() for name in inherited if name.upper() not in passed or platform_of_variable(name))
    texts += [text.text for variable, text in inherited.items() if variable.upper() in words or variable == "*"]
    used = {name for text in texts for name in find_secrets(text, lookup)}
    return [replace(secret, named=secret.name in used) for secret in secrets]


def _has_own_key(touch: Touch, lookup: Lookup) -> bool:
    """Return whether the client of another hosting platform uploads code with a key that is named after it."""
    if touch.platform != "source" or platform_of_tool(touch.tool) or touch.tool in _FOR_MANY_PLATFORMS:
        return False
    prefix = re.split(r"\W", touch.tool.upper())[0] + "_"
    return any(key.startswith(prefix) and names_key(key) for table in _list_tables(lookup) for key in table)


def _find_platform(variable: str, value: Text) -> str:
    """Return the platform whose key a variable contains, by its name or that of its secret. "" if neither shows one."""
    return next(filter(None, map(platform_of_variable, (variable, *secret_names(value.text)))), "")


def secret_names(text: str) -> Iterator[str]:
    """Yield the names of the secrets in the expressions of a text."""
    if "secrets" not in text.lower():
        return
    for _, _, body in find_expressions(text):
        try:
            paths = references(parse(body))
        except ExpressionError:
            continue
        yield from (path[1] for path in paths if path[0].lower() == "secrets" and len(path) > 1 and path[1] != "*")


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

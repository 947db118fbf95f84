"""Find the secrets whose values a text can contain, also through variables, inputs and calls of workflows."""

import re
from collections.abc import Iterator

from auditor.analysis.vocabulary.secrets import (
    names_database_login,
    names_key,
)
from auditor.collectors.github_actions.values.lookup import MAX_LEVELS, Lookup, parse_stored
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
from auditor.readers.text.text_cache import cache_by_text

AUTOMATIC = "GITHUB_TOKEN"
"""The token that GitHub creates for each job. It is not a stored secret."""
_MARK = "\ue010"
"""Encloses the name of a secret, as a substitute for its value."""
_MAY_BE_SECRET = re.compile(r"\b(?:secrets|env|inputs|needs)\b", re.IGNORECASE)
_STEP_OUTPUT = re.compile(r"steps\.([\w-]+)\.outputs\.([\w-]+)")
_PLAIN_VALUE = re.compile(r"\$\{\{\s*needs\.[\w.-]+\s*\}\}|[^$]+")
"""The output of a job, or a literal."""
_SHELL_VARIABLE = re.compile(r"\$\{?(\w+)")
_ENCODES = re.compile(r"\|\s*base64\b(?!\s+--?[dD])")


def find_secrets(text: str, lookup: Lookup) -> list[str]:
    """Return the secrets whose values a text can contain, by their names in the repository. For a secret whose name is
    computed from unknown values, return the expression."""
    if "${{" not in text or lookup.level > MAX_LEVELS or not (bodies := _list_bodies(text)):
        return []
    if lookup.node.caller is None and (stored := parse_stored(text)) and stored[0] == "secrets":
        names = [stored[1]]  # the usual `${{ secrets.NAME }}` needs no evaluation
    else:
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
    computed_name = " ".join(body.split())[:120]

    def list_names(path: tuple[str, ...]) -> list[str]:
        if path[0].lower() == "secrets" and len(path) == 1 and "[" in body:  # `secrets[KEY]` with an unknown key
            seen.append(computed_name)
        names = _resolve(path[0].lower(), path[1], lookup) if len(path) == 2 else _list_encoded(path, lookup)
        names = [computed_name if _MARK in name else name for name in names]  # another secret is the key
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
    if any(isinstance(option, Anything | Prefix) for option in options):  # an unknown value can contain each of them
        return seen
    return [name for name in seen if any(f"{_MARK}{name}{_MARK}" in str(option) for option in options)]


def _resolve(context: str, name: str, lookup: Lookup) -> list[str]:
    """Return the secrets in a member of a context."""
    if context not in {"secrets", "env", "inputs"}:
        return []
    source = lookup.find_source(context, name)
    if source is not None and (passed := find_secrets(source[0].text, source[1])):
        return passed
    if context != "secrets":
        return []
    if lookup.node.caller is None:
        return [name]
    # A called workflow has only the secrets that its caller passes, and those of its environment.
    is_plain = source is not None and _is_plain_value(name, source[0].text)
    return [name] if lookup.node.job.environment is not None and not is_plain else []


def _is_plain_value(name: str, value: str) -> bool:
    """Return whether a caller passes a value that is not secret under the name of a secret."""
    if "$" not in value and (names_key(name) or names_database_login(name)):
        return False  # a placeholder for the secret of the environment
    return _PLAIN_VALUE.fullmatch(value.strip()) is not None


def _list_encoded(path: tuple[str, ...], lookup: Lookup) -> list[str]:
    """Return the secrets that an earlier job encodes in `needs.JOB.outputs.NAME`. GitHub drops only plain secrets."""
    job = lookup.node.workflow.jobs.get(path[1]) if len(path) == 4 and path[0] == "needs" else None
    if job is None or path[3] not in job.outputs or not (output := _STEP_OUTPUT.search(job.outputs[path[3]].text)):
        return []
    step = next((step for step in job.steps if step.id == output[1]), None)
    if step is None or step.run is None:
        return []
    texts = _list_encoding_lines(step.run.text, output[2])
    env = {**lookup.node.inherited_env, **job.env, **step.env}
    texts += [env[name].text for name in _SHELL_VARIABLE.findall(" ".join(texts)) if name in env]
    return [lookup.secret_name(name) for text in texts for name in secret_names(text)]


def _list_encoding_lines(script: str, output: str) -> list[str]:
    """Return the lines with `base64` that set an output, or a variable that the script writes to this output."""
    lines, sets_output = script.splitlines(), re.compile(rf"\b{output}=").search
    variables = _SHELL_VARIABLE.findall(" ".join(filter(sets_output, lines)))
    encoding = filter(_ENCODES.search, lines)
    return [line for line in encoding if sets_output(line) or line.partition("=")[0].strip() in variables]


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

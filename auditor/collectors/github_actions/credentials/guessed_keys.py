"""Guess the key of a step in a GitHub Actions job, if neither its tool nor an earlier login shows one.

`guess_keys` rates each secret of the step by its name, and returns those with the best rating. For a script in a step
with the name "Deploy to Render", `RENDER_API_KEY` has a better rating than `SIGNING_KEY`.

A *key* is a stored secret with which a step logs in, and its *platform* is the service that accepts it. The `Touch` is the
change that the step makes. It is `unread` if its command is not understood. The `Reach` has the script and name of the step.
"""

import re
from typing import NamedTuple

from auditor.analysis.vocabulary import secrets as secret_names
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.analysis.vocabulary.stages import CLEAR_PRODUCTION_WORDS, names_other_environment
from auditor.collectors.github_actions.credentials import secret_purposes as purposes
from auditor.collectors.github_actions.credentials.key_uses import Received
from auditor.collectors.github_actions.credentials.runner_credentials import Runner
from auditor.collectors.github_actions.credentials.step_credentials import Reach
from auditor.model.facts.actions import Credential, Touch

_TARGET = re.compile(r" to (?!cloud\b|cluster|host\b|remote|server)([a-z0-9]{3,})")
"""The platform in the name of a step, as in "Deploy to Render"."""
_GENERAL_WORDS = CLEAR_PRODUCTION_WORDS | {"api", "app", "key", "secret", "the", "token"}
"""Words that do not show which secret a step uses."""

# The evidence that a secret is the key, from the strongest to the weakest.
_FOR_TOOL_PLATFORM = 5
_NAMED_BY_STEP = 4
_FOR_ANY_PLATFORM = 3
_NAMED_LIKE_KEY = 2
_ONLY_POSSIBLE_ACCESS = 1
_NO_EVIDENCE = 0


class _Rating(NamedTuple):
    """How likely a secret is the key. Ratings are compared field by field, and a higher one is better."""

    evidence: int
    fits_production: bool
    """False if its name shows another environment."""


def guess_keys(secrets: list[Received], touch: Touch, reach: Reach, runner: Runner) -> list[Credential]:
    """Return the secrets that are most likely to be the key of a step. Several can have the same rating."""
    platform = secret_names.platform_of_tool(touch.tool)
    words = _list_step_words(secrets, touch, reach)
    rated = []
    for secret in secrets:
        if purposes.is_for_container(secret, touch) or purposes.is_deployed_value(secret, touch):
            continue
        evidence = _find_evidence(secret, touch, platform, words, runner)
        if evidence != _NO_EVIDENCE:
            rated.append((secret, _Rating(evidence, fits_production=not names_other_environment(secret.name))))
    best = max((rating for _, rating in rated), default=None)
    return [purposes.as_key(secret, platform) for secret, rating in rated if rating == best]


def _list_step_words(secrets: list[Received], touch: Touch, reach: Reach) -> set[str]:
    """Return the words of a step after which its key can be named."""
    without_variables = re.sub(r"\$\{\{.*?\}\}|\$\{?\w+", "", reach.text)
    words = set(re.findall(r"[a-z0-9]{3,}", without_variables)) - _GENERAL_WORDS
    if touch.unread:  # the words of a script also name the application, so prefer the target in the name of the step
        targets = {word for word in _TARGET.findall(reach.title.lower()) if not stages_of_name(word)} - _GENERAL_WORDS
        with_secret = {word for word in targets if any(purposes.is_named_after(secret, word) for secret in secrets)}
        words = with_secret or words
    return words | {touch.tool}


def _find_evidence(secret: Received, touch: Touch, tool_platform: str, step_words: set[str], runner: Runner) -> int:
    """Return the strongest evidence that a secret is the key of a step."""
    names = f"{secret.variable}_{secret.name}"
    is_from_earlier_step = secret.origin == "earlier"
    platform = purposes.as_key(secret).platform or secret_names.platform_of_name(names)
    if not platform and is_from_earlier_step and secret.is_input and tool_platform == "kubernetes":
        platform = secret_names.platform_of_variable(secret.name)
    is_named_like_key = purposes.is_named_like_key(secret)
    may_be_key = is_named_like_key or is_from_earlier_step

    if tool_platform and platform == tool_platform and may_be_key:
        return _FOR_TOOL_PLATFORM

    is_used_by_command = secret.name == touch.credential and (not touch.unread or touch.tool == "curl")
    if is_used_by_command or purposes.is_login_named_like_setting(secret):
        return _NAMED_BY_STEP
    shares_word = not step_words.isdisjoint(re.split(r"[_-]", names.lower()))
    if is_named_like_key and (shares_word or platform == secret_names.OTHER):
        return _NAMED_BY_STEP

    # The remaining evidence is weak, and depends on whether the runner or an OIDC token can give access instead.
    if platform and may_be_key and runner.is_hosted:
        return _FOR_ANY_PLATFORM
    has_only_secrets = runner.is_hosted and not runner.has_identity
    is_action_input = secret.is_input and secret.origin == "step"
    is_likely_login = is_action_input and (runner.is_hosted or bool(touch.unread))
    if is_named_like_key and (has_only_secrets or is_likely_login):
        return _NAMED_LIKE_KEY
    return _ONLY_POSSIBLE_ACCESS if has_only_secrets else _NO_EVIDENCE

"""The credentials that a job uses, and secrets that leak through the inputs of its plugin."""

import re
import string
from collections.abc import Callable, Iterable
from typing import Literal

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.credentials.leaked_secrets import record_disclosure
from auditor.analysis.vocabulary.secrets import is_public_name
from auditor.collectors.gocdnext.expressions import job_texts
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, Plugin
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from auditor.readers.text.located import Text
from auditor.words import clip

# Inputs that become command-line arguments.
_ARGUMENT_INPUTS = frozenset({"command", "args", "extra-args", "extra_args", "extra-vars", "build-args"})
_URL = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*://\S*")
_NAME_CHARACTERS = frozenset(string.ascii_letters + string.digits + "_")
type Authentication = Literal["none", "secret", "identity", "kubeconfig", "token", "in_cluster"]


def find_authentication(
    job: Job, touches: list[Touch] | None, used_tokens: set[str]
) -> tuple[Authentication | None, tuple[str, str]]:
    """Return how the job authenticates when it changes other systems. If the files do not show it, return None with the
    reason and the fix.

    - `touches`: the effects of the job; None if they are unknown.
    - `used_tokens`: the ID tokens that its commands and scripts name.
    """
    if touches is None:
        return None, ("The actions of the job are unknown.", "")
    changes = [touch for touch in touches if touch.verb != "observe"]
    if not changes:
        return "none", ("", "")
    tokens, used = {token.name for token in job.id_tokens} | {"an ID token"}, [touch.credential for touch in changes]
    if any(name and name not in tokens and not is_public_name(name) for name in used):
        return "secret", ("", "")
    token_names = [token.name for token in job.id_tokens if token.honoured]
    is_named = any(name in used_tokens or _is_name_used(job, name) for name in token_names)
    if token_names and (is_named or not tokens.isdisjoint(used)):
        return "identity", ("", "")
    if token_names:
        reason = f"The job does not use its ID token {clip(token_names[0])}, so its credentials are unknown."
        return None, (reason, "Use the ID token to authenticate.")
    if job.cluster is not None:
        reason = (
            f"The files do not show whether the job accesses cluster {clip(job.cluster.text)} with a kubeconfig, a "
            "token or the identity of the agent."
        )
        return None, (reason, "Register the cluster as `in_cluster`, or add an ID token (`id_tokens`) to the job.")
    reason = "The files do not show which credentials the job uses."
    return None, (reason, "Add an ID token (`id_tokens`) to the job, or set its `cluster`.")


def is_secret_used(job: Job, pipeline: Pipeline, secret: str) -> bool:
    """Return whether a text of the job, or a variable of its pipeline, contains the name of the secret."""
    return _is_name_used(job, secret, pipeline.variables.values())


def _is_name_used(job: Job, secret: str, other_texts: Iterable[Text] = ()) -> bool:
    if not secret:
        return False
    for text in job.script or job.inputs.values():  # the usual places
        if secret in text.text and _contains_name(text.text, secret):
            return True
    texts = [use.text for use in job_texts(job, containing=secret)]
    return any(_contains_name(text.text, secret) for text in (*texts, *other_texts))


def _contains_name(text: str, name: str) -> bool:
    """Return whether a text contains a name that is not part of a longer name."""
    start = text.find(name)
    while start >= 0:
        end = start + len(name)
        if text[start - 1 : start] not in _NAME_CHARACTERS and text[end : end + 1] not in _NAME_CHARACTERS:
            return True
        start = text.find(name, start + 1)
    return False


def record_leaked_inputs(plugin: Plugin, context: JobContext, locate: Callable[[At], At]) -> None:
    """Record secrets in plugin inputs that become command-line arguments or parts of a URL."""
    if not context.secrets:
        return
    has_slash = "/" in str(context.variables)  # otherwise, no variable turns an input into a URL
    for name, text in plugin.inputs.items():
        if not (name in _ARGUMENT_INPUTS or "/" in text.text or has_slash):
            continue
        value = context.fill(text.text)
        if name not in _ARGUMENT_INPUTS and "://" not in value:
            continue
        secrets = [secret for secret in context.secrets_in(value) if not is_public_name(secret)]
        if not secrets:
            continue
        secrets_in_urls = {secret for match in _URL.finditer(value) for secret in context.secrets_in(match[0])}
        for secret in secrets:
            if secret in secrets_in_urls:
                record_disclosure(secret, "url", f"{plugin.name} {name}", locate(text.at), context)
            elif name in _ARGUMENT_INPUTS:
                record_disclosure(secret, "argument", f"{plugin.name} {name}", locate(text.at), context)

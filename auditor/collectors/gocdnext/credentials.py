"""The credentials that a job uses, and secrets that leak through the inputs of its plugin."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from typing import Literal

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.leaked_secrets import is_public_name, record_disclosure
from auditor.collectors.gocdnext.expressions import job_texts
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, Position
from auditor.collectors.gocdnext.plugins import Plugin
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from auditor.readers.text.regex import compile_lazily

# Inputs that become command-line arguments.
_ARGUMENT_INPUTS = frozenset({"command", "args", "extra-args", "extra_args", "extra-vars", "build-args"})
_URL = compile_lazily(r"[a-zA-Z][a-zA-Z0-9+.-]*://\S*")
Authentication = Literal["none", "secret", "identity", "kubeconfig", "token", "in_cluster"]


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
    tokens = {token.name for token in job.id_tokens} | {"an ID token"}
    if any(
        touch.credential and touch.credential not in tokens and not is_public_name(touch.credential)
        for touch in changes
    ):
        return "secret", ("", "")
    if not changes:
        return "none", ("", "")
    token_names = [token.name for token in job.id_tokens if token.honoured]
    if token_names and (
        any(touch.credential in tokens for touch in changes)
        or any(name in used_tokens or _is_name_used(job, name) for name in token_names)
    ):
        return "identity", ("", "")
    if token_names:
        return None, (
            f"The job does not use its ID token {token_names[0][:80]}, so its credentials are unknown.",
            "Use the ID token to authenticate.",
        )
    if job.cluster is not None:
        reason = (
            f"The files do not show whether the job accesses cluster {job.cluster.text[:80]} with a kubeconfig, a "
            "token or the identity of the agent."
        )
        return None, (reason, "Register the cluster as `in_cluster`, or add an ID token (`id_tokens`) to the job.")
    return None, (
        "The files do not show which credentials the job uses.",
        "Add an ID token (`id_tokens`) to the job, or set its `cluster`.",
    )


def is_secret_used(job: Job, pipeline: Pipeline, secret: str) -> bool:
    """Return whether a text of the job, or a variable of its pipeline, contains the name of the secret."""
    return _is_name_used(job, secret, (value.text for value in pipeline.variables.values()))


def _is_name_used(job: Job, secret: str, other_texts: Iterable[str] = ()) -> bool:
    pattern = re.compile(rf"(?<![A-Za-z0-9_]){re.escape(secret)}(?![A-Za-z0-9_])") if secret else None
    return pattern is not None and _matches_any(pattern, [*(use.text.text for use in job_texts(job)), *other_texts])


def _matches_any(pattern: re.Pattern[str], texts: Iterable[str]) -> bool:
    return any(pattern.search(text) for text in texts)


def record_leaked_inputs(plugin: Plugin, context: JobContext, locate: Callable[[Position], At]) -> None:
    """Record secrets in plugin inputs that become command-line arguments or parts of a URL."""
    for name, text in plugin.inputs.items():
        value = context.fill(text.text)
        secrets = [secret for secret in context.secrets_in(value) if not is_public_name(secret)]
        if not secrets:
            continue
        secrets_in_urls = {secret for match in _URL.finditer(value) for secret in context.secrets_in(match[0])}
        for secret in secrets:
            if name in _ARGUMENT_INPUTS or secret in secrets_in_urls:
                record_disclosure(
                    secret,
                    "url" if secret in secrets_in_urls else "argument",
                    f"{plugin.name} {name}",
                    locate(text.at),
                    context,
                )

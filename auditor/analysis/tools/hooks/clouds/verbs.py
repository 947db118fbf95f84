"""Determine the effect of a command from its verb, for clients with too many subcommands to list."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.loading import Tool
from auditor.readers.shell.state import Command
from auditor.words import clip

_READ_VERBS = re.compile(
    r"(?:describe|list|(?:batch-)?get|show|head|print)\b.*|info|status|wait|logs?|help|version|config|login|auth"
    r"|configure|sts|components|ls|account|tail|read|query|tokens?"
)
_NOUNS = frozenset({"account", "auth", "components", "config", "log", "login", "logs", "query", "token", "tokens"})
"""Commands that only read. After the verb of a hosting client, such a word is the name of an application."""
_WRITE_VERBS = re.compile(
    r"deploy.*|create.*|update.*|set.*|apply|delete.*|remove.*|sync|cp|mv|rm|run.*|start.*|stop.*|restart"
    r"|put.*|publish.*|promote.*|rollback.*|register.*|replace.*|import|up|push|scale|resize|patch.*"
    r"|modify.*|execute.*|invoke.*|import.*|submit|upload.*|reboot.*|terminate.*|add.*|attach.*|detach.*"
    r"|change-.*|enable.*|disable.*|rollout|rsync|ssh|scp|send-command|purge|restage|restore.*"
)
_PREPARATION = re.compile(
    r"\$|container:p|\b(?:build|builds(?! )|package|synth(?:esize)?|diff|validate|init|install|plugins?|log-?(?:in|out)"
    r"|auth|whoami|link|use|local|emulators|doctor|context|bicep|extension)\b"
)
"""Commands of cloud clients that change nothing in the cloud. `$`: a variable, which is recorded separately."""
_READS_DEPLOYMENT = re.compile(r"describe|list|list-.*|show|status|tail|validate|view|wait|what-if")
_KEEPS_VERSION = frozenset({"restage", "restart", "run-task", "scale", "set-env", "stop"})


def find_effect(tool: Tool, command: Command, words: list[str]) -> str:
    """Return `deploy`, `rollback`, `change` or `observe`, "" if no verb is known. `words`: the positional arguments."""
    words = words[:1] + [word for word in words[1:] if word not in tool.words("nouns")]
    verb, has_applications = "", tool.has("hosting") and not tool.has("deploys_by_default")
    for index, word in enumerate(words[:5]):
        if index > 1 and has_applications and word in _NOUNS:
            continue
        if word.startswith("deployment") and any(map(_READS_DEPLOYMENT.fullmatch, words[:5])):
            return verb or "observe"
        if _WRITE_VERBS.fullmatch(word):
            deploys = word.startswith(("deploy", "rollout")) or word in {"update-service", "update-function-code"}
            verb = verb or ("deploy" if deploys else "rollback" if word.startswith("rollback") else "change")
        elif _READ_VERBS.fullmatch(word) and not verb:
            verb = "observe"
    if verb != "change":
        return verb or ("deploy" if tool.has("deploys_by_default") else "")
    keeps_version = words[0] in _KEEPS_VERSION or "-service" in words[0] or "--task" in command.words
    keeps_version |= words[0].startswith(("add-", "delete", "remove-"))
    deploys = (tool.has("hosting") and "deploy" in words) or (tool.has("writes_deploy") and not keeps_version)
    return "deploy" if deploys else verb


def record_unknown_verb(command: Command, words: list[str], context: JobContext) -> None:
    """Record a command without a known verb as unknown, unless it only prepares."""
    subcommand = " ".join([*words[:1], *(word for word in words[1:2] if "$" not in word)])
    if words and not _PREPARATION.search(subcommand):
        context.add_unknown_call(command)


def record_variable_command(command: Command, words: list[str], context: JobContext) -> str:
    """Return `change` if the person who starts the job types the subcommand. Record other variables as unknown."""
    if not words or "$" not in words[0]:
        return ""
    if "inputs." in words[0]:
        return "change"
    text = clip(" ".join(command.words))
    context.add_unknown_effect(f"the subcommand of `{text}` is a variable", command.at, text, "hidden")
    return ""

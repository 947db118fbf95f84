"""Actions that copy files to a server or run commands on it. Their names and inputs follow the same patterns."""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps.commands import nested
from auditor.analysis.tools.hooks.ssh import servers
from auditor.analysis.vocabulary.purposes import find_action_tool
from auditor.collectors.github_actions.known_actions.deploying import record_change
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.readers.text.references import split_words

_COPYING_TOOLS = {
    **dict.fromkeys(("ftp", "ftps", "lftp", "sftp"), "sftp"),
    **dict.fromkeys(("rsync", "rsyncer"), "rsync"),
    "scp": "scp",
}
"""Word in the name of an action -> the program with the same effect."""
_GENERAL_WORD = re.compile(
    r"and|commands?|compute|copy|deployer|deployments|easy|exec(?:ute)?|fast|files?|mirror|pipelines?|remote|scripts?"
    r"|server|simple|ssh|uploader|using|via|with"
)
"""Words in a name that add no other effect."""
_HAS_SCRIPT_STOP = re.compile(r"v(?:0\.[\d.]+|1\.[01]\.\d+|1\.2\.0)")
_SCRIPT_INPUT = re.compile(
    r"(?:(?:after|post|remote|ssh)[-_]?){0,2}(?:cmd|commands?|run|script)(?:[-_]?after)?|last_ssh|post[-_]upload"
)
_EARLIER_SCRIPT = re.compile(r"first_ssh|(?:before|pre)[-_]?(?:commands?|script|upload)|script_before")
_HOST_INPUT = re.compile(r"(?:(?:remote|ssh|target)[-_])?(?:host(?:name|s)?|server)|instance_name")
_KEY_INPUT = re.compile(r"(?:(?:private|remote|s?ftp|ssh)[-_]?){0,2}(?:key|pass|password|passphrase)")


def run_named_access(step: ActionStep) -> bool:
    """Record an unknown action that is named only after SSH or a protocol for files. Return False for other actions."""
    words = find_action_tool(step.name).split("-")
    if not all(word in _COPYING_TOOLS or _GENERAL_WORD.fullmatch(word) for word in words):
        return False
    runs_script = "ssh" in words and _find_script(step) and any(map(_HOST_INPUT.fullmatch, step.inputs))
    if not (runs_script or _find_copying_tool(step)):
        return False
    run_over_ssh(step)
    return True


def _find_copying_tool(step: ActionStep) -> str:
    """Return the program with which an action copies files, "" if it copies none."""
    words = ["rsync"] if "rsync" in step.rule.traits else find_action_tool(step.name).split("-")
    return next(filter(None, map(_COPYING_TOOLS.get, words)), "")


def _find_script(step: ActionStep) -> str:
    """Return the commands that run on the server after the copy. Older actions read them from `env`."""
    texts = [step.value(name) for name in step.inputs if _SCRIPT_INPUT.fullmatch(name)]
    texts += map(step.command([]).variable, ("POST_SCRIPT", "SCRIPT_AFTER"))
    return "\n".join(filter(None, texts))


def run_over_ssh(step: ActionStep) -> None:
    """Record `appleboy/ssh-action` and similar ones. Their commands run on the server."""
    from auditor.analysis.tools.hooks.ssh import server_files

    host = next((step.value(name) for name in step.inputs if _HOST_INPUT.fullmatch(name)), "")
    keys = sorted(filter(_KEY_INPUT.fullmatch, step.inputs), key=lambda name: "passphrase" in name)
    file, copier = step.first_value("script_path", "script_file"), _find_copying_tool(step)
    script = _find_script(step) or (file and f"source {file}")
    options = step.fill_words("{switches} {args}")
    is_dry_run = "--dry-run" in options or (copier == "rsync" and "-n" in options)  # lftp then copies newer files
    has_script = script or any(map(step.value, filter(_EARLIER_SCRIPT.fullmatch, step.inputs)))
    verb = "observe" if is_dry_run and not has_script else "change"
    client = step.command([])
    if step.value("script_after") and not step.is_enabled("script_after_required"):
        client = replace(client, fails=False, why="`SCRIPT_AFTER_REQUIRED` is not set")
    if not is_dry_run:
        _record_copied_files(step, host)
    step.context.actions.evaluated_commands = 0
    commands = nested.evaluate_script(
        client,
        script,
        step.context,
        server_files.ServerFiles(host, step.context, sent=f"$(cat {file})").find_script,
        errexit=step.is_enabled("script_stop") and _HAS_SCRIPT_STOP.fullmatch(step.reference) is not None,
        variables={name: client.variables[name] for name in step.items("envs") if name in client.variables},
    )

    def record(why: str = "", **details: Any) -> None:
        tool, cluster = "ssh" if script else copier or "ssh", host if "$" not in host else ""
        own = replace(step, why=step.why or why)
        if "verb" in details and copier:  # it copies the files before it inspects the server
            record_change(own, copier, *keys, verb=verb, cluster=cluster)
        record_change(own, tool, *keys, cluster=cluster, **{"verb": "deploy" if details else verb, **details})

    server_files.record_clones(host, commands, step.context)
    servers.record_commands(commands, step.at, step.context, record, host)


def _record_copied_files(step: ActionStep, host: str) -> None:
    """Record the files that an action copies to a server."""
    from auditor.analysis.tools.hooks.ssh import server_files

    target = step.first_value("target", "remote_path")
    if step.tool == "scp-action" and (level := step.value("strip_components") or "0") in set("0123456789"):
        for source in step.items("source"):
            path = source.removesuffix("*")
            if len(parts := path.rstrip("/").split("/")) >= int(level):
                server_files.record_copy(host, "/".join([target, *parts[int(level) :]]), path, step.context)
    elif _find_copying_tool(step) == "rsync" and target:
        words = [*step.fill_words("{switches} {args}"), *(f"--exclude={name}" for name in step.items("exclude"))]
        words += [*(split_words(step.value("source") or step.value("path")) or ["./"]), f"{host}:{target}"]
        server_files.record_copy_command(step.command(["rsync", *words]), step.context)

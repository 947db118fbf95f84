"""List the effects of a script with the words of a description, for `auditor explain --command` and for examples."""

from collections.abc import Iterator, Mapping

from auditor.analysis.steps.context import Actions, JobContext, find_variables
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.secrets import is_confidential
from auditor.model.facts.actions import Trace
from auditor.model.place import At
from auditor.readers.shell.state import Command

Fields = dict[str, str]
_WAITS = {"": "false", "unknown": "unknown"}


def evaluate_script(script: str, workspace: Workspace, *given_secrets: str) -> tuple[list[Command], JobContext]:
    """Return the commands of a script, and a job that runs only this script. Its variables with names such as
    `API_TOKEN` are secrets too."""
    secrets = frozenset((*given_secrets, *filter(is_confidential, (each.name for each in find_variables(script)))))
    context = JobContext(identity="", variables={}, workspace=workspace, secrets=secrets, find_script=workspace.script)
    state = run_script(script, lambda line: At(source="command", line=line + 1), context)
    return state.commands, context


def list_effects(actions: Actions) -> list[Fields]:
    """Return the fields of each effect that have a value. Without any effect, return `effect: none`."""
    effects = [{name: _format(value) for name, value in each.items() if value != ""} for each in _list_fields(actions)]
    return list({tuple(each.items()): each for each in effects}.values()) or [{"effect": "none"}]


def _format(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else "unknown" if value is None else str(value)


def _describe_image(trace: Trace) -> str:
    return f"unknown (from {trace.text})" if trace.kind == "unknown" and trace.text else trace.text


def _list_fields(actions: Actions) -> Iterator[Mapping[str, object]]:
    for touch in actions.touches:
        yield {
            "effect": touch.verb,
            "tool": touch.tool,
            "environment": touch.environment,
            "namespace": touch.namespace,
            "cluster": touch.cluster,
            "name": touch.name,
            "images": " ".join(_describe_image(image.trace) for image in touch.images),
            "credentials": touch.credential,
            "platform": touch.platform or "",
            "wipe": touch.wipe or "",
            "builds": touch.builds_image or "",
            "waits": _WAITS.get(touch.waits, "true") if touch.waits or touch.verb == "deploy" else "",
        }
    for build in actions.builds:
        images = " ".join(f"{build.image}:{tag}" for tag in build.tags) or build.image
        yield {"effect": "build", "images": images, "pushes": build.pushes}
    for scan in actions.scans:
        fields = {
            "tool": scan.tool,
            "finds": scan.finds,
            "images": scan.target.text,
            "severities": ",".join(scan.severities),
        }
        yield {"effect": "scan", **fields, "blocks": scan.fails, "why": scan.why}
    yield from (
        {"effect": "check", "check": each.of, "blocks": each.blocks, "why": each.why} for each in actions.checks
    )
    yield from (
        {"effect": "publish", "images": f"{each.image}:{each.tag}"} for each in actions.publishes if each.by != "build"
    )
    yield from ({"effect": "upload", "tool": each.tool} for each in actions.uploads)
    yield from ({"effect": "sign", "tool": each.tool, "images": each.image} for each in actions.signs)
    yield from ({"effect": "attest", "tool": each.tool, "images": each.image} for each in actions.attests)
    yield from ({"effect": each.what, "tool": each.tool} for each in actions.tag_creations)
    yield from ({"effect": "dispatch", "name": each.name} for each in actions.dispatches)
    requests = (each for each in actions.probes if each.tool in HTTP_CLIENTS)
    yield from ({"effect": "request", "tool": each.tool, "blocks": each.fails} for each in requests)
    for unknown in actions.unknown_effects:
        program, *arguments = unknown.command.split() or [""]
        target = find_target(program, arguments)
        waits = _WAITS.get(target.waiting(arguments), "true") if target.waits else ""
        effect = "likely_deploy" if target.deploys else "unknown"
        yield {"effect": effect, "platform": target.platform if waits else "", "waits": waits, "why": unknown.message}
    reasons = [actions.unreadable_reason, *(each.message for each in actions.unknown_lists.values())]
    yield from ({"effect": "unknown", "why": reason} for reason in dict.fromkeys(reasons) if reason)

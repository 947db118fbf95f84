"""Receive check runs, code scanning uploads and comments, and validate them like GitHub. They are stored in
`Repository.received`."""

import base64
import gzip
import json
from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, Refused, need
from tests.servers.github.rest import REPO, route
from tests.servers.github.world import Repository

TEXT = 65_535
COMMENT = 65_536
AT_ONCE = 50
LEVELS = {"notice", "warning", "failure"}
OUTCOMES = {"action_required", "cancelled", "failure", "neutral", "success", "skipped", "stale", "timed_out"}


def _held(made: Repository, sort: str) -> list[dict[str, Any]]:
    return made.received.setdefault(sort, [])


def _unprocessable(reason: str) -> Refused:
    return Refused(422, f"Invalid request.\n\n{reason}")


def _output(made: dict[str, Any], sent: dict[str, Any]) -> None:
    """Add annotations to the existing ones, and replace everything else."""
    output = sent.get("output", {})
    annotations = output.get("annotations", [])
    if output and not (output.get("title") and output.get("summary")):
        raise _unprocessable('"title", "summary" weren\'t supplied.')
    if len(annotations) > AT_ONCE:
        raise _unprocessable(f"No more than {AT_ONCE} items are allowed; {len(annotations)} were supplied.")
    if len(output.get("summary", "").encode()) > TEXT:
        raise _unprocessable("summary exceeds a maximum bytesize of 65535")
    for one in annotations:
        if one["annotation_level"] not in LEVELS or not one["path"] or one["start_line"] < 1 or not one["message"]:
            raise _unprocessable("For 'annotations/0', an item is invalid.")
    made["output"] = {**output, "annotations": [*made.get("output", {}).get("annotations", []), *annotations]}


@route(f"POST {REPO}/check-runs")
def _check(call: Call) -> Any:
    made = call.repository()
    if call.token and not call.token.app:
        raise Refused(403, "You must authenticate via a GitHub App.")
    need(call, made, "checks", "write")
    if call.body["head_sha"] not in made.commits:
        raise _unprocessable("No commit found for SHA.")
    if call.body["conclusion"] not in OUTCOMES:
        raise _unprocessable("conclusion is not included in the list.")
    found = {"id": len(_held(made, "checks")) + 1, **call.body, "output": {}}
    _output(found, call.body)
    _held(made, "checks").append(found)
    return found


@route(f"PATCH {REPO}/check-runs/{{check_run_id}}")
def _more(call: Call) -> Any:
    made = call.repository()
    need(call, made, "checks", "write")
    found = _numbered(_held(made, "checks"), call.names["check_run_id"])
    _output(found, call.body)
    return found


def _numbered(held: list[dict[str, Any]], number: str) -> dict[str, Any]:
    found = next((one for one in held if str(one["id"]) == number), None)
    if found is None:
        raise Refused(404, "Not Found")
    return found


@route(f"POST {REPO}/code-scanning/sarifs")
def _upload(call: Call) -> Any:
    made = call.repository()
    need(call, made, "security_events", "write")
    if made.private and not made.settings.get("code_security"):
        raise Refused(403, "Code Security must be enabled for this repository to use code scanning.")
    if call.body["commit_sha"] not in made.commits:
        raise _unprocessable("commit not found")
    log = json.loads(gzip.decompress(base64.b64decode(call.body["sarif"])))
    found = {"id": str(len(_held(made, "uploads")) + 1), "ref": call.body["ref"], "log": log, "looks": 0}
    _held(made, "uploads").append(found)
    return {"id": found["id"], "url": "https://api.github.com/sarifs"}


@route(f"GET {REPO}/code-scanning/sarifs/{{sarif_id}}")
def _state(call: Call) -> Any:
    """Return pending for the first request, then complete; failed if a result has no location in a file."""
    found = _numbered(_held(call.repository(), "uploads"), call.names["sarif_id"])
    found["looks"] += 1
    if found["looks"] == 1:
        return {"processing_status": "pending"}
    placed = all(one.get("locations") for run in found["log"]["runs"] for one in run["results"])
    return (
        {"processing_status": "complete"}
        if placed
        else {"processing_status": "failed", "errors": ["expected at least one location"]}
    )


@route(f"GET {REPO}/issues/{{issue_number}}/comments")
def _comments(call: Call) -> Any:
    held = _held(call.repository(), "comments")
    return call.page([_shown(call, one) for one in held if str(one["issue"]) == call.names["issue_number"]])


def _shown(call: Call, one: dict[str, Any]) -> dict[str, Any]:
    return {**one, "user": views.user(call.world, one["author"])}


def _written(body: str) -> str:
    if not body.strip() or len(body) > COMMENT:
        raise _unprocessable("Body is too long (maximum is 65536 characters)")
    return body


@route(f"POST {REPO}/issues/{{issue_number}}/comments")
def _comment(call: Call) -> Any:
    made = call.repository()
    need(call, made, "pull_requests", "write")
    held = _held(made, "comments")
    text = _written(call.body["body"])
    held.append({"id": len(held) + 1, "issue": int(call.names["issue_number"]), "author": call.actor, "body": text})
    return _shown(call, held[-1])


@route(f"PATCH {REPO}/issues/comments/{{comment_id}}")
def _again(call: Call) -> Any:
    made = call.repository()
    need(call, made, "pull_requests", "write")
    found = _numbered(_held(made, "comments"), call.names["comment_id"])
    found["body"] = _written(call.body["body"])
    return _shown(call, found)

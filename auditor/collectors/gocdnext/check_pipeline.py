"""Checks for pipelines: errors in names, events, materials, services, notifications and the order of jobs."""

import re
from collections.abc import Iterator

from auditor.collectors.gocdnext import scalars
from auditor.collectors.gocdnext.build import build_material, build_service, non_null, non_null_items, read_texts
from auditor.collectors.gocdnext.graph import JobOrder
from auditor.collectors.gocdnext.pipeline import Pipeline, text_of
from auditor.collectors.gocdnext.plugins import NOTIFICATION_STAGE
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic, Text, position_of
from auditor.readers.text.yaml import Node
from auditor.words import clip

EVENTS = ("push", "pull_request", "tag", "manual", "cron", "upstream")
GIT_EVENTS = ("push", "pull_request", "tag")
NOTIFICATION_EVENTS = ("failure", "success", "always", "canceled")
_LABEL_KEY = re.compile(r"(?:[a-z0-9.-]{1,253}/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?")
_LABEL_VALUE = re.compile(r"(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?")
_MIN_POLL_INTERVAL, _MAX_POLL_INTERVAL = 60.0, 86_400.0
_MAX_SELECTORS = 20


def check(pipeline: Pipeline, root: Node) -> list[Diagnostic]:
    """Return the errors for which gocdnext rejects a pipeline, except wrong types and errors of single jobs."""
    return [
        *_check_names(pipeline),
        *_check_when(root.get("when")),
        *_check_materials(root, pipeline),
        *_check_services(root.get("services")),
        *_check_notifications(pipeline),
        *_check_order(pipeline),
    ]


def _check_names(pipeline: Pipeline) -> Iterator[Diagnostic]:
    if ":" in pipeline.name:
        yield Diagnostic("invalid-name", f'the pipeline name "{pipeline.name}" contains ":"', pipeline.at)
    for field, value, allowed in (
        ("concurrency", pipeline.concurrency, ("parallel", "serial")),
        ("supersede", pipeline.supersede, ("off", "branch", "pipeline")),
    ):
        if value not in allowed:
            yield Diagnostic("invalid-value", f"`{field}` must be one of {', '.join(allowed)}", pipeline.at)
    for stage in pipeline.stages:
        if stage.text == NOTIFICATION_STAGE:
            yield _invalid_value(stage, "is a reserved stage name", "reserved-name")


def _invalid_value(text: Text, problem: str, code: str = "invalid-value") -> Diagnostic:
    """Build a diagnostic for a value."""
    return Diagnostic(code, f'"{clip(text.text)}" {problem}', text.at)


def _check_when(when: Node | None) -> Iterator[Diagnostic]:
    if when is None:
        return
    for event in read_texts(when.get("event")):
        if event.text not in EVENTS:
            yield _invalid_value(event, f"is not a valid event; use {', '.join(EVENTS)}")
    status = when.get("status")
    if read_texts(status) and status is not None:
        yield Diagnostic("not-implemented", "`when.status` is not supported", position_of(status))
    for glob in read_texts(when.get("paths")):
        problem = _find_glob_error(glob.text)
        if problem:
            yield _invalid_value(glob, f"is not a valid path pattern: {problem}")


def _find_glob_error(pattern: str) -> str:
    """Return why gocdnext rejects a path pattern, or "" if it is valid."""
    if not pattern:
        return "it is empty"
    if pattern.startswith("/"):
        return "it is absolute"
    if ".." in pattern.split("/"):
        return "it leads out of the repository"
    depth, closed, index = 0, True, 0
    while index < len(pattern):
        character = pattern[index]
        if character == "\\":
            index += 1
            if index == len(pattern):
                return "it ends in a backslash"
        elif not closed:
            closed = character == "]"
        elif character == "[":
            closed = False
        elif character in "{}":
            depth += 1 if character == "{" else -1
            if depth < 0:
                return "`}` has no matching `{`"
        index += 1
    return "" if closed and not depth else "a bracket or brace is not closed"


def _check_materials(root: Node, pipeline: Pipeline) -> Iterator[Diagnostic]:
    for node in root.children("materials"):
        if not node.is_null and build_material(node) is None:
            yield Diagnostic(
                "invalid-material", "a material must be one of git, upstream, cron, manual", position_of(node)
            )
    for declared in pipeline.materials:
        for event in declared.on:
            if event.text not in GIT_EVENTS:
                yield _invalid_value(event, f"is not a valid event of a git material; use {', '.join(GIT_EVENTS)}")
        interval = declared.fields.get("poll_interval")
        if interval is not None and interval.text.strip():
            seconds = scalars.duration(interval.text.strip())
            if seconds is None or not _MIN_POLL_INTERVAL <= seconds <= _MAX_POLL_INTERVAL:
                yield _invalid_value(interval, "is not an interval between 1m and 24h")


def _check_services(services: Node | None) -> Iterator[Diagnostic]:
    for node in non_null_items(services):
        if not node.raw_text_at("image").strip():
            yield Diagnostic("missing-key", "a service requires `image`", position_of(node))
        elif not build_service(node).name:
            yield Diagnostic("missing-key", "a service with this image requires `name`", position_of(node))
        selectors, tolerations = node.get("node_selector"), node.get("tolerations")
        pairs = list(node.pairs("node_selector"))
        if len(pairs) > _MAX_SELECTORS and selectors is not None:
            yield Diagnostic("too-many", f"more than {_MAX_SELECTORS} node selectors", position_of(selectors))
        for key, value in pairs:
            if not _LABEL_KEY.fullmatch(key) or not _LABEL_VALUE.fullmatch(value.text):
                yield Diagnostic("invalid-value", f'"{clip(key)}" is not a valid node selector', position_of(value))
        entries = non_null_items(tolerations)
        if len(entries) > _MAX_SELECTORS and tolerations is not None:
            yield Diagnostic("too-many", f"more than {_MAX_SELECTORS} tolerations", position_of(tolerations))
        for entry in entries:
            if problem := _find_toleration_error(entry):
                yield Diagnostic("invalid-value", problem, position_of(entry))


def _find_toleration_error(node: Node) -> str:
    """Return why gocdnext rejects a toleration, or "" if it is valid."""
    key, operator, value, effect = map(node.text_at, ("key", "operator", "value", "effect"))
    if operator not in {"", "Equal", "Exists"} or effect not in {"", "NoSchedule", "PreferNoSchedule", "NoExecute"}:
        return "a toleration has an invalid operator or effect"
    if operator == "Exists" and value:
        return "a toleration with the operator Exists cannot have a value"
    has_valid_key = _LABEL_KEY.fullmatch(key) if key else operator == "Exists"
    if not (has_valid_key and _LABEL_VALUE.fullmatch(value)):
        return "a toleration has an invalid key or value"
    seconds = non_null(node.get("toleration_seconds"))
    if seconds is not None and (effect != "NoExecute" or (scalars.lenient_integer(seconds) or 0) < 0):
        return "`toleration_seconds` requires the effect NoExecute and must not be negative"
    return ""


def _check_notifications(pipeline: Pipeline) -> Iterator[Diagnostic]:
    for notification in pipeline.notifications or ():
        moment = notification.on
        if moment is None or moment.text.strip().lower() not in NOTIFICATION_EVENTS:
            at = moment.at if moment is not None else notification.at
            yield Diagnostic(
                "invalid-value", f"`on` of a notification must be one of {', '.join(NOTIFICATION_EVENTS)}", at
            )
        if not text_of(notification.uses).strip():
            yield Diagnostic("missing-key", "a notification requires `uses`", notification.at)


def _check_order(pipeline: Pipeline) -> Iterator[Diagnostic]:
    """Check stages and `needs`: missing or undeclared stages, unknown jobs, jobs of later stages, and cycles."""
    position = {stage.text: index for index, stage in enumerate(pipeline.stages)}
    earlier, may_have_cycle = set[str](), False  # a cycle has a job that needs a later one in the file
    for job in pipeline.jobs.values():
        earlier.add(job.name)
        stage_name = text_of(job.stage)
        if stage_name not in position:
            at: At = job.stage.at if job.stage is not None else job.at
            problem = (
                f'the stage "{clip(stage_name)}" of job "{job.name}" is not in `stages`'
                if stage_name
                else f'job "{job.name}" has no stage'
            )
            yield Diagnostic("unknown-stage", problem, at)
        for need in job.needs:
            other, may_have_cycle = pipeline.jobs.get(need.text), may_have_cycle or need.text not in earlier
            if need.text == job.name:
                yield Diagnostic("needs-itself", f'job "{job.name}" needs itself', need.at)
            elif other is None:
                problem = f'job "{job.name}" needs "{clip(need.text)}", which is not a job of this pipeline'
                yield Diagnostic("needs-unknown", problem, need.at)
            elif stage_name in position and other.stage and position.get(other.stage.text, -1) > position[stage_name]:
                problem = f'job "{job.name}" needs "{need.text}", which is in a later stage'
                yield Diagnostic("needs-later", problem, need.at)
    in_cycles = JobOrder(pipeline).jobs_in_cycles() if may_have_cycle else ()
    for name in in_cycles:
        if name not in {need.text for need in pipeline.jobs[name].needs}:
            yield Diagnostic("needs-cycle", f'job "{name}" needs itself through other jobs', pipeline.jobs[name].at)

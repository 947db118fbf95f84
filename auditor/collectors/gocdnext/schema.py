"""The keys and value types of a pipeline file, as data. `validate` checks documents against this schema.

A shape is the name of a scalar type (`text`, `integer`, `number`, `boolean`, `any`), a `ListOf`, a `MapOf`, a
`KeyedMap` or an `Either`. Null is valid everywhere and means absent.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from msgspec import Struct

from auditor.collectors.gocdnext import Version


class ListOf(Struct, frozen=True):
    """A list whose items have the same shape."""

    item: Shape


class MapOf(Struct, frozen=True):
    """A mapping with any keys, whose values have the same shape."""

    value: Shape


class KeyedMap(Struct, frozen=True):
    """A mapping with a fixed set of keys."""

    title: str
    keys: Mapping[str, Shape]
    corrections: Mapping[str, str] = {}
    """Unknown key -> the key that was probably intended."""
    lenient: bool = False
    """Whether gocdnext decodes this mapping key by key: then the last of two equal keys applies, and `<<` is not
    supported."""


class Either(Struct, frozen=True):
    """A value that can be a scalar, a list or a mapping, each with its own shape. None: not allowed."""

    scalar: str | None = None
    list: ListOf | None = None
    map: KeyedMap | MapOf | None = None


Shape = str | ListOf | MapOf | KeyedMap | Either

TEXTS, TEXT_MAP = ListOf("text"), MapOf("text")

APPROVAL: dict[str, Shape] = {
    "approvers": TEXTS,
    "approver_groups": TEXTS,
    "required": "integer",
    "quorum_by_label": MapOf("integer"),
    "description": "text",
}
TARGET = KeyedMap(
    "deploy.target", {"cluster": "text", "application": "text", "namespace": "text", "sync_mode": "text"}, lenient=True
)
DEPLOY = KeyedMap(
    "deploy",
    {"environment": "text", "version": "text", "revision": "text", "target": TARGET},
    {"env": "environment"},
    lenient=True,
)
OUTPUT = KeyedMap("outputs", {"env": "text", "masked": "boolean"}, {"mask": "masked", "env_var": "env"}, lenient=True)
ID_TOKEN = KeyedMap("id_tokens", {"aud": Either(scalar="text", list=TEXTS)}, {"audience": "aud"}, lenient=True)
ARTIFACTS = KeyedMap("artifacts", {"paths": TEXTS, "optional": TEXTS, "expire_in": "text", "when": "text"})
PARALLEL = KeyedMap("parallel", {"matrix": ListOf(MapOf(TEXTS)), "count": "integer"})
AMOUNT = KeyedMap("resources", {"cpu": "text", "memory": "text"})
WHEN = KeyedMap(
    "when",
    {"status": TEXTS, "branch": TEXTS, "event": TEXTS, "paths": TEXTS},
    {"branches": "branch", "events": "event", "path": "paths"},
)

JOB: dict[str, Shape] = {
    "stage": "text",
    "image": "text",
    "extends": "text",
    "needs": TEXTS,
    "script": TEXTS,
    "settings": TEXT_MAP,
    "uses": "text",
    "with": TEXT_MAP,
    "variables": TEXT_MAP,
    "cache": ListOf(KeyedMap("cache", {"key": "text", "paths": TEXTS})),
    "artifacts": ARTIFACTS,
    "needs_artifacts": ListOf(
        KeyedMap("needs_artifacts", {"from_job": "text", "from_pipeline": "text", "paths": TEXTS, "dest": "text"})
    ),
    "test_reports": TEXTS,
    "coverage_report": KeyedMap("coverage_report", {"path": "text", "format": "text", "fail_under": "number"}),
    "parallel": PARALLEL,
    "rules": ListOf(KeyedMap("rules", {"if": "text", "changes": TEXTS, "exists": TEXTS, "when": "text"})),
    "when": WHEN,
    "timeout": "text",
    "retry": "integer",
    "secrets": TEXTS,
    "tags": TEXTS,
    "agent": KeyedMap("agent", {"profile": "text", "tags": TEXTS}),
    "resources": KeyedMap("resources", {"requests": AMOUNT, "limits": AMOUNT}),
    "docker": "boolean",
    "cluster": "text",
    "outputs": MapOf(Either(scalar="text", map=OUTPUT)),
    "id_tokens": MapOf(ID_TOKEN),
    "deploy": DEPLOY,
    "environment": "any",
}
JOB_CORRECTIONS = {
    "oidc": "id_tokens",
    "strategy": "parallel",
    "matrix": "parallel",
    "env": "variables",
    "depends_on": "needs",
    "run": "script",
    "groups": "approval.approver_groups",
}
APPROVAL_CORRECTIONS = {"groups": "approver_groups", "quorum": "required", "users": "approvers"}

SERVICE = KeyedMap(
    "services",
    {
        "name": "text",
        "image": "text",
        "env": TEXT_MAP,
        "command": TEXTS,
        "node_selector": TEXT_MAP,
        "tolerations": ListOf(
            KeyedMap(
                "tolerations",
                {"key": "text", "operator": "text", "value": "text", "effect": "text", "toleration_seconds": "integer"},
            )
        ),
    },
)
MATERIAL = KeyedMap(
    "materials",
    {
        "git": KeyedMap(
            "materials.git",
            {
                "url": "text",
                "branch": "text",
                "on": TEXTS,
                "auto_register_webhook": "boolean",
                "secret_ref": "text",
                "poll_interval": "text",
            },
        ),
        "upstream": KeyedMap("materials.upstream", {"pipeline": "text", "stage": "text", "status": "text"}),
        "cron": KeyedMap("materials.cron", {"expression": "text"}),
        "manual": "boolean",
    },
)
FILE: dict[str, Shape] = {
    "version": "text",
    "name": "text",
    "include": ListOf(KeyedMap("include", {"local": "text", "remote": "text", "template": "text"})),
    "materials": ListOf(MATERIAL),
    "stages": TEXTS,
    "variables": TEXT_MAP,
    "template": "text",
    "concurrency": "text",
    "supersede": "text",
    "when": WHEN,
    "services": ListOf(SERVICE),
    "notifications": ListOf(
        KeyedMap("notifications", {"on": "text", "uses": "text", "with": TEXT_MAP, "secrets": TEXTS})
    ),
}


@cache
def file_schema(version: Version) -> KeyedMap:
    """Return the schema of a pipeline file for a version of gocdnext."""
    job, approval, top = dict(JOB), dict(APPROVAL), dict(FILE)
    if version == "documented":
        approval["exclude_pr_author"] = "boolean"
        job["oidc"] = KeyedMap("oidc", {"audience": "text"})
        job["strategy"] = KeyedMap("strategy", {"matrix": Either(list=ListOf(MapOf(TEXTS)), map=MapOf(TEXTS))})
        job["artifacts"] = Either(list=TEXTS, map=ARTIFACTS)
        top["services"] = Either(list=ListOf(SERVICE), map=MapOf(SERVICE))
    job["approval"] = KeyedMap("approval", approval, APPROVAL_CORRECTIONS)
    top["jobs"] = MapOf(KeyedMap("job", job, JOB_CORRECTIONS))
    return KeyedMap(
        "pipeline", top, {"on": "when", "job": "jobs", "stage": "stages", "triggers": "when", "env": "variables"}
    )

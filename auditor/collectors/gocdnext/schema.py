"""The keys and value types of a pipeline file, as data. `validate` checks documents against this schema.

A shape is the name of a scalar type (`text`, `integer`, `number`, `boolean`, `any`), a `ListOf`, a `MapOf`, a
`KeyedMap` or an `Either`. Null is valid everywhere and means absent.
"""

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

    keys: Mapping[str, Shape]
    corrections: Mapping[str, str] = {}
    """Unknown key -> the key that was probably intended."""
    lenient: bool = False
    """Whether gocdnext decodes this mapping key by key: then the last of two equal keys applies, and `<<` is not
    supported."""
    rejected: tuple[str, ...] = ()
    """Beginnings of other keys that gocdnext is known to reject."""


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
TARGET = KeyedMap({"cluster": "text", "application": "text", "namespace": "text", "sync_mode": "text"}, lenient=True)
DEPLOY = KeyedMap(
    {"environment": "text", "version": "text", "revision": "text", "target": TARGET},
    {"env": "environment"},
    lenient=True,
)
OUTPUT = KeyedMap({"env": "text", "masked": "boolean"}, {"mask": "masked", "env_var": "env"}, lenient=True)
ID_TOKEN = KeyedMap({"aud": Either(scalar="text", list=TEXTS)}, {"audience": "aud"}, lenient=True)
ARTIFACTS = KeyedMap({"paths": TEXTS, "optional": TEXTS, "expire_in": "text", "when": "text"})
PARALLEL = KeyedMap({"matrix": ListOf(MapOf(TEXTS)), "count": "integer"})
AMOUNT = KeyedMap({"cpu": "text", "memory": "text"})
WHEN = KeyedMap(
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
    "cache": ListOf(KeyedMap({"key": "text", "paths": TEXTS})),
    "artifacts": ARTIFACTS,
    "needs_artifacts": ListOf(KeyedMap({"from_job": "text", "from_pipeline": "text", "paths": TEXTS, "dest": "text"})),
    "test_reports": TEXTS,
    "coverage_report": KeyedMap({"path": "text", "format": "text", "fail_under": "number"}),
    "parallel": PARALLEL,
    "rules": ListOf(KeyedMap({"if": "text", "changes": TEXTS, "exists": TEXTS, "when": "text"})),
    "when": WHEN,
    "timeout": "text",
    "retry": "integer",
    "secrets": TEXTS,
    "tags": TEXTS,
    "agent": KeyedMap({"profile": "text", "tags": TEXTS}),
    "resources": KeyedMap({"requests": AMOUNT, "limits": AMOUNT}),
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
    {
        "name": "text",
        "image": "text",
        "env": TEXT_MAP,
        "command": TEXTS,
        "node_selector": TEXT_MAP,
        "tolerations": ListOf(
            KeyedMap(
                {"key": "text", "operator": "text", "value": "text", "effect": "text", "toleration_seconds": "integer"},
            )
        ),
    },
)
MATERIAL = KeyedMap(
    {
        "git": KeyedMap(
            {
                "url": "text",
                "branch": "text",
                "on": TEXTS,
                "auto_register_webhook": "boolean",
                "secret_ref": "text",
                "poll_interval": "text",
            },
        ),
        "upstream": KeyedMap({"pipeline": "text", "stage": "text", "status": "text"}),
        "cron": KeyedMap({"expression": "text"}),
        "manual": "boolean",
    },
)
FILE: dict[str, Shape] = {
    "version": "text",
    "name": "text",
    "include": ListOf(KeyedMap({"local": "text", "remote": "text", "template": "text"})),
    "materials": ListOf(MATERIAL),
    "stages": TEXTS,
    "variables": TEXT_MAP,
    "template": "text",
    "concurrency": "text",
    "supersede": "text",
    "when": WHEN,
    "services": ListOf(SERVICE),
    "notifications": ListOf(KeyedMap({"on": "text", "uses": "text", "with": TEXT_MAP, "secrets": TEXTS})),
}
FILE_CORRECTIONS = {"on": "when", "job": "jobs", "stage": "stages", "triggers": "when", "env": "variables"}


@cache
def file_schema(version: Version) -> KeyedMap:
    """Return the schema of a pipeline file for a version of gocdnext."""
    job, approval, top = dict(JOB), dict(APPROVAL), dict(FILE)
    if version == "documented":
        approval["exclude_pr_author"] = "boolean"
        job["oidc"] = KeyedMap({"audience": "text"})
        job["strategy"] = KeyedMap({"matrix": Either(list=ListOf(MapOf(TEXTS)), map=MapOf(TEXTS))})
        job["artifacts"] = Either(list=TEXTS, map=ARTIFACTS)
        top["services"] = Either(list=ListOf(SERVICE), map=MapOf(SERVICE))
    job["approval"] = KeyedMap(approval, APPROVAL_CORRECTIONS, rejected=("exclude_pr_author",))
    top["jobs"] = MapOf(KeyedMap(job, JOB_CORRECTIONS))
    return KeyedMap(top, FILE_CORRECTIONS, rejected=("x-",))

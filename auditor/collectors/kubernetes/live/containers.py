"""Selects what is kept of a container. Its command and its environment often contain secrets."""

from typing import Any

from auditor.analysis.kubernetes.container_migrations import find_unsafe_migration
from auditor.analysis.rollouts.metrics import NO_OPERATION
from auditor.collectors.kubernetes.connaisseur.engine import FLAGS
from auditor.collectors.kubernetes.kyverno.controller import SWITCHES, VARIABLES
from auditor.collectors.kubernetes.kyverno.exceptions import NAMESPACE
from auditor.collectors.kubernetes.live.field_rules import fields, keep, select
from auditor.collectors.kubernetes.workloads import UNSAFE_MIGRATION
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument

_COMMAND = ("command", "args")
_OPTIONS = frozenset({NAMESPACE, "webhook-name", "mesh-provider"})
"""Flags with a value that configure Kyverno, policy-controller and Flagger."""
_VARIABLES = frozenset({"INIT_CONFIG", *FLAGS, *VARIABLES})
"""Environment variables that configure admission controllers."""
_CONTAINER = fields(f"name image {UNSAFE_MIGRATION}")


def select_containers(containers: Any) -> list[dict[str, Any]]:
    """Return the names and images of containers. Of their commands, only flags of controllers and the name of an unsafe
    migration remain."""
    return [_select_container(container) for container in containers or ()]


def select_controller_containers(containers: Any) -> list[dict[str, Any]]:
    """Return the containers of an admission controller, with the settings in their environment."""
    return [_select_container(container) | _select_environment(container) for container in containers or ()]


def select_metric_containers(containers: Any) -> list[dict[str, Any]]:
    """Return the containers of a Job that measures a metric. Only a command that cannot fail is kept."""
    return [
        select(container, _CONTAINER)
        | {"command": words if NO_OPERATION.fullmatch(" ".join(words := _list_words(container))) else [redact.MARK]}
        for container in containers or ()
    ]


def _list_words(container: Any) -> list[str]:
    return [str(word) for key in _COMMAND for word in container.get(key) or ()]


def _select_container(container: Any) -> dict[str, Any]:
    kept: dict[str, Any] = select(container, _CONTAINER)
    if words := _list_words(container):
        if flags := _select_flags(words):
            kept["args"] = flags
        command = {key: container[key] for key in ("name", "image", *_COMMAND) if key in container}
        if migration := find_unsafe_migration(ResponseDocument("", command).tree()):
            kept[UNSAFE_MIGRATION] = redact.remove_secrets(migration)
    return kept


def _select_flags(words: list[str]) -> list[str]:
    return [
        keep(word)
        for previous, word in zip(["", *words], words, strict=False)
        if _name_flag(word.partition("=")[0]) in _OPTIONS | SWITCHES or _name_flag(previous) in _OPTIONS
    ]


def _name_flag(word: str) -> str:
    return word.lstrip("-") if word.startswith("-") else ""


def _select_environment(container: Any) -> dict[str, Any]:
    variables = [variable for variable in container.get("env") or () if variable.get("name") in _VARIABLES]
    environment = {"env": variables, "envFrom": container.get("envFrom")}
    kept = select(environment, fields("env.name env.value envFrom.configMapRef.name"))
    return {key: value for key, value in kept.items() if value}

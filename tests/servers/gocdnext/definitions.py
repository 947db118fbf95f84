"""Pipeline definitions: what gocdnext keeps of a file, and the YAML that it reconstructs.

This module does not use the parser of `auditor`, so that a mistake there cannot cancel itself out. It checks only the
keys and the quorum of gates, and expects all other parts of a file to be valid.
"""

import re
from typing import Any, ClassVar

import yaml

from tests.servers.gocdnext.state import Json, Refused

_APPROVAL_KEYS = ("approvers", "approver_groups", "required", "quorum_by_label", "description")
_PIPELINE_KEYS = ("name", "concurrency", "supersede", "when", "stages", "variables", "materials", "services", "jobs")
_JOB_KEYS = (
    *("stage", "image", "needs", "script", "settings", "uses", "with", "variables", "cache", "artifacts"),
    *("needs_artifacts", "parallel", "timeout", "secrets", "tags", "agent", "resources", "docker", "cluster"),
    *("approval", "deploy", "environment"),
)
_ONLY_FROM_PARENT = ("deploy", "cluster", "outputs", "id_tokens", "agent", "resources", "coverage_report")
_MAPS = ("settings", "with", "variables")


class _Loader(yaml.CSafeLoader):
    """Keeps all scalars except null as text."""

    yaml_implicit_resolvers: ClassVar[dict[Any, Any]] = {  # type: ignore[misc]
        first: [(tag, pattern) for tag, pattern in resolvers if tag.endswith((":null", ":merge"))]
        for first, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items()
    }


class _Dumper(yaml.SafeDumper):
    """Writes short lists on one line, and texts with several lines as blocks."""

    def ignore_aliases(self, data: Any) -> bool:
        return True

    def represent_sequence(self, tag: str, sequence: Any, flow_style: bool | None = None) -> yaml.SequenceNode:
        short = len(sequence) <= 6 and all(isinstance(item, str) and len(item) <= 64 for item in sequence)
        return super().represent_sequence(tag, sequence, short)

    def represent_scalar(self, tag: str, value: Any, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "|" if "\n" in value else style)


def parse(file_name: str, text: str) -> Json:
    """Return the definition in the first document of a file. Raises Refused for invalid YAML and invalid gates."""
    try:
        file = next(yaml.load_all(text, _Loader), None)
    except yaml.YAMLError as error:
        raise Refused(400, f"{file_name}: yaml decode: {error}") from error
    if not isinstance(file, dict):
        raise Refused(400, f"{file_name}: yaml decode: no pipeline")
    jobs = {name: _extend(name, file["jobs"]) for name in file["jobs"] if not name.startswith(".")}
    order = sorted(jobs, key=lambda name: (file["stages"].index(jobs[name]["stage"]), name))
    return file | {
        "name": file.get("name") or file_name.rpartition(".")[0],
        "jobs": {name: _normalize_job(f"{file_name}: job {name}", jobs[name]) for name in order},
    }


def with_policies(definition: Json, policies: list[Json]) -> Json:
    """Return a definition with the stages and jobs of the enabled compliance policies."""
    stages, jobs = list(definition["stages"]), dict(definition["jobs"])
    for policy in (policy for policy in policies if policy["enabled"]):
        added = parse("policy.yaml", policy["config_yaml"])
        before, after = policy["position_before"], policy["position_after"]
        index = stages.index(before) if before in stages else stages.index(after) + 1 if after in stages else 0
        stages[index:index] = [stage for stage in added["stages"] if stage not in stages]
        jobs = added["jobs"] | jobs
    return definition | {
        "stages": stages,
        "jobs": dict(sorted(jobs.items(), key=lambda job: stages.index(job[1]["stage"]))),
    }


def reconstruct(definition: Json) -> str:
    """Return the YAML of `GET /pipelines/ID/yaml`, which lacks parts of the file."""
    shown = definition | {
        "when": _pick(definition.get("when") or {}, ("branch", "event", "paths")),
        "variables": _sort(definition.get("variables")),
        "materials": [_reconstruct_material(material) for material in definition.get("materials") or ()],
        "jobs": {name: _reconstruct_job(job) for name, job in definition["jobs"].items()},
    }
    return yaml.dump(_pick(shown, _PIPELINE_KEYS), Dumper=_Dumper, sort_keys=False, width=10_000, allow_unicode=True)


def plugin_image(uses: str) -> str:
    """Return the image of a plugin: `NAME@v1` becomes `NAME:v1`, and a digest stays."""
    return uses if "@sha256:" in uses else uses.replace("@", ":")


def _extend(name: str, jobs: Json) -> Json:
    job = {key: value for key, value in jobs[name].items() if value is not None}
    if "extends" not in job:
        return job
    parent = _extend(job["extends"], jobs)
    parent.pop("environment", None)
    own = {key: value for key, value in job.items() if key not in _ONLY_FROM_PARENT}
    return parent | own | {key: parent.get(key, {}) | own[key] for key in _MAPS if key in own}


def _normalize_job(place: str, job: Json) -> Json:
    if "approval" not in job:
        return job
    approval = job["approval"]
    if unknown := [key for key in approval if key not in _APPROVAL_KEYS]:
        raise Refused(400, f"{place}: unknown field {unknown[0]}")
    required = int(approval.get("required") or 0) or 1
    entries = len(approval.get("approvers") or ()) + len(approval.get("approver_groups") or ())
    if 0 < entries < required:
        raise Refused(400, f"{place}: {required} votes are required, but the lists have {entries} entries")
    labels = {label.lower(): int(votes) for label, votes in _sort(approval.get("quorum_by_label")).items()}
    return job | {"approval": approval | {"required": required, "quorum_by_label": labels}}


def _reconstruct_job(job: Json) -> Json:
    shown = job | {key: _sort(job.get(key)) for key in _MAPS}
    shown["script"] = "\n".join(job["script"]).split("\n") if job.get("script") else []
    shown["docker"] = job.get("docker") == "true"
    shown["artifacts"] = _pick(job.get("artifacts", {}), ("paths", "optional", "when"))
    shown["agent"] = _pick(job.get("agent", {}), ("profile",))
    shown["tags"] = list(dict.fromkeys([*job.get("tags", ()), *job.get("agent", {}).get("tags", ())]))
    shown["parallel"] = _pick(job.get("parallel", {}), ("matrix",))
    shown["timeout"] = _format_timeout(job.get("timeout", "")) if "approval" in job else ""
    if "approval" in job:
        shown["approval"] = _pick(job["approval"], _APPROVAL_KEYS)
    if shown["settings"] and not shown["script"] and "uses" not in job:
        shown |= {"uses": job["image"], "with": shown["settings"], "image": "", "settings": {}}
    shown["uses"] = plugin_image(shown.get("uses", ""))
    return _pick(shown, _JOB_KEYS)


def _reconstruct_material(material: Json) -> Json:
    if "git" in material:
        git = {"branch": "main", "on": ["push"]} | material["git"]
        git["auto_register_webhook"] = git.get("auto_register_webhook") == "true"
        return {"git": _pick(git, ("url", "branch", "on", "auto_register_webhook", "secret_ref"))}
    if "upstream" in material:
        return {"upstream": _pick({"status": "success"} | material["upstream"], ("pipeline", "stage", "status"))}
    return {"manual": True} if "manual" in material else material


def _format_timeout(text: str) -> str:
    """Format a duration like Go: `72h` becomes `72h0m0s`."""
    if text in ("", "never", "off"):
        return text and "never"
    units = {"h": 3600, "m": 60, "s": 1}
    total = int(sum(float(number) * units[unit] for number, unit in re.findall(r"([\d.]+)([hms])", text)))
    return f"{total // 3600}h{total // 60 % 60}m{total % 60}s".removeprefix("0h")


def _pick(values: Json, keys: tuple[str, ...]) -> Json:
    """Return the values that are not empty, in the order of `keys`."""
    return {key: values[key] for key in keys if values.get(key)}


def _sort(values: Json | None) -> Json:
    return dict(sorted((values or {}).items()))

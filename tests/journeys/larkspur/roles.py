"""Decide which jobs AWS lets assume their role. This uses no code of `auditor`."""

import json
import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase

import yaml

from tests.journeys.clone import Clone


def list_rejected(clones: Mapping[str, Clone]) -> list[str]:
    """Return the jobs whose token the trust policy of their role does not accept."""
    roles = re.findall(r'(?s)\n  name = "(\S+)".*?:sub" = (\[.*?\]|"\S+")', clones["terraform"].read("prod/github.tf"))
    accepted = {role: json.loads(value if value.startswith("[") else f"[{value}]") for role, value in roles}
    logins = [login for clone in clones.values() for login in _list_logins(clone)]
    assert len(logins) >= 6
    return [job for job, role, subject in logins if not any(fnmatchcase(subject, each) for each in accepted[role])]


def _list_logins(clone: Clone) -> Iterator[tuple[str, str, str]]:
    """Yield each job with its role, and the subject of its token."""
    for path in sorted(clone.folder.glob(".github/workflows/*.yml")):
        workflow = yaml.safe_load(path.read_text())
        for name, job in workflow["jobs"].items():
            for role in re.findall(r":role/([\w-]+)", str(job)):
                subject = f"repo:{clone.team.repository}:{_find_context(workflow, job)}"
                yield f"{clone.remote.name}/{path.name}/{name}", role, subject


def _find_context(workflow: dict, job: dict) -> str:
    if "environment" in job:
        return f"environment:{job['environment']}"
    if "pull_request" in job.get("if", ""):
        return "pull_request"
    return "ref:refs/tags/v1" if "tags" in workflow[True]["push"] else "ref:refs/heads/main"  # `on` is read as True

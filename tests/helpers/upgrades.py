"""Upgrade the waivers and the baseline in the current folder."""

from typing import Any

from auditor import api
from auditor.api.collection import collect_project
from auditor.api.projects import load_project
from auditor.api.upgrade.entries import Outcome, upgrade_entries


def upgrade(**options: Any) -> Outcome:
    """Upgrade the entries with these options of `Runtime` (default: offline)."""
    with api.Runtime(**(options or {"offline": True})) as runtime:
        project = load_project(None, runtime)
        return upgrade_entries(None, runtime, probe=False, project=project, evidence=collect_project(project, runtime))

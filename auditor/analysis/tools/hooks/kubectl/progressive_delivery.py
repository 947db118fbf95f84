"""Determine whether a repository may use Argo Rollouts or Flagger, for which `kubectl rollout status` does not wait."""

import re

from auditor.analysis.steps.files.workspace import MAX_SETTINGS, Workspace
from auditor.readers.folders import walk
from auditor.readers.text import files

MAX_FILES = 5000
_KIND = re.compile(rb"""kind["']?:[^\n]{0,200}\b(?:Rollout|Canary)\b""")


def may_have_rollouts(workspace: Workspace) -> bool:
    """Return whether a manifest or template in the repository contains a Rollout or Canary, or has too many to search."""
    if workspace.has_rollouts is None:
        root = workspace.roots[0]
        paths = [
            each for each in walk(root) if not isinstance(each, tuple) and each.suffix in {".yaml", ".yml", ".tpl"}
        ]
        # The source `kubernetes` reports manifests that cannot be read.
        found = (files.contains(path, _KIND, root=root, limit=MAX_SETTINGS) for path in paths)
        workspace.has_rollouts = len(paths) > MAX_FILES or any(found)
    return workspace.has_rollouts

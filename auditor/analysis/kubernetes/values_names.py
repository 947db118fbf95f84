"""Recognize the values files of a Helm chart by their paths."""

from posixpath import splitext

from auditor.analysis.vocabulary.stages import CLEAR_PRODUCTION_WORDS

SUFFIXES = frozenset({".yaml", ".yml"})
VALUES_FOLDERS = frozenset({"values", "env", "envs", "environment", "environments"})
"""Folders in or beside a chart that contain a values file for each environment."""


def is_named_like_values(path: str) -> bool:
    """Return whether a file may contain values. `path` is relative to the chart."""
    stem, suffix = splitext(path)
    return suffix in SUFFIXES and (
        stem in CLEAR_PRODUCTION_WORDS or "values" in stem.lower() or path.partition("/")[0] in VALUES_FOLDERS
    )

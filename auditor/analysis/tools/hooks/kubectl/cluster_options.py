"""The options that kubectl, Helm and helmfile share."""

from __future__ import annotations

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "cluster_options.yaml")

CONNECTION = _LISTS.words("connection_options")
HELM = CONNECTION | _LISTS.words("helm_options")
ALIASES = {"-n": "--namespace"}

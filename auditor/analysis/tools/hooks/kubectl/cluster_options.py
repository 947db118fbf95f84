"""The options that kubectl, Helm and helmfile share."""

from auditor.analysis.tools.loading import require_program
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "cluster_options.yaml")

CONNECTION = _LISTS.words("connection_options")
HELM = CONNECTION | require_program("helm").options
ALIASES = {"-n": "--namespace"}

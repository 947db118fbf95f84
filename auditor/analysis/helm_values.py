"""The values of Helm charts that the evidence can contain, because they cannot be secrets."""

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "helm_values.yaml")

PUBLIC_VALUES = _LISTS.words("public_values")

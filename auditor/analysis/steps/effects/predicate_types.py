"""Define the short names of predicate types in cosign, and in tools that use cosign."""

from auditor.readers.text.word_lists import WordLists

# cosign, pkg/cosign/attestation and cmd/cosign/cli/options/predicate.go
COSIGN_TYPES = WordLists(__file__, "predicate_types.yaml").mapping("cosign_types")
"""Short name -> predicate type in the statement. Other names are used unchanged."""

"""Define the words for stages, purposes and secrets that the analysis recognizes in names."""

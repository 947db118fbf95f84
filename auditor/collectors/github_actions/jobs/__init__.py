"""Build the facts of jobs: their variants, targets, order and results."""

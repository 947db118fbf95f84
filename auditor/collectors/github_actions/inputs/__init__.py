"""Determine the inputs of a job, and who can choose them."""

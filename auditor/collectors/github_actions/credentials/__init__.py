"""Determine the secrets, tokens and roles that a job receives, and how its steps use them."""

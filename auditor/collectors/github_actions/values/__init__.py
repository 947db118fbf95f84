"""Determine the values of expressions, variables and outputs."""

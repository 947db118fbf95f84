"""Add descriptions, steps and examples to results."""

"""Evaluate the steps of a job in order."""

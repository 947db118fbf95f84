"""Evaluate the script of a job, and follow values through its commands."""

"""Recognize secrets, and find those that a command loads or exposes."""

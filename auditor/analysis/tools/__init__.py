"""Describe what each tool does: its programs, its actions and their effects."""

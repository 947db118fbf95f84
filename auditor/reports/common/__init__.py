"""Texts, views and helpers that several report formats share."""

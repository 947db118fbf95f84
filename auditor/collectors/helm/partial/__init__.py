"""Determine what a chart contains if Helm cannot render it."""

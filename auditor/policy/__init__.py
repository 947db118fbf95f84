"""Load policies, evaluate controls with them, and assemble the report."""

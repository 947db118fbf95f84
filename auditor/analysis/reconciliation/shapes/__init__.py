"""The shapes that are known to be safe, in one YAML file for each mark. Any other shape gives a question."""

"""The closed lists of what is known to be safe, one YAML file for each mark."""

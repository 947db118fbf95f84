"""Finds the people who can change production workloads directly, in manifests and in running clusters."""

"""Determine which folders reach a cluster, and how Argo CD and Flux change their objects."""

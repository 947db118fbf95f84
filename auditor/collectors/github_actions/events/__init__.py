"""Determine which events start a workflow, and divide the workflow into pipelines."""

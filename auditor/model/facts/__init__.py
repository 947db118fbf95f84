"""The records of all fact types. A new fact type needs a record here and a field in `auditor.model.evidence`.

Each fact belongs to one container: a repository, a cluster or the organization. Its ID is a path below the container.

To add a field, see docs/contributing/controls.md#add-a-field.
"""

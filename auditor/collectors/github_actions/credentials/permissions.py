"""Determine the permissions of a job's token, which calling jobs limit."""

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.parsing.workflow import Permissions


def permissions_of(node: JobNode) -> Permissions:
    """Return the permissions of a job's token."""
    return _defined_permissions(node) or Permissions({})


def list_token_writes(node: JobNode) -> list[str]:
    """Return the scopes to which a job's token can write. `*`: all scopes; `default`: no file sets `permissions`."""
    permissions = _defined_permissions(node)
    if permissions is None:
        return ["default"]
    if permissions.everything == "write":
        return ["*"]
    return sorted(scope for scope, access in permissions.scopes.items() if access == "write")


def _defined_permissions(node: JobNode) -> Permissions | None:
    """Return the permissions in the files, None if there are none. A calling job limits those of the jobs that it calls,
    but only if it defines permissions."""
    own = node.job.permissions or node.workflow.permissions
    outer = _defined_permissions(node.caller) if node.caller is not None else None
    if own is None or outer is None:
        return own or outer
    return Permissions(
        {scope: access for scope, access in own.scopes.items() if outer.allows_write(scope) or access != "write"},
        own.everything if outer.everything == "write" else "",
    )

"""Connect facts of different sources, one module for each reference: deployed charts, image overrides, cloud trust
policies and others."""

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from auditor.collect.resolve.analyses import resolve_analyses
    from auditor.collect.resolve.audited import AuditedRepositories
    from auditor.collect.resolve.called_workflows import find_called_pipelines
    from auditor.collect.resolve.chart_ownership import connect_rollouts, resolve_chart_ownership
    from auditor.collect.resolve.charts import (
        connect_charts,
        deployments_of,
        remove_replaced_guesses,
    )
    from auditor.collect.resolve.default_permissions import reject_calls
    from auditor.collect.resolve.deployed_merges import find_deployed_merges
    from auditor.collect.resolve.handovers import is_refuted, resolve_handovers
    from auditor.collect.resolve.hosting import Hosting
    from auditor.collect.resolve.images import connect_images, sets_images
    from auditor.collect.resolve.images_in_production import production_images
    from auditor.collect.resolve.production_credentials import join_job_questions, resolve_production_credentials
    from auditor.collect.resolve.pull_request_trusts import resolve_pull_request_trusts
    from auditor.collect.resolve.releases.assumed_visibility import assume_visibility
    from auditor.collect.resolve.role_exposures import resolve_role_exposures
    from auditor.collect.resolve.separate_roles import assume_separate_roles
    from auditor.collect.resolve.server_gates import resolve_server_gates
    from auditor.collect.resolve.services.audit import Audit
    from auditor.collect.resolve.services.counting import resolve_services
    from auditor.collect.resolve.trusted_branches import resolve_unprotected_branches
    from auditor.collect.resolve.uncertain_scope import mark_uncertain_scope
    from auditor.collect.resolve.unread_attestations import find_unread_attestations
    from auditor.collect.resolve.unread_deliveries import ask_for_unread_charts, doubt_unread_revisions

__all__ = [
    "LOOKED_UP",
    "Audit",
    "AuditedRepositories",
    "Hosting",
    "ask_for_unread_charts",
    "assume_separate_roles",
    "assume_visibility",
    "connect_charts",
    "connect_images",
    "connect_rollouts",
    "deployments_of",
    "doubt_unread_revisions",
    "find_called_pipelines",
    "find_deployed_merges",
    "find_unread_attestations",
    "is_refuted",
    "join_job_questions",
    "mark_uncertain_scope",
    "production_images",
    "reject_calls",
    "remove_replaced_guesses",
    "resolve_analyses",
    "resolve_chart_ownership",
    "resolve_handovers",
    "resolve_production_credentials",
    "resolve_pull_request_trusts",
    "resolve_role_exposures",
    "resolve_server_gates",
    "resolve_services",
    "resolve_unprotected_branches",
    "sets_images",
]

LOOKED_UP = frozenset({"analysis_template", "federation_trust", "hosted_repository", "repository"})
"""Fact types that are looked up in other repositories than the one that refers to them."""
_MODULES = {
    "Audit": "services.audit",
    "AuditedRepositories": "audited",
    "Hosting": "hosting",
    "ask_for_unread_charts": "unread_deliveries",
    "connect_charts": "charts",
    "assume_separate_roles": "separate_roles",
    "assume_visibility": "releases.assumed_visibility",
    "connect_images": "images",
    "connect_rollouts": "chart_ownership",
    "deployments_of": "charts",
    "remove_replaced_guesses": "charts",
    "doubt_unread_revisions": "unread_deliveries",
    "find_called_pipelines": "called_workflows",
    "find_deployed_merges": "deployed_merges",
    "find_unread_attestations": "unread_attestations",
    "is_refuted": "handovers",
    "mark_uncertain_scope": "uncertain_scope",
    "production_images": "images_in_production",
    "reject_calls": "default_permissions",
    "resolve_analyses": "analyses",
    "resolve_chart_ownership": "chart_ownership",
    "resolve_handovers": "handovers",
    "join_job_questions": "production_credentials",
    "resolve_production_credentials": "production_credentials",
    "resolve_pull_request_trusts": "pull_request_trusts",
    "resolve_role_exposures": "role_exposures",
    "resolve_server_gates": "server_gates",
    "resolve_services": "services.counting",
    "resolve_unprotected_branches": "trusted_branches",
    "sets_images": "images",
}
"""Name -> its module, which is imported on first use. `collect/steps.py` skips the steps that have nothing to read."""


def __getattr__(name: str) -> object:
    if name not in _MODULES:
        raise AttributeError(name)
    return globals().setdefault(name, getattr(import_module(f"{__name__}.{_MODULES[name]}"), name))

"""Connect facts of different sources, one module for each reference: deployed charts, image overrides, cloud trust
policies and others."""

LOOKED_UP = frozenset({"analysis_template", "federation_trust", "hosted_repository", "repository"})
"""Fact types that are looked up in other repositories than the one that refers to them."""

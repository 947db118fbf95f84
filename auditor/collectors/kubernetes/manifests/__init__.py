"""Turns manifests into the objects that a cluster gets: builds kustomizations, and generates the objects of charts that
install an admission controller."""

from auditor.deferred import defer

defer(
    __name__,
    "changes",
    "delivered_changes",
    "delivered_folders",
    "evaluated_fields",
    "generated_objects",
    "kustomization",
    "patches",
    "replacement_sources",
    "set_images",
    "skaffold",
    "substitution",
    "suspension",
    "unapplied_folders",
)

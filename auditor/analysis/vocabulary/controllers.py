"""The admission controllers and rollout controllers that `auditor` supports."""

from typing import NamedTuple

KYVERNO, POLICY_CONTROLLER, CONNAISSEUR = "kyverno", "policy-controller", "connaisseur"
ARGO_ROLLOUTS, FLAGGER = "argo-rollouts", "flagger"


class Product(NamedTuple):
    """A supported controller."""

    title: str
    """Its name in reports."""
    rollout_engine: str = ""
    """The value of `Rollout.engine`, "" for an admission controller."""
    rollout_group: str = ""
    """The API group of its rollouts."""


CONTROLLERS = {
    KYVERNO: Product("Kyverno"),
    POLICY_CONTROLLER: Product("policy-controller"),
    CONNAISSEUR: Product("Connaisseur"),
    ARGO_ROLLOUTS: Product("Argo Rollouts", "argo", "argoproj.io"),
    FLAGGER: Product("Flagger", "flagger", "flagger.app"),
}
"""Name of the chart -> its controller. Facts use the same names."""
ENGINES = {name: each.title for name, each in CONTROLLERS.items() if not each.rollout_engine}
"""Admission controller -> its name in reports."""
ROLLOUT_CONTROLLERS = {each.rollout_group: name for name, each in CONTROLLERS.items() if each.rollout_engine}
"""API group -> its rollout controller."""

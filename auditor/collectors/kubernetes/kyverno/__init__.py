"""Kyverno: ClusterPolicy and Policy, exceptions, settings, controller."""

from auditor.deferred import defer

defer(__name__, "controller")

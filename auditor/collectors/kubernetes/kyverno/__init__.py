"""Kyverno: ClusterPolicy and Policy, exceptions, settings, controller."""

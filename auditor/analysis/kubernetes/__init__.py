"""Reads Kubernetes objects, the charts that they install and the files that they refer to. Several collectors use it."""

from auditor.deferred import defer

defer(__name__, "embedded_applications", "generators", "releases")

"""Reads Kubernetes objects, the charts that they install and the files that they refer to. Several collectors use it."""

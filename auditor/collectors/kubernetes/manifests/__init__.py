"""Turns manifests into the objects that a cluster gets: builds kustomizations, and generates the objects of charts that
install an admission controller."""

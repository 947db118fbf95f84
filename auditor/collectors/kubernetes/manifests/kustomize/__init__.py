"""Read kustomizations, and apply their changes to objects."""

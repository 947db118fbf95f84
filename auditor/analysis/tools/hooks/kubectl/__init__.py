"""Record what kubectl and related clients change in a cluster."""

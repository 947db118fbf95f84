"""Compare targets and images with `scope` in `auditor.yaml`. Both `steps` and `production` need this."""

"""Record the effects that commands, actions and plugins share, such as deployments, scans and attestations."""

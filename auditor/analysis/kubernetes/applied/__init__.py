"""What Argo CD and Flux apply. Charts, manifests and namespaces are derived from the same records."""

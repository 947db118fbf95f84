"""What Argo CD and Flux deploy to production: the branches, and all other inputs."""

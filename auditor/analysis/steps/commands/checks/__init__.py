"""Record linters, tests and builds, and the checks after a deployment."""

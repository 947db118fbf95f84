"""Record the releases that Helm deploys, with their images and settings."""

"""Read the configuration and the hooks of Kamal."""

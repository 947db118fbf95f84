"""Record what Docker, Compose and similar builders build, push and run."""

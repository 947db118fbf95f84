"""Read and cache the METADATA of policies."""

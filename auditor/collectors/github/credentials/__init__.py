"""Select the credentials for GitHub, and check their permissions and rate limits."""

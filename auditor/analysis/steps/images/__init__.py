"""Determine the images that a job builds and deploys, with their tags and the origins of their digests."""

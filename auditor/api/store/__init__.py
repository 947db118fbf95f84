"""The run store of an audit: where it is, and how a run is added to it."""

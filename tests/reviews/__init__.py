"""Access reviews and leavers."""

"""Read the changes to production into the run store, and build their register."""

"""Record what scanners check, and what their settings exclude."""

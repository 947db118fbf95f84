"""Read the rules of branches and tags, and who can bypass them."""

"""Read called workflows and the actions of other repositories, and record the calls that were not read."""

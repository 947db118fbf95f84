"""Record what commands and scripts change on servers."""

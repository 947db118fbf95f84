"""Read the files of a repository, and track the files that a job writes."""

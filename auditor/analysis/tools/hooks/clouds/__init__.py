"""Read the files that describe a deployment to a cloud, such as task definitions and templates."""

"""Record the commands that change the schema of a database."""

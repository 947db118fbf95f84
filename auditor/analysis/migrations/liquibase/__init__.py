"""Read the changelogs of Liquibase."""

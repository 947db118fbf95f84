"""Determine who can use the secrets, cloud roles and machine accounts of a job."""

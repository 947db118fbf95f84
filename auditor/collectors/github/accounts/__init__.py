"""Read the accounts, teams and Apps that have access to an organization or repository."""

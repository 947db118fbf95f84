"""The migrations of a repository with several releases."""

FILES = {
    "migrations/001_users.sql": "CREATE TABLE users (id BIGSERIAL, mail TEXT);",
    "migrations/002_email.sql": "ALTER TABLE users ADD COLUMN email TEXT;",
    "migrations/003_drop.sql": "-- contract-of: 002_email.sql\nALTER TABLE users DROP COLUMN mail;",
    "releases.yaml": "v1.0.0: [migrations/001_users.sql]\nv1.1.0: [migrations/001_users.sql, migrations/002_email.sql]\n",
}
ID = "o/r/migrations/003_drop.sql#drop users.mail"

"""Database migrations in jobs."""

import pytest

TEXT = "stages: [s]\njobs:\n  j: {stage: s, image: a, secrets: [DATABASE_URL], script: ['%s']}\n"


def migrations(job):
    return [(touch.tool, touch.command) for touch in job.touches or () if touch.verb == "migrate"]


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("goose -dir m postgres $X down-to 0", ("goose", "down-to")),
        ("flyway -url=$X repair migrate", ("flyway", "repair migrate")),
        ("docker run --rm flyway/flyway:10 undo", ("flyway", "undo")),
        ("kubectl exec deploy/a -n prod -- goose down", ("goose", "down")),
        ('kubectl exec -it a -- sh -c "goose up"', ("goose", "up")),
        ("liquibase --changelog-file=c rollback-count 1", ("liquibase", "rollback-count")),
        ("mvn -B flyway:clean", ("flyway", "clean")),
        ("gradle flywayUndo", ("flyway", "undo")),
        ("flask db downgrade", ("flask", "downgrade")),
        ("python manage.py migrate orders zero", ("manage.py", "migrate zero")),
        ("rails db:migrate VERSION=0", ("rails", "db:migrate down")),
        ("dotnet ef database update 0", ("dotnet", "update down")),
        ("prisma migrate resolve --rolled-back x", ("prisma", "migrate resolve rolled-back")),
        ("psql $X -f migrations/003_x.down.sql", ("psql", "down")),
        ("psql $X -f migrations/003_x.up.sql", ("psql", "run")),
        ('psql $X -c "DROP TABLE a"', ("psql", "run")),
        ("yarn db:migrate:undo", ("yarn", "undo")),
        ("dropdb app", ("dropdb", "drop")),
        ("mix ecto.rollback", ("mix", "ecto.rollback")),
        ("sqitch revert -y", ("sqitch", "revert")),
        ('kubectl exec a -- bash -lc "cd /app && bundle exec rails db:rollback"', ("rails", "db:rollback")),
        ("kubectl run m --image=migrate/migrate:v4 -n prod -- -path /m down 1", ("migrate", "down")),
        ("docker compose run --rm app bundle exec rails db:rollback", ("rails", "db:rollback")),
        ('ssh -i key host "cd /app && A=b goose down"', ("goose", "down")),
        ('su app -c "goose down"', ("goose", "down")),
        ("task db:migrate:down", ("task", "down")),
        ("pg_restore --clean -d app x.dump", ("pg_restore", "clean")),
        ("gh-ost --alter x --execute", ("gh-ost", "--execute")),
    ],
)
def test_what_migrates(runs, command, expected):
    """Migration tools are recognized, with the commands that determine the direction."""
    assert expected in migrations(runs(command))


@pytest.mark.parametrize(
    "command",
    [
        "flask run",
        'psql -c "SELECT 1"',
        "mvn verify",
        "npm run build",
        "echo goose down",
        "goose status",
        "kubectl exec a -- ls",
        "dotnet test",
        "alembic upgrade head --sql",
    ],
)
def test_what_does_not(runs, command):
    """Commands that only read, build or print change no database."""
    assert migrations(runs(command)) == []


@pytest.mark.parametrize(
    ("makefile", "expected"),
    [
        ("up:\n\tgoose up\n\ndown:\n\tgoose down\n", [("goose", "up")]),
        (
            "T = goose\nup: check\n\t@$(T) -dir m \\\n\t  up\ncheck:\n\t-@goose down\n",
            [("goose", "down"), ("goose", "up")],
        ),
        ("up a:\n\tV=up; goose $$V\n", [("goose", "up")]),
        ("other:\n\tgoose down\n", []),
    ],
)
def test_targets_of_a_makefile(collect, makefile, expected):
    """The recipes of the target and its prerequisites run, with their own lines."""
    job = collect({"p.yaml": TEXT % "make up", "./Makefile": makefile}).job()
    assert migrations(job) == expected
    assert all(touch.at.line > 1 for touch in job.touches or () if touch.verb == "migrate")


def test_a_failure_that_make_ignores(collect):
    """The failure of a recipe line that starts with a minus is ignored."""
    job = collect({"p.yaml": TEXT % "make up", "./Makefile": "up:\n\t-goose up\n"}).job()
    assert [touch.fails for touch in job.touches if touch.verb == "migrate"] == [False]


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ('PGOPTIONS="-c lock_timeout=0" goose up', ["`lock_timeout` is disabled."]),
        (
            'goose postgres "postgres://h/d?options=-c%%20statement_timeout%%3D0" up',
            ["`statement_timeout` is disabled."],
        ),
        ('psql $X -c "SET lock_timeout = 0; ALTER TABLE a ADD b INT"', ["`lock_timeout` is disabled."]),
        ('PGOPTIONS="-c lock_timeout=5s -c statement_timeout=900000" goose up', []),
        ("goose up", []),
    ],
)
def test_timeouts_that_are_switched_off(runs, command, expected):
    """Variables, connection strings and SQL can disable the timeouts."""
    (touch,) = [touch for touch in runs(command.replace("%%", "%")).touches if touch.verb == "migrate"]
    assert [remark.message for remark in touch.disabled_timeouts] == expected

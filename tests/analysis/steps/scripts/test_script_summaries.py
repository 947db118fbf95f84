"""A script in Python or JavaScript gives a definite result only if all of its code was read."""

import pytest

from tests.analysis.steps.scripts.programs import KNEX, evaluate

SFTP = "import os, paramiko\nclient.open_sftp().put(a, b)\n"
FTP = "const Ftp = require('ftp-deploy');\nnew Ftp().deploy({});\n"
ECS = "import boto3\nboto3.client('ecs').update_service()\n"
ALEMBIC = "from alembic import command\ncommand.upgrade(Config('a.ini'), 'head')\n"


@pytest.mark.parametrize(
    ("command", "files", "status"),
    [
        ("python deploy.py", {"deploy.py": SFTP}, "pass"),
        ("python deploy.py", {"deploy.py": "import lib", "lib.py": SFTP}, "pass"),
        ("python deploy.py", {"deploy.py": "import boto3\nboto3.client('s3').upload_file(a)"}, "pass"),
        ("python deploy.py", {"deploy.py": SFTP + "client.exec_command(a)"}, "unknown"),
        ("python deploy.py", {"deploy.py": SFTP + "import lib", "lib.py": "from os import system as a"}, "unknown"),
        ("python deploy.py", {"deploy.py": SFTP + "import lib"}, "unknown"),
        ("python deploy.py", {"deploy.py": SFTP + "("}, "unknown"),
        ("python deploy.py && zork deploy", {"deploy.py": SFTP}, "unknown"),
        ("python deploy.py", {"deploy.py": ECS}, "fail"),
        ("python deploy.py", {"deploy.py": ECS + "ecs.get_waiter(a)"}, "unknown"),
        ("npm run deploy", {"a.js": FTP, "package.json": '{"scripts": {"deploy": "node a.js"}}'}, "pass"),
        ("node deploy.js", {"deploy.js": FTP + "require(name)"}, "unknown"),
        ("node deploy.js", {"deploy.js": FTP + "fetch(restart)"}, "unknown"),
        ("node deploy.js", {"deploy.js": "await fetch(url, {method: 'POST'})"}, "fail"),
    ],
)
def test_waiting(tmp_path, command, files, status):
    assert evaluate(tmp_path, command, files, "rollouts.watched") == {status}


@pytest.mark.parametrize(
    ("command", "files", "status"),
    [
        ("python migrate.py", {"migrate.py": ALEMBIC}, "pass"),
        ("python migrate.py", {"migrate.py": ALEMBIC + "command.downgrade(a)"}, "unknown"),
        ("node migrate.js", {"migrate.js": KNEX, "db.js": "export const db = knex(load());"}, "pass"),
        ("node migrate.js", {"migrate.js": KNEX, "db.js": "await db.migrate.rollback();"}, "unknown"),
        ("node migrate.js", {"migrate.js": KNEX}, "unknown"),
    ],
)
def test_direction(tmp_path, command, files, status):
    assert evaluate(tmp_path, command, files, "migrations.forward_only") == {status}


@pytest.mark.parametrize(
    ("first", "status"),
    [
        ("npm install --quiet ftp-deploy", "pass"),
        ("yarn add ftp-deploy", "pass"),
        ("npm run deploy install", "unknown"),
        ("npm install ./deploy", "unknown"),
        ("npm install zork-deploy && zork-deploy", "unknown"),
    ],
)
def test_the_name_of_an_installed_package_shows_no_deployment(tmp_path, first, status):
    files = {"deploy.js": FTP, "run.sh": f"{first}\nnode deploy.js"}
    assert evaluate(tmp_path, "sh run.sh", files, "rollouts.watched") == {status}


@pytest.mark.parametrize(
    ("name", "rest", "deploys"),
    [
        ("db:migrate:deploy", "", False),
        ("db:migrate:deploy", " && zork deploy", True),
        ("db:migrate:deploy", " && node ship.js", True),
        ("migrate-and-deploy", "", True),
    ],
)
def test_a_task_that_only_migrates_is_no_rollout(tmp_path, name, rest, deploys):
    files = {"migrate.py": ALEMBIC, "package.json": f'{{"scripts": {{"{name}": "python migrate.py{rest}"}}}}'}
    assert ("unknown" in evaluate(tmp_path, f"npm run {name}", files, "rollouts.watched")) == deploys

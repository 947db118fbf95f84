"""What `auditor explain` shows of a rename is what the control lets pass."""

import pytest

from auditor.readers import git_example
from tests import auditing

CONTROL = "migrations.expand_contract"
BOTH = 'db.execute("INSERT INTO users (id, mail, email) VALUES (?, ?, ?)")\n'
NEW = 'db.execute("INSERT INTO users (id, email) VALUES (?, ?)")\n'
FILLED = "UPDATE users SET email = mail WHERE email IS DISTINCT FROM mail"
OPTIONAL = "ALTER COLUMN mail DROP NOT NULL"
STEPS = (
    "ALTER TABLE users ADD COLUMN email text;",
    f"{FILLED};\nALTER TABLE users {OPTIONAL};",
    "ALTER TABLE users DROP COLUMN mail;",
)


@pytest.mark.parametrize(("code", "statuses"), [(NEW, {"pass"}), (BOTH, {"fail"})])
def test_the_rename_over_three_releases_passes(tmp_path, code, statuses):
    """Each of its steps, while the last one is about to be released; not if the code of the release before still names the old column."""
    text = " ".join(auditing.library().controls[CONTROL].description.split())
    assert all(f"`{said}`" in text for said in (FILLED, OPTIONAL))
    files = {"migrations/0.sql": "CREATE TABLE users (id int PRIMARY KEY, mail text);\n"}
    files |= {f"migrations/{number}.sql": f"{sql}\n" for number, sql in enumerate(STEPS, 1)}
    files |= {"auditor.yaml": "organization: o\nsources: {repository: {path: .}}\n", "app.js": code, "old.js": BOTH}
    held = [[*list(files)[: number + 1], "{app.js: old.js}" if number < 2 else "app.js"] for number in range(3)]
    files["releases.yaml"] = "".join(f"v1.{minor}.0: [{', '.join(each)}]\n" for minor, each in enumerate(held, 3))
    for path, said in files.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(said)
    git_example.create_histories(tmp_path)
    report = auditing.audit(tmp_path)
    assert {result.status for result in report.results if result.control == CONTROL} == statuses

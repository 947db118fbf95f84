import pytest

from auditor.analysis.migrations.python.python import MAX_READ, read

ALEMBIC = """
import sqlalchemy as sa
from alembic import op
from app import slug
USERS = "users"
people = sa.table(USERS, sa.column("state"))

class User(Base):
    __tablename__ = "users"

def less(column):
    op.drop_column(USERS, column)

revision = "b2"
down_revision = "a1"

def upgrade():
    %s

def downgrade():
    op.drop_table("never")
"""
DJANGO = """
from django.db import migrations, models

def name(apps, schema_editor):
    User = apps.get_model("shop", "User")
    for user in User.objects.filter(name=None):
        user.name = slugify(user.mail)
        user.save()
    User.objects.filter(state="old").delete()

def clear(apps, schema_editor):
    User = apps.get_model("shop", "User")
    User.objects.all().delete()
    User.objects.update(state="new")

class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [%s]
"""


def told(text):
    found = read(text)
    return [
        action if isinstance(action, str) else f"{action.verb} {action.object}" for action, _ in found.actions
    ], len(found.errors)


@pytest.mark.parametrize(
    ("code", "expected", "unclear"),
    [
        ("op.drop_column('users', 'mail')", ["drop column users.mail"], 0),
        ("op.drop_column('users', 'mail', schema='x')", ["drop column x.users.mail"], 0),
        (
            "op.alter_column('users', 'mail', nullable=False, type_=sa.Text())",
            ["required users.mail", "type users.mail"],
            0,
        ),
        (
            "op.alter_column('users', 'a', new_column_name='b', server_default=None)",
            ["no default users.a", "rename column users.a"],
            0,
        ),
        (
            "with op.batch_alter_table('users') as batch:\n        batch.drop_column('mail')",
            ["drop column users.mail"],
            0,
        ),
        ("op.execute(sa.text('DROP TABLE a'))", ["DROP TABLE a"], 0),
        ("op.create_index('i', 'users', ['mail'])", ["constraint users"], 0),
        ("if op.get_bind().dialect.name == 'x':\n        op.drop_table('a')", ["drop a"], 0),
        ("op.execute(f'DELETE FROM a WHERE b = {name}')", ["DELETE FROM a WHERE b = _made_up_"], 0),
        ("op.drop_column(TABLE, 'mail')", [], 1),
        ("for one in TABLES:\n        op.drop_table(one)", [], 1),
        ("for one in range(3):\n        op.execute('DELETE FROM a')", ["DELETE FROM a"], 0),
        ("rows = op.get_bind().execute(sa.text('SELECT 1')).fetchall()", ["SELECT 1"], 0),
        ("tidy()", [], 1),
        ("name = slug(op.f('x'))", [], 0),
        ("name = slug(op.get_bind())\n    fix(session)", [], 1),
        ("less('mail')", ["drop column users.mail"], 0),
        (
            "for table, column in [('a', 'b'), ('c', 'd')]:\n        op.drop_column(table, column)",
            ["drop column a.b", "drop column c.d"],
            0,
        ),
        (
            (
                "if op.get_bind().dialect.name == 'x':\n        sql = 'DELETE FROM a'\n    else:\n"
                "        sql = 'DELETE FROM b'\n    Session().execute(sa.text(sql))"
            ),
            ["DELETE FROM a", "DELETE FROM b"],
            0,
        ),
        ("op.execute(sa.text(f'UPDATE {USERS} SET a = {0}'))", ["UPDATE users SET a = 0"], 0),
        ("op.execute('DELETE FROM %s WHERE a = 1' % x)", ["DELETE FROM _made_up_ WHERE a = 1"], 0),
        ("op.execute(people.update().values(state='new'))", ["overwrite users.state"], 0),
        ("op.execute(sa.update(people).where(people.c.id == 1).values(state='new'))", [], 0),
        ("op.get_bind().execute(people.delete())", ["empty users"], 0),
        ("session.query(User).delete()", ["empty users"], 0),
        ("session.query(User).filter(User.id == 1).delete()", [], 0),
        ("for user in session.query(User).all():\n        user.state = 'new'\n        session.delete(user)", [], 0),
        ("rows = session.execute(select(Other)).scalars().all()", [], 0),
        ("session.query(Other).delete()", [], 1),
    ],
)
def test_alembic(code, expected, unclear):
    """Operations that are written out are read, on the way up only; the others are unclear."""
    assert told(ALEMBIC % code) == (expected, unclear)


@pytest.mark.parametrize(
    ("code", "expected", "unclear"),
    [
        ("migrations.RemoveField(model_name='User', name='mail')", ["drop column user.mail"], 0),
        ("migrations.RenameField('User', 'mail', 'email')", ["rename column user.mail"], 0),
        ("migrations.DeleteModel('User')", ["drop user"], 0),
        ("migrations.AddField('User', 'a', models.ManyToManyField('x', through='y'))", ["add column user.a"], 0),
        ("migrations.RunSQL('DROP TABLE a', 'SELECT 1')", ["DROP TABLE a"], 0),
        ("migrations.AddIndex('user', models.Index(fields=['a'], name='i'))", ["constraint user"], 0),
        ("migrations.RunPython(fill)", [], 1),
        ("migrations.RunPython(name, migrations.RunPython.noop)", [], 0),
        ("migrations.RunPython(clear)", ["empty shop_user", "overwrite shop_user.state"], 0),
        ("migrations.SeparateDatabaseAndState(state_operations=[migrations.RemoveIndex('User', 'i')])", [], 0),
        ("*more()", [], 1),
    ],
)
def test_django(code, expected, unclear):
    """The same of Django; what only its state says changes no database."""
    assert told(DJANGO % code) == (expected, unclear)


def test_a_default_of_django_is_none_of_the_database():
    """The old code leaves a new field out, and the database has no value for it, whatever `default` says."""
    fields = [
        read(DJANGO % f"migrations.AddField('User', 'a', models.IntegerField({given}))").actions[0][0].columns[0]
        for given in ("default=1", "db_default=1", "null=True")
    ]
    assert [(field.required, field.has_default) for field in fields] == [(True, False), (True, True), (False, False)]


def test_a_field_of_a_kind_that_django_left_behind():
    """NullBooleanField is a boolean that may be NULL."""
    old, new = (
        read(DJANGO % f"migrations.AddField('User', 'a', models.{kind})").actions[0][0].columns[0]
        for kind in ("NullBooleanField()", "BooleanField(null=True)")
    )
    assert old == new


@pytest.mark.parametrize("text", ["def upgrade(", "\x00", "(" * 5000, "x = " + "-" * 100_000 + "1"])
def test_what_is_no_python_is_unclear(text):
    """Nothing is raised, and nothing is run."""
    assert told(text) == ([], 1)


def test_revisions_run_in_their_order(collect):
    """Alembic's files have no numbers: each names the one before."""
    script = "revision = '%s'\ndown_revision = %s\ndef upgrade():\n    pass\n"
    files = {
        "alembic/versions/c_first.py": script % ("c", None),
        "alembic/versions/a_second.py": script % ("a", "'c'"),
        "alembic/versions/b_third.py": script % ("b", "('a',)"),
    }
    facts, gaps = collect(files)
    orders = {identity.rpartition("/")[2]: fact.order for identity, fact in facts.items() if hasattr(fact, "order")}
    assert orders == {"c_first.py": 0, "a_second.py": 1, "b_third.py": 2}
    assert gaps == []


def test_a_migration_that_is_too_large():
    """The message names the size, not the syntax."""
    script = read(f"{'#' * MAX_READ}\n")
    assert script.errors == [("it is larger than 1 MiB", 0)]


@pytest.mark.parametrize(
    ("code", "unclear"),
    [
        ("batch = []; batch.clear()", 0),
        ("seen: set[int] = set(); seen.difference_update([1]); seen.clear()", 0),
        ("rows = collections.deque(); rows.appendleft(1)", 0),
        ("batch = []\n    def flush(rows): rows.clear()\n    flush(batch)", 0),
        ("batch = []; batch = user.groups; batch.clear()", 1),
        ("batch = []\n    for batch in relations(): batch.clear()", 1),
        ("batch = []; batch.pop().clear()", 1),
        ("user.groups.clear()", 1),
    ],
)
def test_methods_of_lists_and_sets_change_no_rows(code, unclear):
    assert told(ALEMBIC % code) == ([], unclear)

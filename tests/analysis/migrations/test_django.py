import pytest

from auditor.analysis.migrations.comparing import losses
from auditor.analysis.migrations.python.python import read
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.steps import StatementAction, Step
from auditor.model.facts.migrations import SchemaChange

ID = '("id", models.BigAutoField(primary_key=True))'
PARCEL = f"""migrations.CreateModel("Parcel", [{ID}, ("label", models.CharField(max_length=9)),
    ("crate", models.ForeignKey("depot.Crate", models.CASCADE)), ("tags", models.ManyToManyField("depot.Tag"))])"""
BOX = f'migrations.CreateModel("Box", [{ID}, ("label", models.TextField())], options={{"db_table": "old_box"}})'
LATE = 'migrations.CreateModel("Late", [], options={"proxy": True}, bases=("depot.parcel",))'
VIEW = f'migrations.CreateModel("Report", [{ID}, ("label", models.TextField())], options={{"managed": False}})'
BEFORE = f"{PARCEL}, {BOX}, {LATE}, {VIEW}"
MIGRATION = "from django.db import migrations, models\nclass Migration(migrations.Migration):\n    operations = [%s]\n"


def step(operations):
    script = read(MIGRATION % operations, "depot")
    assert script.errors == []
    made = Step(operations, "", (), "", (0, (1,), ""), None)
    made.statement_actions = [StatementAction(action, line, hash(action)) for action, line in script.actions]
    return made


def lost(*changes):
    old, new = Schema(), Schema()
    steps = [step(operations) for operations in (BEFORE, *changes)]
    old.run(steps[:1])
    new.run(steps)
    return [f"{loss.change} {loss.object}" for loss in losses(old, new)]


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ('migrations.RemoveField("parcel", "label")', "drop column depot_parcel.label"),
        ('migrations.RemoveField("parcel", "crate")', "drop column depot_parcel.crate_id"),
        ('migrations.RemoveField("parcel", "tags")', "drop column depot_parcel.tags"),
        ('migrations.RenameField("parcel", "crate", "box")', "rename depot_parcel.crate_id"),
        ('migrations.RenameModel("Parcel", "Shipment")', "rename depot_parcel"),
        ('migrations.DeleteModel("Box")', "drop table old_box"),
        ('migrations.AlterModelTable("parcel", "shipment")', "rename depot_parcel"),
        ('migrations.AlterModelTable("box", None)', "rename old_box"),
        (
            'migrations.AlterField("parcel", "label", models.CharField(max_length=9, db_column="name"))',
            "rename depot_parcel.label",
        ),
        ('migrations.AddField("parcel", "a", models.IntegerField(default=1))', "not null depot_parcel.a"),
        ('migrations.AddField("parcel", "a", models.IntegerField(db_default=None))', "not null depot_parcel.a"),
        (
            'migrations.AddField("parcel", "a", models.IntegerField(db_default=models.Value(None)))',
            "not null depot_parcel.a",
        ),
        (
            'migrations.SeparateDatabaseAndState(database_operations=[migrations.RemoveField("parcel", "label")])',
            "drop column depot_parcel.label",
        ),
        (
            'migrations.AlterModelOptions("Report", {"managed": True}), migrations.RemoveField("report", "label")',
            "drop column depot_report.label",
        ),
    ],
)
def test_changes_of_the_database(change, expected):
    """Operations name models and fields, and the losses name their tables and columns."""
    assert lost(change) == [expected]


@pytest.mark.parametrize(
    "changes",
    [
        ['migrations.RenameModel("Box", "Chest")'],
        ['migrations.AlterModelTable("parcel", "depot_parcel")'],
        ['migrations.AlterModelTable("parcel", "depot_parcel")', 'migrations.RenameModel("Parcel", "Shipment")'],
        [
            'migrations.AlterField("parcel", "label", models.CharField(max_length=9, db_column="label"))',
            'migrations.RenameField("parcel", "label", "name")',
        ],
        [
            'migrations.AlterField("parcel", "crate", models.ForeignKey("depot.Crate", models.CASCADE, db_column="crate_id"))',
            'migrations.RenameField("parcel", "crate", "box")',
        ],
        ['migrations.DeleteModel("Late")'],
        ['migrations.RenameModel("Late", "Delayed")', 'migrations.DeleteModel("Delayed")'],
        ['migrations.AlterModelOptions("Late", {"ordering": ["id"]}), migrations.DeleteModel("Late")'],
        ['migrations.DeleteModel("Report")'],
        ['migrations.RemoveField("report", "label")'],
        ['migrations.SeparateDatabaseAndState(state_operations=[migrations.RemoveField("parcel", "label")])'],
        ['migrations.SeparateDatabaseAndState([], [migrations.DeleteModel("Parcel")])'],
        ['migrations.AddField("parcel", "a", models.IntegerField(db_default=1))'],
        ['migrations.AddField("parcel", "a", models.IntegerField(db_default=models.Value(0)))'],
        ['migrations.AddField("parcel", "a", models.ManyToManyField("depot.Crate"))'],
        [
            (
                'migrations.AddField("parcel", "a", models.GeneratedField(expression=models.F("id"), '
                "output_field=models.IntegerField(), db_persist=True))"
            )
        ],
        ['migrations.AddField("parcel", "a", models.TextField(null=True)), migrations.RemoveField("parcel", "a")'],
    ],
)
def test_changes_of_the_state_only(changes):
    """A table or column that keeps its name in the database is not lost, and proxies and unmanaged models have none."""
    assert lost(*changes) == []


def test_a_model_that_moves_to_another_table():
    """Database operations do not change the state, from which the next operations start."""
    moved = """migrations.SeparateDatabaseAndState(
        database_operations=[migrations.AlterModelTable("Parcel", "hub_parcel")],
        state_operations=[migrations.DeleteModel("Parcel")])"""
    assert lost(moved) == ["rename depot_parcel"]
    assert lost(moved, PARCEL.replace("Parcel", "Letter")) == ["rename depot_parcel"]


@pytest.mark.parametrize(
    ("apps", "expected"),
    [
        ("", "depot_parcel"),
        ("class DepotConfig(AppConfig):\n    name = 'depot'\n", "depot_parcel"),
        ("class DepotConfig(AppConfig):\n    name = 'depot'\n    label = 'hub'\n", "hub_parcel"),
        ("class DepotConfig(apps.AppConfig):\n    label: str = 'Hub'\n", "hub_parcel"),
        (
            "class A(AppConfig):\n    label = 'a'\nclass B(AppConfig):\n    default = True\n    label = 'b'\n",
            "b_parcel",
        ),
        (
            "class A(AppConfig):\n    label = 'a'\nclass B(AppConfig):\n    default = False\n    label = 'b'\n",
            "a_parcel",
        ),
        ("class Choice(Enum):\n    label = 'a'\n", "depot_parcel"),
        ("class DepotConfig(AppConfig)\n    label = 'hub'\n", "depot_parcel"),
    ],
)
def test_label_of_an_app(collect, apps, expected):
    """Default names of tables begin with the label, not with the name of the folder."""
    facts, gaps = collect(
        {
            "depot/apps.py": f"from django.apps import AppConfig\n\n\n{apps}",
            "depot/migrations/0001_initial.py": MIGRATION % PARCEL,
            "depot/migrations/0002_drop.py": MIGRATION % 'migrations.DeleteModel("Parcel")',
            "releases.yaml": "v1: [depot/migrations/0001_initial.py, depot/apps.py]\n",
        }
    )
    changes = [fact for fact in facts.values() if isinstance(fact, SchemaChange)]
    assert [(change.object, change.former_object) for change in changes] == [(expected, "parcel")]
    assert gaps == []


@pytest.mark.parametrize(
    ("field", "expected"),
    [
        ('taggit.managers.TaggableManager(to="taggit.Tag")', []),
        ('modelcluster.contrib.taggit.ClusterTaggableManager(through="depot.Tagged", to="taggit.Tag")', []),
        ('sortedm2m.fields.SortedManyToManyField(to="depot.Box")', []),
        ('mptt.fields.TreeForeignKey(to="depot.Box", on_delete=models.CASCADE)', ["not null depot_parcel.more_id"]),
        ("colors.ColorField(max_length=7)", ["not null depot_parcel.more"]),
    ],
)
def test_fields_of_libraries(field, expected):
    assert lost(f'migrations.AddField("parcel", "more", {field})') == expected


@pytest.mark.parametrize(
    ("app", "code", "used_by"),
    [
        ("depot", "from .models import Label\nLabel.objects.all()", ""),
        ("site", "from depot.models import Label\nLabel.objects.all()", ""),
        ("site", "from blog.models import Label\nLabel.objects.all()", "site/views.py"),
        ("blog", "from .models import Label\nLabel.objects.all()", "blog/views.py"),
    ],
)
def test_a_model_of_another_app_does_not_use_the_table(collect, app, code, used_by):
    files = {f"{app}/views.py": code}
    for name in ("blog", "depot"):
        files[f"{name}/migrations/0001_initial.py"] = MIGRATION % f'migrations.CreateModel("Label", [{ID}])'
        files[f"{name}/models.py"] = "from django.db import models\nclass Label(models.Model):\n    pass\n"
    files["releases.yaml"] = f"v1: [{', '.join(files)}]\n"
    facts, _ = collect(files | {"blog/migrations/0002_less.py": MIGRATION % 'migrations.DeleteModel("Label")'})
    [change] = [fact for fact in facts.values() if isinstance(fact, SchemaChange)]
    assert (change.object, change.used_by, change.unused) == ("blog_label", used_by, not used_by)


@pytest.mark.parametrize(
    ("old", "new", "is_restricted"),
    [
        ("IntegerField()", "FloatField()", False),
        ("BigIntegerField()", "FloatField()", True),
        ("FloatField()", "IntegerField()", True),
        ("IntegerField()", "DecimalField(max_digits=12, decimal_places=0)", False),
        ("IntegerField()", "DecimalField(max_digits=10, decimal_places=2)", True),
        ("ArrayField(FloatField(), size=9)", "ArrayField(base_field=FloatField(), max_length=9)", False),
        ("ArrayField(CharField(max_length=9))", "ArrayField(CharField(max_length=5))", True),
    ],
)
def test_a_type_that_holds_all_previous_values_is_no_restriction(old, new, is_restricted):
    steps = [step(f'migrations.CreateModel("Parcel", [("size", {old})])')]
    before, after = Schema(), Schema()
    before.run(steps)
    after.run([*steps, step(f'migrations.AlterField("parcel", "size", {new})')])
    assert [loss.change for loss in losses(before, after)] == ["type"] * is_restricted


@pytest.mark.parametrize(
    ("old", "new", "unsure"),
    [
        ("models.CharField(max_length=9)", "fields.HandleField(max_length=9)", [True]),
        ("fields.HandleField(max_length=9)", "models.TextField()", [True]),
        ("ArrayField(models.IntegerField())", "ArrayField(fields.ScoreField())", [True]),
        ("fields.HandleField(max_length=9)", "fields.HandleField(max_length=20)", []),
        ("fields.HandleField(max_length=9)", "fields.HandleField(max_length=5)", [False]),
        ("models.CharField(max_length=9)", "models.IntegerField()", [False]),
    ],
)
def test_unread_field_class_can_have_any_type(old, new, unsure):
    steps = [step(BEFORE), *(step(f'migrations.AlterField("parcel", "label", {field})') for field in (old, new))]
    before, after = Schema(), Schema()
    before.run(steps[:2])
    after.run(steps)
    assert [bool(loss.unsure) for loss in losses(before, after)] == unsure

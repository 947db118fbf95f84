"""Find what a migration removes."""

from auditor.analysis.migrations.comparing import losses
from auditor.analysis.migrations.schema import Schema
from auditor.analysis.migrations.sql.reading import Readings
from auditor.analysis.migrations.sql.splitting import cut
from auditor.analysis.migrations.steps import Step

USERS = "CREATE TABLE users (id int PRIMARY KEY, mail varchar(50), age int, state text NOT NULL DEFAULT 'new');"


def step(text, dialect, readings):
    made = Step(text, "", (), "", (0, (1,), ""), None, statements=cut(text, dialect).statements)
    readings.take_in([made], dialect)
    assert made.errors == []
    return made


def lost(before, change, dialect="postgres"):
    """What a release that adds `change` takes away from code that knows `before`."""
    readings = Readings()
    steps = [step(before, dialect, readings), step(change, dialect, readings)]
    old, new = Schema(), Schema()
    old.run(steps[:1])
    new.run(steps)
    found = [loss for loss in losses(old, new) if loss.maybe is None]
    return [f"{loss.change} {loss.object}" + " ?" * bool(loss.unsure) for loss in found]

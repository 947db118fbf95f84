"""List the commands of a script."""

from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.state import Script, State


def state(scripts=None, **variables):
    def place(line):
        return At(source="s", line=line + 1)

    return State(
        locate=place,
        find_script=lambda path: (
            Script(scripts[path], lambda line: At(source=path, line=line + 1)) if scripts and path in scripts else None
        ),
        resolve_expression=lambda text: text,
        variables={name: (value,) for name, value in variables.items()},
    )


def commands(text, **options):
    found = state(**options)
    run(text, found)
    return found.commands

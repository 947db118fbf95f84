"""`auditor schema`: print a JSON Schema."""

import click

from auditor import schemas
from auditor.cli import common


@click.command("schema")
@click.argument("name", type=click.Choice(schemas.NAMES))
@common.with_globals()
def command(name: str) -> int:
    """Print the JSON Schema of a format, of auditor.yaml (config), or of a tool's description."""
    common.print_document([schemas.text(name).encode()])
    return 0

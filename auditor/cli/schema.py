"""`auditor schema`: print a JSON Schema."""

from __future__ import annotations

import click

from auditor.cli import common


@click.command("schema")
@click.argument("name", type=click.Choice(["evidence", "report", "history", "register", "config"]))
@common.with_globals()
def command(name: str) -> int:
    """Print the JSON Schema of an evidence file, a report, the history, the register of changes or auditor.yaml (config)."""
    from auditor import schemas

    common.print_document([schemas.text(name).encode()])
    return 0

"""`auditor controls`: list the controls."""

import click

from auditor.api.projects import load_policies, policy_folders
from auditor.cli import common
from auditor.policy import catalogue


@click.command("controls")
@common.with_globals("config")
@common.option("--family", metavar="NAME", help="Control family to list (default: all).")
@common.option(
    "--framework", metavar="NAME", help="Compliance framework, such as soc2, iso27001 or dora (default: all)."
)
@common.option(
    "--format",
    "form",
    type=click.Choice(["text", "json", "markdown"]),
    default="text",
    envvar="AUDITOR_CONTROLS_FORMAT",
    help="Output format (default: text).",
)
def command(family: str | None, framework: str | None, form: str) -> int:
    """List the built-in controls and those of your own policies."""
    library = load_policies(policy_folders(common.open_runtime()))
    chosen = catalogue.choose(library.controls, family, framework)
    render = {"text": catalogue.text, "json": catalogue.json, "markdown": catalogue.markdown}[form]
    common.print_document([render(chosen, framework).encode()])
    return 0

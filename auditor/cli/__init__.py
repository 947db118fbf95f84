"""The command line. Each command is imported only when it is called, so that `--version` and `--help` are fast."""

import importlib
import itertools

import click

from auditor.version import full_version
lazy from auditor.cli.execution import open_standard_streams, run_guarded
lazy from auditor.readers.text.decode import did_you_mean

TUTORIAL_COMMANDS = {
    "init": "Create auditor.yaml or a scheduled job.",
    "changes": "List the changes that reached production, as a register.",
    "audit": "Evaluate a folder and report the findings.",
    "export": "Write an evidence bundle for an assessor.",
    "verify": "Verify an evidence bundle offline.",
    "explain": "Explain a service, problem, question or control.",
    "report": "Convert a report to other formats.",
    "waive": "Accept the findings of a problem until a date.",
    "confirm": "Confirm the safe answer to questions until a date.",
    "check": "Report the regressions of a change, such as a pull request.",
}
"""Command -> summary, in the order of docs/tutorial.md."""
OTHER_COMMANDS = {
    "Setup": ("doctor", "baseline", "upgrade"),
    "Access and images": ("access", "trace"),
    "Stored runs": ("diff", "history", "store"),
    "Policies and evidence": ("controls", "policy", "collect", "evaluate", "schema"),
}
"""Topic -> the commands that `--help` only names."""
COMMANDS = (*TUTORIAL_COMMANDS, *itertools.chain.from_iterable(OTHER_COMMANDS.values()))
EXAMPLES = {
    "auditor audit --demo": "See the report of an example organization.",
    "auditor audit": "Evaluate the current folder.",
    "auditor explain 1": "Show the first problem and its fix.",
    "auditor check --base main": "Show what your branch makes worse.",
}
INTRODUCTION = """\
auditor answers two questions, with the file or setting behind each answer:
  Is each service ready for production?
  Who can change each service?

"""
EPILOG = "For the options and exit codes of a command, run `auditor COMMAND --help`."


class _Lazy(click.Group):
    """A group that imports the module of a command when it is called."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            return None
        module = importlib.import_module(f"auditor.cli.{cmd_name}")
        command: click.Command = module.command
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Return the command. For an unknown one, the error contains a suggestion."""
        if args and args[0] not in COMMANDS and not args[0].startswith("-"):
            hint = did_you_mean(args[0], COMMANDS)
            ctx.fail(f"There is no command `{args[0]}`." + (f" {hint}" if hint else ""))
        return super().resolve_command(ctx, args)

    def format_help(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the purpose of the program before its usage."""
        formatter.write(INTRODUCTION)
        super().format_help(ctx, formatter)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the examples and the commands before the options, without importing a command."""
        with formatter.section("Examples"):
            formatter.write_dl(list(EXAMPLES.items()))
        with formatter.section("Commands of the tutorial"):
            formatter.write_dl(list(TUTORIAL_COMMANDS.items()))
        with formatter.section("Other commands"):
            formatter.write_dl([(topic, ", ".join(names)) for topic, names in OTHER_COMMANDS.items()])
        click.Command.format_options(self, ctx, formatter)


@click.group(
    cls=_Lazy,
    help="",
    epilog=EPILOG,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@click.version_option(full_version(), "--version", message="auditor %(version)s")
def cli() -> None:
    """Parse the command line."""


def run(arguments: list[str]) -> int:
    """Run the command line and return the exit code."""
    open_standard_streams()
    return run_guarded(cli, arguments)

"""`auditor policy`: create, check and test controls."""

import os
from pathlib import Path

import click

from auditor import package_data
from auditor.api.projects import policy_folders
from auditor.cli import common
from auditor.errors import UsageError
from auditor.policy import catalogue
from auditor.policy.check import errors_and_advice
from auditor.policy.library import load
from auditor.words import plural
lazy from auditor.policy import testing
lazy from auditor.policy.scaffold import scaffold, scaffold_built_in


@click.group("policy")
def command() -> None:
    """Create, check and test your own controls."""


@command.command("check")
@common.with_globals("config")
def check() -> int:
    """Check the source code of your policies.

    The exit code is 1 if there is an error: a policy or test does not load, or can give a wrong result. It is 2 if the
    METADATA of a control is missing or invalid. Lines with `advice:`, such as those about style, do not affect the exit
    code.

    If you have no policies of your own, the command checks the built-in policies, where style problems are errors.
    """
    folders = policy_folders(common.open_runtime())
    errors, advice = errors_and_advice(load(folders), only_users=bool(folders))
    for finding in errors:
        click.echo(str(finding))
    for finding in advice:
        click.echo(f"{finding.location}: advice: {finding.code}: {finding.message}")
    where = " and ".join(os.path.relpath(folder) for folder in folders) or "the built-in policies"
    others = "" if folders else " To include your own, add their folder to `policies` in auditor.yaml."
    optional = " The advice is optional." if advice else ""
    common.print_note(f"Found {plural(len(errors), 'error') if errors else 'no errors'} in {where}.{optional}{others}")
    return 1 if errors else 0


@command.command("test")
@common.with_globals("config", "engine")
@common.option("--coverage", is_flag=True, help="List lines that no test runs (embedded engine only).")
def test(coverage: bool) -> int:
    """Run the tests of your policies.

    Without policies of your own, the built-in tests run.

    Tests are rules with the prefix `test_` in files named *_test.rego. The exit code is 1 if a test fails.
    """
    folders = policy_folders(common.open_runtime())
    library = load(folders)
    skip = library.ours if set(library.modules) - library.ours else frozenset()
    modules = {**library.modules, **library.tests}
    data = testing.data_for(library.controls)
    outcomes = testing.run_tests(modules, data, engine=common.setting("engine"), skip=skip)
    failed = [outcome for outcome in outcomes if not outcome.passed]
    for outcome in failed:
        click.echo(f"{outcome.path}:{outcome.line}: {outcome.name}: {outcome.message or 'the result is not true'}")
    uncovered = testing.coverage(modules, data, skip=skip) if coverage else {}
    for path, lines in uncovered.items():
        for line in lines:
            click.echo(f"{path}:{line}: no test runs this line")
    common.print_note(f"{len(outcomes) - len(failed)} passed, {len(failed)} failed")
    if not folders:
        common.print_note("Only built-in tests ran. To run your own, add their folder to `policies` in auditor.yaml.")
    return 1 if failed or any(uncovered.values()) else 0


@command.command("docs")
@common.with_globals("config")
def docs() -> int:
    """Print the list of controls as Markdown."""
    vocabulary = (package_data.data_folder("policies") / "VOCABULARY.md").read_text(encoding="utf-8")
    library = load(policy_folders(common.open_runtime()))
    click.echo(catalogue.docs(library.controls, vocabulary), nl=False)
    return 0


@command.command("new")
@click.argument("control")
@click.option(
    "--dir",
    "folder",
    type=click.Path(path_type=Path, file_okay=False),
    default=Path("policies"),
    help="Folder of your policies (default: policies).",
)
@click.option("--built-in", is_flag=True, help="Add the control to a checkout of `auditor`, with everything it needs.")
@common.with_globals("config")
def new(control: str, folder: Path, built_in: bool) -> int:
    """Create a control and its test.

    CONTROL is the new ID in the form FAMILY.NAME, such as team.image_versions.
    """
    if built_in:
        for path in scaffold_built_in(control):
            common.print_note(f"Wrote {os.path.relpath(path)}.")
        common.print_note(
            "Edit this working example, and then run `make docs reports`. docs/contributing/controls.md lists the tests."
        )
        return 0
    built_in_folder = package_data.data_folder("policies") / "controls"
    if folder.resolve() != built_in_folder.resolve():
        taken = {known.partition(".")[0] for known in load([]).controls}
        if control.partition(".")[0] in taken:
            raise UsageError(
                f"{control}: the control family `{control.partition('.')[0]}` is built in",
                "Use another family, such as the name of your team.",
            )
    for path in scaffold(control, folder):
        common.print_note(f"Wrote {path}.")
    configured = policy_folders(common.open_runtime())  # auditor.yaml may already list the folder that was just created
    if folder.resolve() not in {built_in_folder.resolve(), *(Path(path).resolve() for path in configured)}:
        common.print_note(f"To enable the control, add this line to auditor.yaml: policies: [{folder}]")
    common.print_note("To check and test it, run `auditor policy check` and `auditor policy test`.")
    return 0

"""`auditor trace`: trace an image, or the images of a workload, to the change that they were built from."""

import re
from difflib import SequenceMatcher
from pathlib import Path

import click

from auditor import api
from auditor.api.files import write_file
from auditor.api.store import lookup
from auditor.cli import common, options, terminal
from auditor.errors import UsageError
from auditor.evidence.views import evidence_for_origin
from auditor.reports.text import lines
from auditor.runs.trace import text
from auditor.runs.trace.components import find_component
from auditor.runs.trace.gocdnext import find_versions, match_versions, trace_version
from auditor.runs.trace.image_page import trace_image
from auditor.runs.trace.images import find_images, full_name, match_images
from auditor.runs.trace.page import Page
from auditor.runs.trace.workload_page import trace_workload
from auditor.runs.trace.workloads import find_workloads, match_workloads, suggest_workloads
from auditor.words import more_lines, plural
lazy from auditor.runs.trace.html import render

MOST_SUGGESTIONS = 10
"""Maximum number of suggestions for an ambiguous name."""


@click.command("trace")
@click.argument("image", required=False)
@common.with_globals("config", "color", "no_progress", "offline", "replay", "record", "as_of")
@common.option(
    "--evidence",
    "document",
    metavar="FILE",
    type=click.Path(path_type=Path),
    help="Evidence file or run to use instead of servers.",
)
@options.store
@common.option("--component", metavar="NAME", help="Component to find in the SBOMs of all images.")
@common.option("--demo", is_flag=True, help="Use the example organization.")
@common.option(
    "--html", metavar="FILE", type=click.Path(path_type=Path), help="HTML file to write (default: text on stdout)."
)
def command(
    image: str | None, document: Path | None, store: str | None, component: str | None, demo: bool, html: Path | None
) -> int:
    """Trace an image to its signatures, commit and approvals.

    IMAGE is an image name, such as my-app:v1.4.0, or a workload, such as prod/Deployment/my-app. The end of a name is
    enough if it is unique.

    For missing information, the output lists the data source to add.
    """
    image, component = (image or "").strip(), (component or "").strip()
    if bool(image) == bool(component):
        raise UsageError("Specify either IMAGE or --component.", "For example, run `auditor trace my-app:v1.4.0`.")
    if document is not None and demo:
        raise UsageError("--evidence and --demo cannot be combined.", "Remove one of the options.")
    runtime = common.open_runtime(demo=demo)
    all_evidence = api.collect(None, runtime) if document is None else lookup.find_evidence(document, store, runtime)
    evidence = evidence_for_origin(all_evidence, "")
    if component:
        return _show(find_component(evidence, runtime.responses, component), html)
    images = find_images(evidence)
    matches = match_images(images, image)
    versions = [] if matches else find_versions(evidence)
    if deployed := match_versions(versions, image):
        if len(deployed) > 1:
            return _list_names(image, deployed, "deployed version", several=True)
        return _show(trace_version(evidence, deployed[0]), html)
    running = {} if matches else find_workloads(all_evidence)
    if running:
        several = match_workloads(running, image)
        if len(several) == 1:
            return _show(trace_workload(all_evidence, several[0]), html)
        if several or (similar := suggest_workloads(running, image)):
            return _list_names(image, several or similar, "workload", several=bool(several))
    if versions and not (images or running):
        return _list_names(image, versions, "deployed version", several=False)
    if len(matches) != 1:
        kind = "image or workload" if running else "image"
        offered = [*(full_name(images[name]) for name in matches or images), *running]
        return _list_names(image, offered, kind, several=bool(matches))
    return _show(trace_image(evidence, matches[0], images[matches[0]]), html)


def _show(page: Page, html: Path | None) -> int:
    """Print the page, or write it to an HTML file."""
    if html is not None:
        write_file(html, [render(page).encode()])
        common.print_note(f"Wrote {html}.")
        return 0
    with terminal.console() as console:
        lines.show(text.lines(page), console, lines.width_of(console))
    return 0


def _list_names(requested: str, candidates: list[str], kind: str, *, several: bool) -> int:
    """Print the images or workloads to choose from. If none matches, the most similar names come first. Returns the
    exit code."""
    if not candidates:
        raise UsageError(
            "The evidence contains no images.", "Add a `registry`, `kubernetes` or `helm` source to auditor.yaml."
        )
    names = sorted(candidates)
    if not several:
        short_names = [re.split("[:@]", candidate.rpartition("/")[2])[0] for candidate in names]
        similarity = {
            candidate: SequenceMatcher(None, name, requested.rpartition("/")[2]).ratio()
            for candidate, name in zip(names, short_names, strict=True)
        }
        names.sort(key=lambda candidate: -similarity[candidate])
    title = (
        f"`{requested}` matches {plural(len(candidates), kind)}. Specify one of them:"
        if several
        else f"There is no {kind} `{requested}`. Specify one of these:"
    )
    common.print_error(title, *names[:MOST_SUGGESTIONS], *more_lines(len(names) - MOST_SUGGESTIONS))
    return 2

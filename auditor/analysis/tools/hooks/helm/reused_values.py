"""Determine whether `helm upgrade --reuse-values` only changes settings, so that the release keeps its images."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import file_text, manifests
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.helm import chart_values, chart_versions, helm_settings
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError

_OTHER_SOURCES = ("--post-renderer", "--reset-values", "--set-file", "--set-json", "--set-literal", "--version")
_IMAGE_KEY = re.compile(r"(?i)\$|image|tag$|digest|version|repository|registry")
_LIST = re.compile(r"(?m)^\s*-|\[")
_WORKFLOWS = ".github/workflows"
_INSTALLATION = re.compile(r"\bhelm (?:upgrade|install) (?:\\\n|\n *--|.)*")
_ASSIGNED = re.compile(r"""[ ,="']([\w.-]+)=(?=["']?[\w$])""")


def keeps_images(command: Command, arguments: Options, context: JobContext, chart: str) -> bool:
    """Return whether an upgrade sets values, and neither they nor the chart select an image."""
    if arguments.has(*_OTHER_SOURCES, "--install", "-i") or len(arguments.positional) != 3:
        return False
    settings = [
        (key, value) for key, _, value in (each.partition("=") for each in helm_settings.list_assignments(arguments))
    ]
    try:
        for name in arguments.all("-f", "--values"):
            text = file_text.read_file(name, command, context) or ""
            if _LIST.search(text) or not (values := manifests.flatten(text)):  # it omits lists
                return False
            settings += values.items()
        images = chart_values.list_images(chart, context)
        return (
            bool(settings)
            and all(_is_setting(key, value, images) for key, value in settings)
            and not _chart_selects_image(chart, arguments.positional[1], context)
        )
    except Unreadable, TextError:
        return False


def _chart_selects_image(chart: str, release: str, context: JobContext) -> bool:
    """Return whether a newer version of the chart can replace an image. Helm reuses the values, but not the chart."""
    folder = chart_values.find_folder(chart, context)
    given = _find_installed_values(release, context)
    if folder is None:
        return not any(key.lower().endswith(("tag", "digest", "image")) for key in given)
    return chart_versions.selects_image(folder, given, context)


def _find_installed_values(release: str, context: JobContext) -> set[str]:
    """Return the values that every installation of a release in the workflows sets on its command line."""
    installations = [
        set(_ASSIGNED.findall(command))
        for name in context.workspace.files(_WORKFLOWS)
        for command in _INSTALLATION.findall(context.workspace.text(f"{_WORKFLOWS}/{name}", {}) or "")
        if release in command.split() and "--reuse-values" not in command
    ]
    return set.intersection(*installations) if installations else set()


def _is_setting(key: str, value: str, images: list[str]) -> bool:
    """Return whether a value is no part of an image. Unless the templates show this, it must be a switch or number."""
    if _IMAGE_KEY.search(key) or any(f".{key}" in image for image in images):
        return False
    are_direct = bool(images) and all(".Values." in image and "include" not in image for image in images)
    return are_direct or helm_settings.is_public_value(value) or key.lower().endswith("enabled")

"""Determine whether `helm upgrade --reuse-values` only changes settings, so that the release keeps its images."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import file_text, manifests
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.helm import chart_values, helm_settings
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_OTHER_SOURCES = ("--post-renderer", "--reset-values", "--set-file", "--set-json", "--set-literal", "--version")
_IMAGE_KEY = compile_lazily(r"(?i)\$|image|tag$|digest|version|repository|registry")
_LIST = compile_lazily(r"(?m)^\s*-|\[")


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
    except Unreadable:
        return False
    has_own_tag = any(".Chart." in (tag := image.rpartition(":")[2]) and ".Values" not in tag for image in images)
    return bool(settings) and not has_own_tag and all(_is_setting(key, value, images) for key, value in settings)


def _is_setting(key: str, value: str, images: list[str]) -> bool:
    """Return whether a value is no part of an image. Unless the templates show this, it must be a switch or number."""
    if _IMAGE_KEY.search(key) or any(f".{key}" in image for image in images):
        return False
    are_direct = bool(images) and all(".Values." in image and "include" not in image for image in images)
    return are_direct or helm_settings.is_public_value(value) or key.lower().endswith("enabled")

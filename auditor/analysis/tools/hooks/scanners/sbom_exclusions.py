"""Determine which components an SBOM omits because of options, variables and settings files.

Sources: cdxgen's documentation ("Advanced usage", filtering), Syft's documentation ("Package Cataloger Selection",
"Excluding file paths", "Configuration"), Trivy's ("Filtering", "SBOM").
"""

import re
from collections.abc import Callable, Mapping

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.scanners.scan_exclusions import TRIVY_SETTINGS, Settings, settings_file
from auditor.words import clip

type Variable = Callable[[str], str]
_SYFT = {"base": ("default-catalogers", "catalogers")}
_FLAGS = {"base": ("--override-default-catalogers", "--catalogers")}
CDXGEN = ("--exclude", "--exclude-regex", "--exclude-type", "--filter", "--only")
_EVERY = frozenset({"all", "image", "package", "file"})
_NO_PACKAGES = re.compile(r"^(?:\.|\*\*|\*)?/(?:proc|sys|dev|run|tmp)(?:/|$)")
"""Folders in which images have no installed packages."""


def syft(arguments: Options, context: JobContext, files: Mapping[str, str], variable: Variable) -> str:
    """Return what Syft omits from an image, "" if nothing. Raises Unreadable."""
    config = arguments.last("-c", "--config") or variable("SYFT_CONFIG")
    file = settings_file(context, [config] if config else [".syft.yaml", ".syft/config.yaml"], files)
    settings = Settings(
        lambda name: ",".join(arguments.all(*_FLAGS.get(name, ("--" + name,)))),
        lambda name: variable(name.replace("_BASE", "_DEFAULT_CATALOGERS")),
        "SYFT_",
        file,
        _SYFT,
    )
    excluded = _paths(settings.parts("exclude"))
    base = settings.parts("base")
    if not excluded and base and _EVERY.isdisjoint(base):
        return f"everything except the results of the catalogers {_list(base)}"
    chosen = [name for name in settings.parts("select-catalogers") if not name.startswith("+")]
    without = [name[1:] for name in chosen if name.startswith("-")]
    if not excluded and without:
        return f"the results of the catalogers {_list(without)}"
    if not excluded and chosen and _EVERY.isdisjoint(chosen):
        return f"everything except the results of the catalogers {_list(chosen)}"
    return excluded


def trivy(arguments: Options, context: JobContext, files: Mapping[str, str], variable: Variable) -> str:
    """Return what Trivy omits from an image, "" if nothing. Raises Unreadable."""
    file = settings_file(context, [arguments.last("--config", "-c") or variable("TRIVY_CONFIG") or "trivy.yaml"], files)
    settings = Settings(lambda name: ",".join(arguments.all("--" + name)), variable, "TRIVY_", file, TRIVY_SETTINGS)
    kinds = settings.parts("pkg-types", "vuln-type")
    if "library" not in kinds and "os" in kinds:
        return "the libraries of the application"
    if "os" not in kinds and "library" in kinds:
        return "the packages of the operating system"
    return _paths(settings.parts("skip-dirs") + settings.parts("skip-files"))


def cdxgen(arguments: Options) -> str:
    """Return what cdxgen omits, "" if nothing."""
    options = [name for name in (*CDXGEN, "--required-only") if arguments.is_on(name)]
    return f"the components that {_list(options)} excludes" if options else ""


def _paths(patterns: list[str]) -> str:
    relevant = [pattern for pattern in patterns if not _NO_PACKAGES.match(pattern)]
    return f"the files of {_list(relevant)}" if relevant else ""


def _list(names: list[str]) -> str:
    return ", ".join(f"`{clip(remove_marks(name))}`" for name in names[:3]) + (" and others" if len(names) > 3 else "")

"""Report formats. Each module or package except `access` and `common` is a format, with
`render(report) -> str`. `sarif_github` is the format `sarif-github`."""

import importlib
import pkgutil
from collections.abc import Sequence
from types import ModuleType

from auditor.errors import UsageError
from auditor.readers.text.decode import did_you_mean


def formats() -> list[str]:
    """Return the names of all formats."""
    names = {module.name for module in pkgutil.iter_modules(__path__)} - {"access", "common"}
    return sorted(name.replace("_", "-") for name in names)


def load_format(name: str) -> ModuleType:
    """Import the module of a format."""
    return importlib.import_module(f"{__name__}.{name.replace('-', '_')}")


def check_format(name: str, names: Sequence[str], argument: str) -> None:
    """Raise UsageError if `name` is not one of `names`. `argument` is the value of `--format`."""
    if name not in names:
        hint = did_you_mean(name, names) or f"Use one of {', '.join(names)}."
        raise UsageError(f"--format {argument}: there is no such format", hint)

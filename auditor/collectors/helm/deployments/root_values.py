"""Choose the values of a chart that creates deliveries, if no file installs it: usually an administrator does."""

from pathlib import Path

from msgspec import Struct

from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.helm.defaults import (
    find_declared_values,
    find_production_values,
    list_declared_values,
    list_possible_values,
)
from auditor.collectors.helm.deployments.delivery_templates import render_deliveries
from auditor.model.configuration import Scope
from auditor.model.installation import Installation

MAX_CANDIDATES = 50
"""Number of values files that are tried. With more, each of them may be production's."""


class RootValues(Struct, frozen=True):
    """The values files of production. Each is a separate installation."""

    files: list[Path]
    is_declared: bool = False

    @property
    def is_undecided(self) -> bool:
        """Whether it is unknown which of the files production uses."""
        return len(self.files) > 1 and not self.is_declared


def choose_root_values(chart: Path, repository: Path, scope: Scope, base: Path) -> RootValues:
    """Return the declared files, otherwise each file that may be production's. A file outside of the chart, or with a
    name that shows no environment, counts if it changes the deliveries. `base`: the folder of the configuration."""

    def select_changing(files: list[Path]) -> list[Path]:
        outputs = {file: render_deliveries(chart, Installation(values=[str(file)]), repository) for file in files}
        return [file for file, output in outputs.items() if output and output != default]

    default = render_deliveries(chart, Installation(), repository)
    own = find_declared_values(chart, scope, base)
    if declared := own + select_changing([file for file in list_declared_values(scope, base) if file not in own]):
        return RootValues(declared, is_declared=True)
    named = find_production_values(chart, repository)
    folders = [chart] if chart == repository else dict.fromkeys([chart, chart.parent, repository])
    others = [file for folder in folders for file in list_possible_values(folder) if file not in named]
    others = select_changing(others) if len(others) <= MAX_CANDIDATES else others
    # If the defaults create deliveries too, production may use no file at all.
    is_optional = default and others and not named and not any(names_production(file.stem) for file in others)
    return RootValues(
        [*named, *others, *([chart / "values.yaml"] if is_optional and (chart / "values.yaml").is_file() else [])]
    )

"""Convert the steps of jobs that install a chart to its entries, with the paths of their values files."""

from os.path import normpath
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.helm import ChartSpec, build_spec
from auditor.collectors.helm.defaults import choose_production_file, is_production_name
from auditor.collectors.helm.value_entries import NOT_IN_REPOSITORY, POST_RENDERED, SET_AT_RUN_TIME, UNREAD_VALUES
from auditor.evidence.context import ChartDeployment, CollectContext
from auditor.model.facts.charts import InstallingStep
from auditor.model.ids import pipeline_name, remove_label
from auditor.model.installation import JobInstallation, Layer
from auditor.readers.folders import parents_of


class FoundInstallation(Struct, frozen=True):
    """What a job or a delivery passes to a chart."""

    spec: ChartSpec
    steps: list[InstallingStep] = []


def read_job_installations(
    deployments: list[ChartDeployment], path: str, folder: Path, context: CollectContext
) -> list[FoundInstallation]:
    """Return the installations of the jobs that could be read. `path`: the chart as in its entries."""
    readable = [(each, each.installation) for each in deployments if each.installation is not None]
    readable = [(each, item) for each, item in readable if not each.doubt or not _names_other_environment(item)]
    found = []
    for deployment, installation in readable:
        complete = _add_reused_values(installation, [item for _, item in readable])
        values = _locate_values(complete, _name_pipeline(deployment.job), folder, context)
        spec = build_spec(path, replace(complete, values=values))
        step = InstallingStep(job=deployment.job, release=installation.release, at=installation.at)
        found.append(FoundInstallation(spec, [step]))
    return found


def _add_reused_values(installation: JobInstallation, others: list[JobInstallation]) -> JobInstallation:
    """Return an upgrade with the values of the previous release, if all full installations of the release agree."""
    full = [each for each in others if not each.reuses_values and each.release == installation.release]
    if not installation.reuses_values or len({repr((each.values, each.set)) for each in full}) != 1:
        return installation
    values = [*(layer for layer in full[0].values if layer not in installation.values), *installation.values]
    return replace(installation, values=values, set=full[0].set | installation.set, reuses_values=False)


def _name_pipeline(job: str) -> str:
    """Return the file of a workflow, or the name of another pipeline."""
    name = remove_label(pipeline_name(job))
    return name if name.endswith((".yml", ".yaml")) else f"pipeline `{name}`"


def _names_other_environment(installation: JobInstallation) -> bool:
    names = [installation.release, *(Path(name).stem for name in installation.files)]
    return is_production_name(names) is False


def _locate_values(installation: JobInstallation, pipeline: str, chart: Path, context: CollectContext) -> list[Layer]:
    """Return the layers of a job with paths as in auditor.yaml, and with special entries for unknown values."""
    set_at_run_time = f"{UNREAD_VALUES}{pipeline}{SET_AT_RUN_TIME}"
    folders = _list_working_folders(installation, chart, context.place_of(chart).root.absolute())
    layers: list[Layer] = [f"{UNREAD_VALUES}{pipeline}{POST_RENDERED}"] if installation.is_post_rendered else []
    layers += [set_at_run_time] if installation.reuses_values else []
    for layer in installation.values:
        if not isinstance(layer, str):
            layers.append(layer)
            continue
        name = layer.removeprefix("/workspace/")
        paths = (Path(normpath(folder / choose_production_file(name, folder))) for folder in folders)
        if (
            file := next((each for each in paths if each.is_relative_to(folders[0]) and each.is_file()), None)
        ) is not None:
            layers.append(context.uri(file))
        else:
            layers.append(set_at_run_time if "$" in name else f"{UNREAD_VALUES}{name}{NOT_IN_REPOSITORY}")
    # The defaults come first anyway.
    return layers[1:] if layers[:1] == [context.uri(chart / "values.yaml")] else layers


def _list_working_folders(installation: JobInstallation, chart: Path, root: Path) -> list[Path]:
    """Return the root of the repository, and the folder from which the path in the command leads to the chart."""
    inner = (folder for folder in (chart, *parents_of(chart)) if folder.is_relative_to(root))
    return [
        Path(normpath(root)),
        *(folder for folder in inner if normpath(folder / installation.written) == normpath(chart)),
    ]

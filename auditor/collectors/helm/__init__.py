"""Collector `helm`: render charts with Helm and the values that they are deployed with, and read their containers and
rollouts."""

import sys
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.kinds import ROLLOUT_KINDS
from auditor.collectors import Program
from auditor.discovery.base import Discovery, Tree
from auditor.evidence.context import CollectContext
from auditor.installation import extra_hint, stored_hint
from auditor.model.gap import Gap
from auditor.model.installation import DIGEST, TAG, InlineValues, Installation, Layer
from auditor.model.record import Fact, Record
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node

PLACEHOLDER_DIGEST = "a0d17042" * 8
"""The hexadecimal part of a digest that no image has. It is set if the configuration contains no digest."""
KINDS = ("chart", *ROLLOUT_KINDS, "workload_migration")
NEEDS = ("job",)  # jobs show how a chart is deployed
ELSEWHERE = {"implementation": "sources.kubernetes.context", "operation": "a cluster"}
HINT_INSTALL = stored_hint("helm")
DEFAULT_NAMESPACE = "default"
"""The namespace that a chart is rendered for if its deployment namespace is unknown."""
DEFAULT_RELEASE = "release-name"
"""The release that a chart is rendered for if its name is unknown."""
EXAMPLE_TAG = "1.0.0"
EXAMPLE_DIGEST = f"sha256:{PLACEHOLDER_DIGEST}"


class ChartSpec(Installation, frozen=True, kw_only=True):
    """A chart as it is deployed. If a job, Argo CD, Flux or another tool installs the chart, its release, namespace and
    values replace those of this entry. The entry then supplies only the values that `auditor` cannot trace."""

    path: str
    """The folder of the chart, or a glob, relative to the folder of the configuration."""
    values: list[Layer] = []
    """Values files, relative to the folder of the configuration or of the chart, and inline values. Later entries
    override earlier ones."""
    values_assumed: bool | None = None
    """`true` if `values` and `set` are only a guess from names. With `false`, you declare that they are complete: they
    replace values that cannot be read, and they also apply if the job or delivery does not pass them."""
    set: dict[str, str] = {}
    """Values as with `--set`. `${TAG}` and `${DIGEST}` stand for a tag and a digest that the pipeline sets, and
    `${UNKNOWN}` for any other value."""
    default_values: bool = True
    """Whether the chart's own values.yaml applies. Flux omits it if `valuesFiles` does not list it."""
    digest_value: str | None = None
    """The value that contains the digest of the image; "" if there is none. By default, `image.digest` is used. If the
    chart has no such value, `auditor` uses all similar values, such as `web.image.digest`."""
    production: bool | Literal["if_deployed", "unknown"] = True
    """Whether the chart is deployed to production. With `if_deployed` or `unknown`, the chart counts as production if a
    pipeline deploys it to production. If no pipeline does, `unknown` gives unknown results, and `if_deployed` skips
    the chart, unless a file such as an Application deploys it. The values of that file then apply."""
    release: str = DEFAULT_RELEASE
    """Name of the release, unless a job or delivery names it."""
    namespace: str = DEFAULT_NAMESPACE
    """Namespace of the release, unless a job or delivery names it."""
    api_versions: list[str] = []
    """API versions of the cluster that are not part of Kubernetes, such as `argoproj.io/v1alpha1`."""
    changed_by: list[str] | None = None
    """Manifests that change the output of Helm: first the file with the HelmRelease or `helmCharts`, then the
    kustomizations and files of Argo CD or Flux that apply it. Paths are relative to the folder of the configuration.
    Those that `auditor` finds are added. `[]` declares that plugins and other programs change no image or rollout."""
    rendered: str = ""
    """Saved output of Helm, for machines without Helm. The path is resolved like those in `values`."""
    delivery: str = ""
    """The file, such as an Application, from which `auditor` has read this entry. You do not need to set it."""


class Config(Record, frozen=True, kw_only=True):
    """Helm charts. They are rendered by the `helm` program, or by the extra `helm` if it is installed."""

    charts: list[ChartSpec]
    """Charts to render, each with the values of one deployment."""


def merge(configs: list[Config]) -> list[Config]:
    """Merge several entries into one list of charts, with examples in place of the variables in `set`."""
    charts = [chart for config in configs for chart in config.charts]
    return [Config(charts=[replace(chart, set=_insert_in_settings(chart.set)) for chart in charts])]


def build_spec(path: str, installation: Installation) -> ChartSpec:
    """Return the entry for an installation, with examples in place of its tags and digests."""
    return ChartSpec(
        path=path,
        release=installation.release or DEFAULT_RELEASE,
        namespace=installation.namespace or DEFAULT_NAMESPACE,
        values=[
            layer if isinstance(layer, str) else InlineValues(inline=_insert_examples(layer.inline))
            for layer in installation.values
        ],
        set=_insert_in_settings(installation.set),
    )


def _insert_in_settings(settings: dict[str, str]) -> dict[str, str]:
    return {key: _insert_examples(value) for key, value in settings.items()}


def _insert_examples(text: str) -> str:
    return text.replace(TAG, EXAMPLE_TAG).replace(DIGEST, EXAMPLE_DIGEST)


def divide(config: Config, context: CollectContext) -> list[Config]:
    """Return the options for each chart."""
    from auditor.collectors.helm import collecting

    return collecting.divide(config, context)


def paths(config: Config) -> list[str]:
    """Return the paths of the charts."""
    return [chart.path for chart in config.charts]


def programs() -> Iterator[Program]:
    """Yield the Helm SDK or the `helm` executable."""
    import shutil

    if find_spec("helm_python") is not None:
        yield Program(there=True, text="Helm: SDK (helm-python-sdk)")
    elif executable := shutil.which("helm"):
        yield Program(there=True, text=f"Helm: {executable}")
    else:
        yield Program(there=False, text=f"Helm: not installed, so charts cannot be rendered. {extra_hint('helm')}")


def discover(tree: Tree) -> Discovery:
    """Return the discovery of charts for a folder without auditor.yaml."""
    from auditor.collectors.helm.presence import ChartPresence

    return ChartPresence(tree)


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield a fact of the kind `chart` for each chart and set of values, and the facts of its rollouts."""
    from auditor.collectors.helm import collecting

    return collecting.collect(config, context)


def render_chart(folder: Path, installation: Installation, context: CollectContext) -> list[tuple[Document, Node]]:
    """Return the objects that a chart renders. Raises Unreadable."""
    from auditor.collectors.helm.rendered_manifests import render_objects

    return render_objects(folder, installation, context)


def close() -> None:
    """End the process that renders charts."""
    if sdk_process := sys.modules.get(f"{__name__}.sdk_process"):  # an audit without charts does not import it
        sdk_process.close()

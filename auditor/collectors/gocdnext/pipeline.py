"""The content of a pipeline file as records. Each value has its position.

`Text` keeps the raw text of a scalar, because gocdnext decodes scalars into strings: `true`, `012` and `yes` stay as
written. Files that gocdnext rejects are parsed as far as possible.
"""

from collections.abc import Iterator
from typing import Literal

from msgspec import Struct

from auditor.collectors.gocdnext import Version
from auditor.collectors.gocdnext.catalogue import PluginManifest
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic, Text
from auditor.readers.text.yaml import Node

Cause = Literal["push", "pull_request", "tag", "manual", "schedule", "upstream", "poll"]
UNCLEAR = "unclear"
"""The code of the diagnostics that belong in `PipelineFile.unclear`."""


def text_of(value: Text | None) -> str:
    """Return the text of an optional value, "" if it is absent."""
    return "" if value is None else value.text


class LabelOverride(Struct, frozen=True):
    """The required approvals for pull requests with a certain label (an entry of `quorum_by_label`)."""

    label: str
    """In lowercase, as gocdnext compares it."""
    required: int | None
    """The required approvals; None if the value is not a number."""
    at: At


class Approval(Struct, kw_only=True):
    """The `approval` of a job, which makes it an approval gate."""

    at: At
    approvers: list[Text] = []
    subjects: frozenset[str] = frozenset()
    """The `approvers` that match only an identity (`sub:PROVIDER:SUBJECT`), and never a name or e-mail address."""
    groups: list[Text] = []
    required: int | None = 1
    """The required approvals in effect: 1 if the key is absent or 0. None if the value is not a number."""
    required_at: At | None = None
    overrides: list[LabelOverride] = []
    overrides_honoured: bool | None = True
    """False if label overrides can never apply, None if that is unknown (`Pipeline.starts_known`)."""
    author_excluded: bool | None = None
    """The value of the documented `exclude_pr_author`, None if absent. Only `version: documented` honors it."""
    author_excluded_at: At | None = None
    keys: tuple[str, ...] = ()
    """The keys that the file sets."""


class Output(Struct, frozen=True):
    """An output of a job."""

    alias: str
    env: Text
    """The environment variable that the job writes to its output file."""
    at: At


class IdToken(Struct, frozen=True):
    """An OIDC token that the job requests."""

    name: str
    """Empty for the documented `oidc` block."""
    audiences: tuple[Text, ...]
    at: At
    honoured: bool = True
    """False for an `oidc` block, unless `version` is `documented`."""


class Deploy(Struct, frozen=True):
    """The `deploy` block of a job, which gocdnext records as a deployment."""

    environment: Text | None
    version: Text | None
    revision: Text | None
    target: dict[str, Text] | None
    at: At


class Artifacts(Struct, frozen=True):
    """The `artifacts` of a job: when they are uploaded."""

    when: str
    at: At


class NeedsArtifact(Struct, frozen=True):
    """An entry of `needs_artifacts`: files that the job downloads from another job."""

    from_job: Text | None
    from_pipeline: Text | None
    paths: tuple[Text, ...]
    at: At
    dest: Text | None = None


class PluginIdentity(Struct, frozen=True):
    """The parts of a plugin or image reference."""

    name: str
    tag: str
    digest: str
    catalogue_name: str
    """The name by which the server looks up the plugin to check its inputs. Only the short form of a reference
    matches."""


class Plugin(Struct, frozen=True):
    """A plugin with the inputs that a job or notification passes to it."""

    identity: PluginIdentity
    reference: Text
    written_inputs: dict[str, Text]
    """The inputs as written in the file."""
    inputs: dict[str, Text]
    """The inputs that the plugin receives, by their names in the manifest, without empty ones."""
    manifest: PluginManifest | None
    """None for an unknown plugin or image."""

    @property
    def name(self) -> str:
        return self.identity.name

    def value(self, name: str) -> str:
        """Return the value of an input, or its default, or ""."""
        if name in self.inputs:
            return self.inputs[name].text
        spec = self.manifest.inputs.get(name) if self.manifest is not None else None
        return spec.default if spec is not None else ""


class Job(Struct, kw_only=True):
    """A job after `extends` is resolved."""

    name: str
    at: At
    """The position of its key."""
    stage: Text | None = None
    image: Text | None = None
    uses: Text | None = None
    script: list[Text] = []
    inputs: dict[str, Text] = {}
    """The inputs under `with`."""
    settings: dict[str, Text] | None = None
    """None if absent, which gocdnext distinguishes from empty."""
    variables: dict[str, Text] = {}
    secrets: list[Text] = []
    needs: list[Text] = []
    needs_artifacts: list[NeedsArtifact] = []
    artifacts: Artifacts | None = None
    """None if absent, which gocdnext distinguishes from empty."""
    cache: list[Node] = []
    matrix: dict[str, list[Text]] | None = None
    parallel: At | None = None
    docker: bool = False
    cluster: Text | None = None
    profile: Text | None = None
    approval: Approval | None = None
    outputs: dict[str, Output] = {}
    id_tokens: list[IdToken] = []
    deploy: Deploy | None = None
    environment: Text | None = None
    timeout: Text | None = None
    extends: Text | None = None
    merged_nodes: dict[str, Node] = {}
    """Keys whose values are not completely in other fields, after `extends` is resolved."""
    own_nodes: dict[str, Node] = {}
    """The keys of the job itself, before `extends` is resolved."""
    plugin: Plugin | None = None
    """The plugin that the job runs. It is set after `extends` is resolved."""

    @property
    def is_gate(self) -> bool:
        """Return whether the job waits for approvals. An `approval` without a value does not make it wait."""
        return self.approval is not None

    @property
    def is_executable(self) -> bool:
        """Return whether the job runs a script or a plugin. An image alone runs nothing."""
        has_plugin = text_of(self.uses) or (text_of(self.image) and self.settings is not None)
        return self.approval is None and bool(self.script or has_plugin)

    @property
    def marked_environment(self) -> str:
        """The environment in `deploy`, or else in `environment`."""
        return text_of((self.deploy.environment if self.deploy is not None else None) or self.environment).strip()

    @property
    def secret_names(self) -> set[str]:
        return {secret.text for secret in self.secrets}

    @property
    def texts(self) -> list[Text]:
        """The script, the inputs and the variables."""
        return [*self.script, *self.inputs.values(), *(self.settings or {}).values(), *self.variables.values()]


class Start(Struct, frozen=True, kw_only=True):
    """A way in which the pipeline can start.

    Independently of the file, maintainers can start every pipeline manually, and schedules of the project can start the
    pipelines that they name.
    """

    cause: Cause
    at: At
    branches: tuple[str, ...] | None = None
    """None if branches do not matter (tag, manual, schedule, upstream), () for the default branch."""
    paths: tuple[str, ...] = ()
    declared_in: Literal["default", "when", "material"] = "when"
    """The key that declares this start; `default` without `when` and `materials`."""
    upstream: str = ""  # PIPELINE/STAGE


class Material(Struct, frozen=True):
    """An entry of `materials`, which starts the pipeline."""

    kind: str
    """One of git, upstream, cron and manual."""
    at: At
    fields: dict[str, Text]
    """The texts as written. Never print them: a URL can contain credentials."""
    on: tuple[Text, ...] = ()

    def value(self, name: str) -> str:
        """Return a field, "" if it is absent."""
        return text_of(self.fields.get(name))


class Notification(Struct, frozen=True):
    """A plugin that runs after the pipeline has ended. No approval gate applies to it."""

    on: Text | None
    uses: Text | None
    inputs: dict[str, Text]
    secrets: tuple[Text, ...]
    at: At


class Service(Struct, frozen=True):
    """A container that runs beside the jobs."""

    name: str
    image: Text | None


class Pipeline(Struct, kw_only=True):
    """The pipeline that a file defines."""

    name: str
    at: At
    stages: list[Text] = []
    variables: dict[str, Text] = {}
    materials: list[Material] = []
    starts: list[Start] = []
    starts_known: bool = True
    """False if the starts depend on the URL of this repository, which is unknown."""
    notifications: list[Notification] | None = None
    """None if the file has none, so that those of the project apply."""
    services: list[Service] = []
    jobs: dict[str, Job] = {}
    """The jobs that run, in the order of the file."""
    concurrency: str = "parallel"
    supersede: str = "off"

    def find_starts(self, cause: Cause) -> Iterator[Start]:
        """Return the starts with this cause."""
        return (start for start in self.starts if start.cause == cause)


class PipelineFile(Struct, kw_only=True):
    """A parsed file, with what gocdnext rejects and ignores in it."""

    path: str
    version: Version
    pipeline: Pipeline | None = None
    """None if nothing could be read: invalid YAML, an empty file, or no mapping."""
    refused: list[Diagnostic] = []
    """Errors for which the parser of gocdnext rejects the file."""
    refused_on_apply: list[Diagnostic] = []
    """Errors that only the server reports, such as unknown plugin inputs and reserved names."""
    ignored: list[Diagnostic] = []
    """Values that gocdnext accepts, but that have no effect or another one than it seems."""
    unclear: list[Diagnostic] = []
    """Unknown syntax that a later version of gocdnext may support."""
    incomplete_fields: set[str] = set()
    """Which of `refused` and `ignored` may lack entries, because another file could not be read."""

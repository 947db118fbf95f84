"""What a ✓ must account for."""

from typing import Literal

from auditor.model.record import Fact

ProofRule = Literal["checkout", "variable", "script", "deletion", "package_command", "mutation"]
"""The rules for `shapes/signatures.yaml`."""
ItemRule = (
    Literal[
        "image",
        "digest",
        "field",
        "object",
        "migration",
        "image_command",
        "setting",
        "client",
        "bypass",
        "query",
        "volume",
        "chart_version",
    ]
    | ProofRule
)
UNACCOUNTED_CODE = "reconciliation.unaccounted"
"""Code of each gap for an item."""
QUESTION = "#unaccounted/"
"""Part of the ID of each question about an item."""


class Unaccounted(Fact, frozen=True, kw_only=True):
    """Something that can change what production runs, and that no control has evaluated. Each item has a gap, so that
    its services get no ✓ for the prerequisites that it can affect.

    ID: `CLUSTER/unaccounted/NAME`, or `CHART#unaccounted/NAME`, or `JOB/unaccounted/NAME`, or
    `MIGRATION_FOLDER/unaccounted/NAME`.
    """

    rule: ItemRule
    """`image`: the name of a first-party image; `digest`: the digest of a synced chart, if only `auditor.yaml`
    sets it; `field`: a field of a delivery or kustomization; `object`: an object of
    an unknown kind that deploys or changes workloads; `migration`: a command, setting or object that may change a schema;
    `image_command`: a command of the release that may change the digest of its image; `checkout`: other code than the
    commit of the run in a build; `variable`: an unknown variable of cosign; `script`: a script of a release that
    cannot be parsed; `deletion`: a step that deletes from the
    package of a signed image; `package_command`: an unknown command that can do so; `mutation`: a field that a policy
    sets in Pods; `setting`: a value that is not known to be safe; `client`: a command in a container that may change
    workloads; `bypass`: a route or job that uses the Service or Deployment of a rollout directly; `query`: an analysis
    that may not measure the new release; `volume`: a first-party container that starts a program from a volume;
    `chart_version`: a digest in the files of a chart that Flux packages only for a new version."""
    kind: str
    """Kind of the object that contains it, or `kustomization`, `job` or `file`."""
    name: str
    """Name of this object or job. For a kustomization or file, its path."""
    text: str = ""
    """The image reference, the path of the field, the name of the container, program or setting, or the error in a
    script. Empty for a whole object. For the rule `setting`: the part with a closed list, then a space and the unlisted
    key or option, if it has a name."""
    known: str = ""
    """Hash of its content, which can contain secrets. Empty for an image."""
    is_setting: bool = False
    """For an image: whether a delivery sets it, so that other files can add a tag or digest. For a migration:
    whether it is a variable or property."""
    selectors: list[str] = []
    """For an item that appears to be for another environment: production must select one of these, or it does not
    count. Each is a profile, the path of a settings file, or an entry of `job.dockerfiles`."""
    selects: list[str] = []
    """The profiles that a setting activates, or the settings files that a Dockerfile copies. Such an item has no
    question of its own, so the evidence does not keep it."""
    is_known: bool = False
    """For a command of a job: whether it is built in, so that a description under `tools` cannot change its effect."""
    is_hook: bool = False
    """For a migration: whether a lifecycle hook of the container runs it."""
    command: str = ""
    """For a migration in a container or entry point: the outline of the first command that is not recognized."""
    is_unparsed: bool = False
    """For such a command: whether its shell script could not be parsed."""
    has_policies: bool = False
    """For a delivery: whether it applies admission policies."""
    namespace: str = ""
    """Namespace of the object, or the destination of the delivery. Empty if there is none."""
    delivery: str = ""
    """ID of the delivery that contains it. Empty if there is none."""
    chart: str = ""
    """ID of the chart that renders it. Empty if there is none."""
    job: str = ""
    """ID of the job that runs it. Empty if there is none."""
    workloads: list[str] = []
    """IDs of the first-party workloads that it can affect. Empty if these are unknown, and for charts and jobs."""
    images: list[str] = []
    """For a kustomization: the first-party images of its workloads, also of those that could not be evaluated. For a
    container with an unknown command: its image, if the item counts only for a service with migrations. For a
    job that can delete from packages: their images."""

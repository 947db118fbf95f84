"""Objects in Kubernetes manifests and running clusters, and what the admission policies of a cluster enforce."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark

UNNAMED_CLUSTER = "default"
"""Name of the cluster of manifests that are configured without one."""


class InstalledController(Record, frozen=True, kw_only=True):
    """The installation of a controller."""

    controller: str
    """`kyverno`, `policy-controller`, `connaisseur`, `argo-rollouts` or `flagger`."""
    at: At
    """Location of the release or object that installs it."""


class Cluster(Fact, frozen=True, kw_only=True):
    """A Kubernetes cluster.

    ID: `CLUSTER`, as configured in `sources.kubernetes`.
    """

    engine: str
    """Admission controllers in the cluster, separated by commas: `kyverno`, `policy-controller`, `connaisseur`.
    `kyverno` if none was found."""
    version: str | None
    """Version of Kyverno, or of the first admission controller if Kyverno is not one of them. Empty if no manifest
    contains the controller."""
    assumed: bool
    """Whether the admission controller and its version are assumed, because no manifest contains it."""
    whole: bool | None
    """`true` if all manifests were read. Otherwise `null`, because a missing object can replace or change another
    one."""
    admission: bool = True
    """Whether the admission policies of the cluster are evaluated. `false` if they are kept in another place."""
    installations: list[InstalledController] | UnsetType = UNSET
    """Controllers that are installed wherever production needs them. Missing if unknown."""
    destinations: list[str] | UnsetType = UNSET
    """Names of the production clusters, if the manifests describe several. `*` stands for those that an ApplicationSet
    selects. Missing otherwise."""


class Namespace(Fact, frozen=True, kw_only=True):
    """A namespace in manifests or a running cluster.

    ID: `CLUSTER/Namespace/NAME`.
    """

    name: str
    """Name of the namespace."""
    labels: dict[str, str]
    """Labels of the namespace."""


class WorkloadContainer(Record, frozen=True, kw_only=True):
    """A container in a workload."""

    name: str
    """Name of the container."""
    role: str
    """`container`, `init` or `ephemeral`. In a running cluster, also `volume` for an image volume."""
    image: str
    """Image reference as written."""
    tag: str
    """Tag. Empty if there is none."""
    digest: str | None
    """Digest. Empty if there is none, `null` if a variable may contain one."""
    at: At
    own: bool = False
    """Whether it is a first-party image, according to its name."""
    running: list[str] = []
    """Digests that run in this container, in all Pods of the workload. For an init container, also those that have
    finished in a running Pod. Empty for manifests."""
    by_tag: list[str] = []
    """Digests in `running` that were pulled with the tag in `image`. Several digests mean that the tag was moved."""
    only_in_pods: bool | UnsetType = UNSET
    """`true` if Pods run it, but the template has another image or no such container. Missing otherwise."""
    digest_source: Literal["files"] | UnsetType | None = UNSET
    """Present if Kyverno may have added the digest to the tag of a first-party image in a running cluster. `files`: a
    manifest, chart or job shows how the image is deployed; `null`: no such file was read."""
    unsafe_migration: str | UnsetType = UNSET
    """Tool and subcommand of a migration in `command` and `args` that is not known to go forward, such as `goose down`.
    Missing if there is none. Manifests have the fact `workload_migration` instead."""


RolledOut = Literal["", "stepwise", "at_once"]
"""How updates of a Deployment reach users: in steps if a Rollout or Canary controls it, otherwise all at once. Empty
for other objects and third-party images."""
SyncedBy = Literal["Argo CD", "Flux"]


class Autoscaler(Record, frozen=True, kw_only=True):
    """An autoscaler that targets a Deployment."""

    kind: str
    """`HorizontalPodAutoscaler` or `ScaledObject`."""
    name: str
    """Name of the object."""
    at: At
    """Location of `scaleTargetRef`."""


class PodSettings(Record, frozen=True, kw_only=True):
    """What a Rollout must take over from a Deployment."""

    replicas: str = ""
    """Value of `spec.replicas`. Empty if it is not set."""
    replicas_at: At | UnsetType = UNSET
    """Location of this value, which can be in a kustomization or patch."""
    autoscalers: list[Autoscaler] = []
    """Autoscalers that target the Deployment."""
    has_port: bool = False
    """Whether a container declares a port, other than one that is named for metrics or probes."""
    applied_folders: list[str] = []
    """Folders with which Argo CD or Flux applies the manifest to production."""


class Workload(Fact, frozen=True, kw_only=True):
    """A Pod, or an object that creates Pods, such as a Deployment.

    ID: `CLUSTER/NAMESPACE/KIND/NAME`.
    """

    namespace: str
    """Namespace of the workload."""
    kind: str
    """Kind of the object, such as `Deployment`."""
    name: str
    """Name of the object."""
    containers: list[WorkloadContainer]
    """Containers of the workload."""
    ended: bool = False
    """Whether it is a Job or Pod that has finished."""
    rolled_out: RolledOut = ""
    """How updates of a Deployment reach users: `stepwise` if a Rollout or Canary controls it, otherwise `at_once`.
    Empty for other objects and third-party images."""
    synced: bool | UnsetType = UNSET
    """`true` if a production delivery of Argo CD or Flux applies its manifest. Missing otherwise."""
    tracked_by: list[str] | UnsetType = UNSET
    """The deliveries that the labels and annotations of a running workload name, such as `Application/NAME` or
    `HelmRelease/NAMESPACE/NAME`. Missing if there are none, and for manifests."""
    synced_by: SyncedBy | UnsetType = UNSET
    """Tool of this delivery. Missing if it is unknown, or if `rolled_out` is not `at_once`."""
    rollout_engine: Literal["flagger"] | UnsetType = UNSET
    """`flagger` if fixes propose a Canary: the organization has Flagger but no Argo Rollouts, or has Flagger
    and Flux applies the workload. Missing otherwise, and if `rolled_out` is not `at_once`."""
    pods: PodSettings | UnsetType = UNSET
    """For the manifest of a first-party Deployment: how its Pods are scaled. Missing otherwise."""


class Difference(Record, frozen=True, kw_only=True):
    """A field whose value in the cluster differs from the manifest."""

    field: str
    """Path of the field, such as `spec.rules[0].match`. List indexes refer to the manifest."""
    written: str
    """Value in the manifest, shortened. Empty if there is none."""
    file: str
    """File and line of this value, such as `signed.yaml:12`."""
    live: str
    """Value in the cluster, shortened. Empty if there is none."""
    at: At
    """Location in the manifest."""
    live_at: At
    """Location in the response of the API server."""
    is_inline: bool | UnsetType = UNSET
    """`true` for a field whose value is not stored, such as a key of inline values. It can contain secrets, so `written`
    and `live` are empty."""


class Applied(Fact, frozen=True, kw_only=True):
    """An object in the manifests, compared with the running cluster. Only objects and fields that affect controls are
    compared. `at` is the location in the manifest.

    ID: `CLUSTER/NAMESPACE/KIND/NAME`, or `CLUSTER/KIND/NAME` for cluster-wide objects, or `CLUSTER/deliveries/KIND/NAME`
    for the objects of Argo CD and Flux.
    """

    kind: str
    """Kind of the object."""
    name: str
    """Name of the object."""
    there: bool
    """Whether the object exists in the cluster."""
    differences: list[Difference]
    """Fields with different values."""
    only_in_cluster: bool | UnsetType = UNSET
    """`true` for a delivery that no file defines or generates. `at` is then its location in the cluster."""
    address: str | UnsetType = UNSET
    """For a delivery that no file defines: the repository that it deploys."""
    applied_by: str | UnsetType = UNSET
    """For a workload that differs: its delivery, as `KIND/NAMESPACE/NAME`."""
    skips_review: bool | UnsetType = UNSET
    """`true` if a delivery has another address, revision or overrides. Production then runs content that was not
    reviewed."""
    workloads: list[str] | UnsetType = UNSET
    """For an object of Argo CD or Flux, or a workload that it applies: IDs of the affected production workloads."""

    @property
    def differs(self) -> bool:
        """Return whether the comparison is a finding."""
        return bool(self.differences or self.only_in_cluster) or not self.there


class Fetched(Fact, frozen=True, kw_only=True):
    """A chart, image or set of manifests that a cluster receives from an external source. References for staging, test
    and development environments are left out.

    ID: `CLUSTER/WHAT/NAME`.
    """

    what: Literal["chart", "manifests", "image"]
    """Type of resource."""
    name: str
    """Name or address, without the version."""
    namespaces: list[str] = []
    """Namespaces in which Flux, Argo CD or K3s installs the chart or manifests, as far as they are known."""
    moving: list[Remark] | None
    """References that can deliver a different version without a change in the repository. `null` if there is none, but
    some versions are set by a variable."""


class DeployedInput(Input, frozen=True, kw_only=True):
    """An input of a deployed branch."""

    affects: list[str] = []
    """First-party images, without tags, of the workloads that it can change, and IDs of the repositories that have the
    name of its application. Empty if none is known."""
    through: Literal["", "commit", "unknown"] = ""
    """How a change arrives. `commit`: a controller pushes it to the deployed branch; `unknown`: the input contains the
    object that deploys the branch, but nothing was found that applies it, or it is unknown whether `neighbor` reaches
    production. Empty if it is deployed directly."""
    neighbor: str = ""
    """Kind and name of the object that deploys the input to another namespace, but can also change production. Such an
    input affects all workloads. Empty for the inputs of production's own objects."""
    question: str = ""
    """ID of the question whether an updater deploys the input. Empty if there is none."""


class ImageUpdate(Fact, frozen=True, kw_only=True):
    """A controller that replaces a first-party image in production without a reviewed commit.

    ID: `CLUSTER/updated/IMAGE#UPDATER`.
    """

    updater: str
    """Name of the controller, such as `Kargo`."""
    image: str
    """Name of the image, without a tag."""
    sets: Literal["tag", "digest"]
    """How the controller references the new version."""
    commits: bool
    """Whether it pushes a commit to the deployed branch. Otherwise, it changes the cluster."""
    fix: str
    """How to make the controller set digests, or have its changes reviewed."""


def updated_image_id(cluster: str, image: str) -> str:
    """Return the beginning of the IDs of an image's updates."""
    return f"{cluster}/updated/{image}"


class DeployedBranch(Fact, frozen=True, kw_only=True):
    """A branch of a Git repository, or a range of its tags, that Argo CD or Flux deploys to production. This includes
    the branches that contain their objects.

    ID: `CLUSTER/deployed/REPOSITORY@REF`. `REF` is `HEAD` for the default branch.
    """

    repository: str
    """ID of the repository, or `OWNER/NAME` if it is not audited."""
    ref: str
    """`branch NAME`, or `tag *` for a range of versions. Empty for the default branch."""
    tool: Literal["Argo CD", "Flux"]
    """Tool that deploys it."""
    name: str
    """Name of the first object that deploys it."""
    namespaces: list[str]
    """Production namespaces that it is deployed to, as far as they are known."""
    automatic: bool
    """Whether a change is deployed without a manual sync."""
    inputs: list[DeployedInput] | UnsetType = UNSET
    """Everything else that determines what is deployed, such as remote bases and mutable tags. Missing if there is
    nothing."""

    @property
    def job_name(self) -> str:
        """Return the name of the paths to production through this branch."""
        return f"{self.name} ({self.tool})"


class AdmissionPolicy(Fact, frozen=True, kw_only=True):
    """A policy of an admission controller.

    ID: `CLUSTER/KIND/NAME`, or `CLUSTER/NAMESPACE/KIND/NAME` for policies in a namespace.
    """

    engine: str
    """`kyverno`, `policy-controller` or `connaisseur`. The complete configuration of Connaisseur is one policy."""
    kind: str
    """Kind of the policy, such as `ClusterPolicy`."""
    name: str
    """Name of the policy."""
    namespace: str
    """Namespace of the policy. Empty for cluster-wide policies."""
    verifies: bool
    """Whether the policy verifies image signatures or attestations."""
    failure_policy: Literal["Fail", "Ignore"] | None
    """Effective failure policy: whether requests are rejected (`Fail`) or admitted (`Ignore`) if the admission
    controller does not respond."""
    failure_reason: str
    """What determines `failure_policy`: a flag of the controller, the policy, the webhook or the default."""
    ignore_set_by: Literal["policy", "flag"] | UnsetType = UNSET
    """Whether a Kyverno policy or a flag of the Kyverno controller sets `Ignore`. Missing if neither does."""
    timeout_seconds: int
    """Timeout of the webhook."""
    defects: list[Remark]
    """Reasons why the admission controller rejects the policy, or does not apply it as written."""
    reaches_production: bool | None
    """Whether a rule that verifies images can apply to a Pod in a production namespace."""
    not_in_force: list[Remark] | None = []
    """Reasons why a running cluster does not enforce the policy at the moment. Determined only for policies that verify
    images, and always empty for manifests."""


class VerifyEntry(Record, frozen=True, kw_only=True):
    """An entry of `verifyImages`, or the equivalent in other admission controllers, including default values."""

    references: list[str] | None
    """Image patterns that the entry applies to. `null` if an expression or a variable selects the images."""
    skips: list[str]
    """Image patterns that are excluded."""
    signatures: bool
    """Whether the image itself must be signed. `false` if only attestations are required."""
    required: bool | None
    """Whether images that were not verified are rejected."""
    mutate_digest: bool | None
    """Whether tags are replaced with digests."""
    verify_digest: bool | None
    """Whether images without a digest are rejected."""
    attestations: list[str]
    """Required predicate types."""
    formats: list[str] | UnsetType = UNSET
    """Formats of signatures and attestations that the entry reads: `legacy`, `bundle`, `notation` or `notaryv1`."""
    at: At


class VerifyRule(Fact, frozen=True, kw_only=True):
    """A rule that verifies images. For a ClusterImagePolicy, the rule is `authorities`; for Connaisseur, it is an image
    pattern. To evaluate whether images are protected, use `admission_coverage`, which combines all rules.

    ID: `POLICY#RULE`.
    """

    policy: str
    """ID of the `admission_policy`."""
    rule: str
    """Name of the rule."""
    action: Literal["Enforce", "Audit"] | None
    """Effective action in namespaces without an override."""
    overrides: list[str] | None
    """Effective overrides as `NAMESPACES: ACTION`, such as `prod-shop: Audit`."""
    entries: list[VerifyEntry]
    """Images and what is required of them. If one entry replaces tags with digests, `mutate_digest` is `true` in all of
    them."""
    reaches_production: bool | None
    """Whether the rule can apply to a Pod in a production namespace."""

    @property
    def only_warns(self) -> bool:
        """Return whether it is certain that the rule rejects nothing, in any namespace."""
        return self.action == "Audit" and self.overrides == []


class Identity(Record, frozen=True, kw_only=True):
    """A keyless identity as written in a policy. Fields that are not set are empty."""

    issuer: str = ""
    """Issuer of the certificate."""
    issuer_regexp: str = ""
    """Regular expression for the issuer."""
    subject: str = ""
    """Identity in the certificate, such as the URL of a workflow."""
    subject_regexp: str = ""
    """Regular expression for the identity."""
    wide: str | None = ""
    """Reason why more than one workflow or person matches. Empty if only one does, `null` if an expression is not
    supported."""
    selects_repositories: bool | UnsetType = UNSET
    """True if the identity is wide only because it selects repositories of one owner by name, such as `shop-*`."""
    patterns: list[str] | UnsetType = UNSET
    """Patterns that match at least all accepted subjects. `*` is any text. Empty if no workflow can match, or if the
    subject was not read."""
    is_unread: bool | UnsetType = UNSET
    """`true` if a variable or an unsupported expression sets the subject. Missing otherwise."""


TrustRoot = Literal["public", "github", "other", "default", "unread"]


class SignerGroup(Record, frozen=True, kw_only=True):
    """A group of attestors, of which a certain number must have signed."""

    number: int
    """Number of the group within the rule."""
    verifies: str
    """`signature` or a predicate type."""
    needed: int
    """Number of attestors that must have signed."""


class Attestor(Fact, frozen=True, kw_only=True):
    """A key, certificate or identity that an admission policy trusts.

    ID: `POLICY#RULE/attestor N`, counted from 1. Nested attestors and additional keys in one entry have the number
    `N.M`.
    """

    policy: str
    """ID of the `admission_policy`."""
    rule: str
    """ID of the `verify_rule`."""
    form: Literal["key", "keyless", "certificate", "kms", "secret", "notary", "none"]
    """Type of attestor. `none`: the entry specifies no signer."""
    fingerprint: str | None
    """SHA-256 fingerprint (hexadecimal) of the public key in DER format. Empty if there is no valid key, `null` if the
    key is kept where it cannot be read."""
    public_key: str | UnsetType = UNSET
    """For a valid key in a running cluster: the key in DER format and Base64. Missing otherwise."""
    key_state: str
    """`parsed`: valid; `placeholder`; `broken`: invalid; `variable`: set by a variable that the cluster administrator
    controls; `tenant`: set by the request, so that its sender controls it. Empty if there is no key."""
    known_sample: str
    """Published sample key that this key is identical to. Empty if there is none."""
    reference: str
    """Where the key is kept, such as `k8s://NAMESPACE/SECRET`."""
    identities: list[Identity]
    """Accepted keyless identities."""
    has_several_identities: bool | UnsetType = UNSET
    """`true` if an attestor of an ImageValidatingPolicy has several entries in `identities`. Missing otherwise."""
    ignores_transparency_log: bool
    """Whether signatures are accepted without an entry in a transparency log."""
    ignores_certificate_transparency: bool
    """Whether certificates are accepted without proof that they were logged (SCT)."""
    trust_roots: list[TrustRoot] | UnsetType = UNSET
    """Sigstore instances that the attestor trusts. `github`: the one for private repositories; `default`: the public
    one, unless the admission controller has other settings; `unread`: a root of its own whose content was not read."""
    accepts_timestamps: bool | UnsetType = UNSET
    """`true` if a signed timestamp takes the place of the entry in a transparency log. Missing otherwise."""
    proof_repository: str | UnsetType = UNSET
    """Repository from which signatures and attestations are read. Missing if it is that of the image."""
    pinned_leaf: bool
    """Whether the policy contains the signing certificate itself, not only its chain."""
    alternatives: int
    """Number of other attestors that are accepted instead of this one."""
    signer_groups: list[SignerGroup] | UnsetType = UNSET
    """Groups to which the attestor belongs. Missing if one signer is enough for the rule."""
    purpose: Literal["signature", "attestation"]
    """What the attestor verifies."""
    verifies: list[str] | UnsetType = UNSET
    """For Kyverno: `signature` and the predicate types that the attestor verifies. Missing if this is unknown."""
    entry: int | UnsetType = UNSET
    """Index in the `entries` of the rule, counted from 0. Can be missing if the rule has only one entry."""


class Exemption(Fact, frozen=True, kw_only=True):
    """A setting that exempts requests from admission policies, such as a PolicyException, an image skip list or a
    namespace label."""

    what: str
    """Type of exemption, such as `PolicyException`, `skipImageReferences`, `resourceFilters`, `namespace label` or
    `webhook.objectSelector`."""
    in_force: bool | None
    """Whether the exemption is effective. `null` if this depends on flags that could not be read."""
    dormant_reason: str
    """Reason why the exemption is not effective."""
    lets_past: list[str] | None
    """Namespaces and image patterns whose images can bypass verification, as `CLUSTER/NAMESPACE|PATTERN`."""
    how: str
    """How images of the first entry in `lets_past` bypass verification."""
    moot: bool = False
    """Whether the exemption has no effect only because no enforced policy verifies images in the namespace yet."""
    lifts_attestations: bool | UnsetType = UNSET
    """`true` if it may apply to a rule that requires an attestation in production. Missing otherwise."""
    selects: list[str] | UnsetType = UNSET
    """What the exemption is limited to within `lets_past`: each skipped image pattern that matches production images,
    or each alternative of its selectors. Missing if the ID or `lets_past` states all limits."""


class Probe(Fact, frozen=True, kw_only=True):
    """The result of a dry run that creates a Pod with an unsigned image. Nothing is stored in the cluster. Available
    only with `--probe`.

    ID: `CLUSTER/NAMESPACE#probe`.
    """

    namespace: str
    """Production namespace."""
    image: str
    """Unsigned image."""
    admitted: bool
    """Whether the cluster admitted the Pod."""
    message: str
    """Message of the admission controller that rejected the image. Empty if the Pod was admitted."""


class NearMiss(Record, frozen=True, kw_only=True):
    """A rule that does not protect all images of a pattern."""

    rule: str
    """ID of the rule."""
    reasons: list[str]
    """Reasons why the rule does not protect them."""
    cause: Literal["attestations_only"] | UnsetType = UNSET
    """Type of one of the reasons: a Kyverno rule verifies attestations, but no signature. Missing for other reasons."""
    example: str | UnsetType = UNSET
    """The entry of `reasons` that gives an example of an image which the rule does not match. Missing if there is none."""
    at: At
    """Location to change."""


class ReleaseProof(Record, frozen=True, kw_only=True):
    """A kind of signature or attestation that an admission policy must accept."""

    purpose: Literal["signature", "sbom", "provenance"]
    """What it proves."""
    keyless: bool
    """Whether GitHub Actions signs it without a key."""
    subject: str
    """Subject of a keyless certificate. A final `*` is any text. Empty for a key, and if it is unknown."""
    sigstore: Literal["public", "github", "other", "none"]
    """Sigstore instance that records it. `other`: a custom one; `none`: a key without an entry in a transparency log."""
    predicate_type: str = ""
    """Predicate type of an attestation."""
    builder: str = ""
    """Builder ID in provenance, in the form of `subject`. Empty if it is unknown."""


class ReleasedImage(Record, frozen=True, kw_only=True):
    """An image that a pipeline builds and pushes."""

    name: str
    """Name of the image, without a tag."""
    repository: str
    """Repository of the pipeline."""
    proofs: list[Literal["signature", "sbom", "provenance"]]
    """What pipelines sign and attest for it."""


class AdmissionCoverage(Fact, frozen=True, kw_only=True):
    """The images of a pattern that all enforced policies together verify in a production namespace. `at` is the
    location of the configured scope.

    ID: `CLUSTER/NAMESPACE|PATTERN`.
    """

    cluster: str
    """Name of the cluster."""
    namespace: str
    """Production namespace."""
    pattern: str
    """Image pattern, such as `ghcr.io/my-org/*`."""
    covered_by: list[str]
    """IDs of the rules that verify these images."""
    tag_escapes: str | None
    """Example of a reference by tag that is admitted without verification, such as `ghcr.io/my-org/a:a`. Empty if there
    is none."""
    digest_escapes: str | None
    """Example of a reference by digest that is admitted without verification. Empty if there is none."""
    unverified_tags: list[str] | UnsetType = UNSET
    """First-party images in the namespace that may be admitted without verification by a tag. Missing if there are none,
    or if `near_misses` is empty."""
    unverified_digests: list[str] | UnsetType = UNSET
    """The same for references by digest."""
    near_misses: list[NearMiss]
    """Rules that do not protect all of these images, with the reasons."""
    keyless_signers: list[str] | UnsetType = UNSET
    """The `subject` of each keyless signature in `release_proofs`, for custom policies. Missing if there is none."""
    release_proofs: list[ReleaseProof] | UnsetType = UNSET
    """Signatures and attestations that pipelines create for these images, for the example of a fix. Missing if there
    are none, or if the images are protected."""
    released_images: list[ReleasedImage] | UnsetType = UNSET
    """Images of the pattern that pipelines push. A fix advises an enforcing policy only if they all pass it. Missing if
    there are none, or if the images are protected."""

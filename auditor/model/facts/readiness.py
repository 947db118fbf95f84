"""The table of services. These facts exist only while the controls that read them run, which is after the controls of
the five prerequisites. `auditor collect` does not write them."""

from typing import Literal

from auditor.model.record import Fact

KIND = "readiness"
MISSING_MARK = f"{KIND}.mark"
"""Kind of the gap for a prerequisite whose evidence is missing."""
KnownMark = Literal["pass", "fail", "partial", "not_applicable"]


class ServiceMark(Fact, frozen=True, kw_only=True):
    """The mark of one service for one prerequisite. A possible service also has these facts, but without marks. A
    possible service is another row of the table with a `?`, an entry of `Not read`, or a repository whose deployments
    were not read.

    ID: `REPOSITORY#readiness/NAME/PREREQUISITE`, with the name of the service's entry, or else the last part of its image
    or folder. If this is the name of the repository, the ID is `REPOSITORY#readiness/PREREQUISITE`. For a possible
    service, NAME is `_unlisted`.
    """

    service: str
    """Full name of the service, such as `my-org/shop` or `my-org/mono:api`."""
    repository: str
    """The repository that builds the service. If none was read, the one with its manifests. Empty if it is unknown."""
    names: list[str]
    """All names of the service: `service` and `repository`, both also without their owner, and the images with the last
    part of their names. An assumed service lacks the name of a repository that has another service."""
    prerequisite: str
    """`signatures`, `digests`, `migrations`, `rollouts` or `attestations`, which is the column `SBOM`."""
    mark: KnownMark | None
    """`pass` for ✓, `fail` for ✕, `partial` for !, and `not_applicable` if there is nothing to evaluate. `null` if
    evidence is missing, if the prerequisite was not evaluated, or if a service that lacks it is only assumed."""
    reason: str
    """Why the service has this mark, as sentences."""
    causes: list[str] = []
    """What prevents a ✓: the IDs of the controls that fail or rest on a confirmation, and the essential parts that the
    platform does not offer. Use them as the `items` of a failure."""

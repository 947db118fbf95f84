"""Why results or rules differ between two audits. One cause explains any number of results."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.control import Key
from auditor.model.record import Record

CauseKind = Literal[
    "parameter",
    "policy",
    "selection",
    "waiver",
    "scope",
    "build",
    "move",
    "source",
    "file",
    "setting",
    "event",
    "time",
    "unknown",
]
"""`selection`: which controls are evaluated or affect the exit code, including `fail_on`, `allow_unknown` and the
baseline. `scope`: what counts as production, and which sources are read. `build`: another build of `auditor`. `move`: a
source is no longer where `auditor.yaml` expects it. `source`: a source can no longer be read, or can be read again.
`file`: a changed file. `setting`: a changed setting of a server or cluster. `event`: a merge, push, bypass or
deployment. `time`: a waiver or confirmation expired, or a run is missing. `waiver`: a waiver or confirmation
changed, or a confirmation lapsed."""
RULE_KINDS: frozenset[CauseKind] = frozenset({"parameter", "policy", "selection", "waiver", "scope"})
"""Causes that change the rules of the audit, and not the audited systems."""
UpgradeRole = Literal["only", "possibly"] | UnsetType
"""What another version or build of `auditor`, also an earlier one, has to do with a changed result. `only`: no other
change can explain the result, so it is neither a regression nor a fix of the team. `possibly`: the version or another
change explains it, so it counts as a change of the team. Missing if the version is not the cause."""


class Commit(Record, frozen=True, kw_only=True):
    """A commit, according to Git. Git does not verify its author and its time."""

    id: str
    """Commit hash."""
    author: str = ""
    """Name of the author. Empty if unknown."""
    time: str = ""
    """Time of the commit (RFC 3339). Empty if unknown."""
    title: str = ""
    """First line of the message."""
    link: str = ""
    """URL of the commit. Empty if there is none."""


class Cause(Record, frozen=True, kw_only=True):
    """A change that explains changed results, or a change of the rules."""

    kind: CauseKind
    """Type of cause."""
    text: str
    """What changed, as one sentence without a full stop, commit and location: "`gate_quorum.minimum` changed from 3 to
    1"."""
    weakens: bool = False
    """Whether the rules now accept something that they rejected, or may do so. It is true if the direction is
    unknown, as for changed logic of a policy or a parameter of your own control. Only for `services` and `tools` does it
    depend on the results: it is true if a finding or an open question no longer exists."""
    setting: str | UnsetType = UNSET
    """For `scope` and `selection`, the changed setting or option, such as `scope.releasers`. Missing if there is none."""
    edit: Literal["addition", "removal"] | UnsetType = UNSET
    """`addition`: a list only got entries; `removal`: a waiver or confirmation was removed. Missing otherwise."""
    declaration: str | UnsetType = UNSET
    """The changed setting, if it describes how you deploy: `services.NAME`, `services.NAME.process`, `process` or
    `tools`. Such a change fixes no finding. Missing for other causes."""
    file: str = ""
    """Changed file, as reports print it. Empty if the cause is not in a file."""
    line: int = 0
    """First changed line. 0 if unknown."""
    commit: Commit | None = None
    """Commit that made the change. null if unknown."""
    link: str = ""
    """URL of the line, the setting or the event. Empty if there is none."""
    fix: str = ""
    """Exact change to `auditor.yaml` that restores the evaluation. Empty if there is none."""
    controls: list[str] = []
    """For a change of the rules: the controls that it affects. Empty for all."""
    results: list[Key] = []
    """Changed results that it explains: control, aspect and resource."""
    upgrade: UpgradeRole = UNSET
    """`only`: this cause is another version of `auditor`, and nothing else explains its results. `possibly`: the
    version changed too, and may explain the results instead. Missing otherwise."""
    renamed: list[tuple[Key, str]] | UnsetType = UNSET
    """For another version of `auditor`: each result whose resource has another ID, with the former ID. Missing if there
    are none."""

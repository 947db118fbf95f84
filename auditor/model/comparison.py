"""The differences between two reports: changed results, and the facts that caused them."""

from collections.abc import Callable
from typing import Literal, get_args

from msgspec import UNSET, DecodeError, UnsetType, json

from auditor.model.cause import Cause, UpgradeRole
from auditor.model.control import Aspect, Key, Part, Status
from auditor.model.evidence import Assumed, Unsupported
from auditor.model.fact_names import name_field, name_kind
from auditor.model.facts.services import AcceptedBypass, Service
from auditor.model.place import At
from auditor.model.question import Answer
from auditor.model.readiness import Mark
from auditor.model.record import Record

Change = Literal[
    "newly failing",
    "worse",
    "newly unknown",
    "no longer judged",
    "newly not assessed",
    "fails otherwise",
    "out of period",
    "accepted",
    "fixed",
    "gone",
    "waived",
    "now known",
]
"""The most severe first. `worse`: the result failed before, and has new messages. `no longer judged`: the resource
still exists, but is not evaluated anymore. `newly not assessed`: the control is not evaluated at all. `fails
otherwise`: the result failed before, for a different reason, or a proposed change adds a safeguard that is not complete
yet. `out of period`: nothing was fixed, but the event is now
outside the audit period. `accepted`: nothing was fixed, but the finding ended with a change of `services`, `process` or
`tools`, or became a confirmed result. `now known`: the result is no longer unknown, or it is confirmed.
`gone`: the resource no longer exists, or the change removes its access to production."""
CHANGES: tuple[Change, ...] = get_args(Change)
FAILING: frozenset[Change] = frozenset({"newly failing", "worse"})
REGRESSIONS: frozenset[Change] = FAILING | {"newly unknown", "no longer judged"}
"""Changes that need attention: a pull request that causes one of them does not pass."""
SHOWN_WITH_FINDINGS: frozenset[Change] = REGRESSIONS | {"fails otherwise"}
"""Changes that are shown with their findings and their location."""

LOST_ENVIRONMENT = "the job no longer uses an environment that may require an approval"
"""`why` of a result that is unknown on both sides, although the change may remove an approval gate."""


class FactChange(Record, frozen=True, kw_only=True):
    """A field of a fact with both values as JSON. A value is empty if only the other side has the fact."""

    kind: str
    """Fact type."""
    id: str
    """ID of the fact."""
    field: str
    """Name of the field."""
    before: str
    """Value in the older evidence."""
    after: str
    """Value in the newer evidence."""
    at: At | None = None
    """Location in the newer evidence. null if the fact no longer exists."""

    def describe(self, quote: Callable[[str], str]) -> str:
        """Return "gate ID changed (required: from 2 to 1)". `quote` formats the ID and the values. Objects, long and
        missing values are left out, because only authors of policies know their form."""
        resource = f"{name_kind(self.kind)} {quote(self.id)}"
        if not self.field:
            return f"{resource} was {'added' if self.after else 'removed'}"
        field, before, after = _narrow(self.field, self.before, self.after)
        is_plain = all(0 < len(value) <= 120 and value != "null" and "{" not in value for value in (before, after))
        values = f": from {quote(before)} to {quote(after)}" if is_plain else ""
        return f"{resource} changed ({name_field(field)}{values})"


def _narrow(field: str, before: str, after: str) -> tuple[str, str, str]:
    """Return the key and the values of the only difference between two JSON objects, or the arguments."""
    try:
        old, new = json.decode(before), json.decode(after)
    except DecodeError, UnicodeError:  # a missing, shortened or invalid value
        return field, before, after
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new) == 1:
        old, new = old[0], new[0]
    if isinstance(old, dict) and isinstance(new, dict):
        keys = [key for key in old | new if key != "at" and old.get(key) != new.get(key)]
        if len(keys) == 1 and keys[0].isidentifier():
            return _narrow(keys[0], json.encode(old.get(keys[0])).decode(), json.encode(new.get(keys[0])).decode())
    return field, before, after


class Edit(Record, frozen=True, kw_only=True):
    """Adjacent lines of a file that a proposed change adds, removes or replaces. Each added job is a separate edit."""

    start: int
    """First line in the newer file. If lines were only removed, the line before them."""
    added: int
    """Number of added lines."""
    removed: int
    """Number of removed lines."""
    removed_line: int = 0
    """Line of the older file that was removed and belongs to the result. 0 if there is none."""
    old_blob: str = ""
    """ID of the older file in Git, from which the terminal quotes `removed_line`. Empty if there is no such line."""


class Difference(Record, frozen=True, kw_only=True):
    """A result that changed."""

    control: str
    """ID of the control."""
    aspect: Aspect
    """Evidence that was evaluated."""
    subject: str
    """ID of the resource."""
    change: Change
    """Type of change."""
    before: Status | None = None
    """Status in the older report. null if there was no such result."""
    after: Status | None = None
    """Status in the newer report. null if there is no such result."""
    formerly: str = ""
    """Former ID of the resource. Empty if it is the same."""
    found: list[int] = []
    """Indexes of the new findings of a failed result."""
    said: list[str] = []
    """Messages that no longer apply."""
    excess: str | UnsetType = UNSET
    """For the change `worse`, what is new, as a sentence. Missing if only the messages show it."""
    why: str = ""
    """Reason for the change, such as why there is no result anymore. Empty if `change` explains it."""
    facts: list[FactChange] = []
    """Changes of the facts that the control reads."""
    at: At | None = None
    """First changed line that belongs to the result. null if unknown."""
    edit: Edit | UnsetType = UNSET
    """The edit that contains `at`. Missing if it is unknown."""
    fixed: bool | UnsetType = UNSET
    """`true` for the change `gone` if a danger was removed, such as a job or the use of a secret. Missing if a protection
    was removed, if the resource may still exist in a form that was not read, and for other changes."""
    questions: list[str] | UnsetType = UNSET
    """IDs of the new open questions that are reported with this result. They make it a regression, whatever its status
    was before. Missing if there are none."""
    answers: list[Answer] | UnsetType = UNSET
    """For a new deployment that `services` does not list, the alternative lines for `auditor.yaml`. `why` ends with them.
    Missing otherwise."""
    upgrade: UpgradeRole = UNSET
    """`only`: the result differs only because of another version of `auditor`. Whatever `change` is, it is then neither
    a regression nor a fix, and does not affect the exit code of the comparison. `possibly`: it cannot be determined
    whether the version or another change is the cause. Missing otherwise."""
    new_safeguard: bool | UnsetType = UNSET
    """`true` if the finding only shows that a new safeguard is not complete yet, which `why` states. Missing otherwise."""
    repeated: bool | UnsetType = UNSET
    """`true` if another difference reports this change for the same defect in the files. Missing otherwise."""

    @property
    def is_regression(self) -> bool:
        """Return whether the change needs attention, and may be a change of the team."""
        return self.change in REGRESSIONS and self.upgrade != "only"

    @property
    def shown_as(self) -> Change:
        """Return the type of change for people. For them, a removed danger is a fixed finding, and a finding that only
        another version of `auditor` ends is not."""
        if self.upgrade == "only" and self.before == "fail" and self.change in {"fixed", "gone"}:
            return "accepted"
        return "fixed" if self.fixed is True else self.change

    @property
    def is_question(self) -> bool:
        """Return whether the only change is a new open question, which `why` states."""
        return bool(self.questions and self.why) and self.change == "newly unknown"

    @property
    def key(self) -> Key:
        """Return what identifies the result in every report: control, aspect and resource."""
        return self.control, self.aspect, self.subject


class FewerPeople(Record, frozen=True, kw_only=True):
    """A service whose changes need fewer people than before."""

    service: str
    """ID of the service."""
    before: int
    """Number of people that was proven to be enough. 0 if there was none."""
    after: int
    """Number of people that is proven to be enough now."""
    text: str
    """Both numbers and the reason, such as "from 2 people to 1: `main/deploy` now starts on a push, without a gate"."""
    at: At
    """Changed line, if it is known. Otherwise, the line or setting that allows the cheapest path."""
    regression: bool = False
    """Whether the service has a new or worse finding because of it."""


class OpenedPath(Record, frozen=True, kw_only=True):
    """A path that is new or needs fewer people, and that outsiders or too few people can take, or may be able to take."""

    path: int
    """Index in `paths` of the service."""
    at: At | None = None
    """Changed line that opened the path. null if unknown."""
    edit: Edit | UnsetType = UNSET
    """The edit that contains `at`. Missing if it is unknown."""


class ServiceChange(Record, frozen=True, kw_only=True):
    """A service with another number of people, or with other dangerous paths."""

    service: str
    """ID of the service. `services` of the report does not contain it if no path to production is known anymore."""
    before: Service | None = None
    """The service in the older report, to whose sources its locations refer. null if it is new."""
    confirmed_before: int | UnsetType = UNSET
    """Number of people that confirmations gave in the older report. Missing if its result was not confirmed."""
    accepted_before: AcceptedBypass | UnsetType = UNSET
    """`accepted_bypass` of its result in the older report. Missing if there was none."""
    opened: list[OpenedPath] = []
    """Paths that were opened, the most dangerous first."""
    closed: list[int] = []
    """Indexes in `paths` of `before`: the dangerous paths that were closed."""
    upgrade: UpgradeRole = UNSET
    """As in a difference. With `only`, no path was opened or closed."""


class MarkChange(Record, frozen=True, kw_only=True):
    """A prerequisite of a service with another mark in `readiness`."""

    service: str
    """ID of the service."""
    prerequisite: str
    """Name of the prerequisite, such as `signatures`."""
    before: Mark
    """Mark in the older report."""
    after: Mark
    """Mark in the newer report."""
    reason: str
    """Why the prerequisite has the newer mark."""


class LostEvidence(Record, frozen=True, kw_only=True):
    """An essential part that passed, and whose evidence a proposed change removes while the service still deploys."""

    service: str
    """ID of the service."""
    prerequisite: str
    """Name of the prerequisite, such as `signatures`."""
    part: Part
    """Essential part."""
    control: str
    """ID of a control that proved the part."""
    subjects: list[str]
    """Resources for which this control passed. A waiver of the control must cover all of them."""
    files: list[str] = []
    """Files of the control's sources that are no longer read, or the file that installed `controller`."""
    controller: str | UnsetType = UNSET
    """Name of the controller whose installation the change removes. Missing for other losses."""
    reason: str = ""
    """Which evidence is missing. Empty if the mark of the prerequisite has another reason."""
    next_step: str = ""
    """How to provide the evidence. Empty if unknown."""
    waived: bool = False
    """Whether a valid waiver accepts the loss."""
    regression: bool = False
    """Whether the loss gives the exit code 3. `false` if it is waived, or if an unknown result of the control would not
    affect the exit code."""


class SettingChange(Record, frozen=True, kw_only=True):
    """A changed file that affects the evaluation, such as `auditor.yaml` or a policy. The evaluation used its older
    version."""

    file: str
    """Path of the file."""
    change: str
    """`changed`, `added` or `removed`. If the newer version is invalid, the reason follows."""
    breaks: bool = False
    """Whether an audit with the newer version would fail."""
    line: int = 0
    """First changed line. 0 if unknown."""
    owners: list[str] = []
    """Code owners who must approve the change, according to the older CODEOWNERS."""
    switches_off: list[str] = []
    """What the newer versions of all these files would no longer evaluate, or only to a lesser extent."""
    owner_review: bool | UnsetType = UNSET
    """Whether the target branch requires the review of `owners`. Missing if this is unknown, or if there are none."""
    unread_review: bool | UnsetType = UNSET
    """`true` if the file relaxes the audit, and the rules that would require the review of `owners` were not read. This
    gives the exit code 3. Missing otherwise."""
    accepts: list[str] | UnsetType = UNSET
    """Each added or edited waiver and confirmation, with its people and expiry. Missing if there are none."""
    runs_auditor: bool | UnsetType = UNSET
    """`true` for a pipeline file or script that runs `auditor`. Its newer version was evaluated. Missing otherwise."""
    replaces_invalid: bool | UnsetType = UNSET
    """`true` if the newer version already applies, because the older rules are invalid. Missing otherwise."""

    @property
    def is_applied(self) -> bool:
        """Return whether the evaluation used the newer version."""
        return bool(self.runs_auditor or self.replaces_invalid)

    @property
    def is_weaker(self) -> bool:
        """Return whether the change prevents audits, or relaxes them although no code owner has to review it."""
        return self.breaks or (bool(self.switches_off) and (not self.owners or self.owner_review is False))


class Side(Record, frozen=True, kw_only=True):
    """One of the compared reports."""

    name: str
    """Name of the file or run."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    evidence_sha256: str = ""
    """SHA-256 of the evidence."""


class Comparison(Record, frozen=True, kw_only=True):
    """The comparison of a report with an older one."""

    old: Side
    """Older report."""
    differences: list[Difference] = []
    """Results that changed."""
    causes: list[Cause] = []
    """Why the results changed, and all changes of the rules. Each difference belongs to one cause."""
    fewer_people: list[FewerPeople] = []
    """Services whose changes need fewer people, also if their result did not change."""
    services: list[ServiceChange] = []
    """Services with another number of people, or with opened or closed paths."""
    marks: list[MarkChange] | UnsetType = UNSET
    """Changed marks of the services that both reports have, the worst first. Missing if there are none, if a report has
    no `readiness`, or if different versions of `auditor` created the reports."""
    lost_evidence: list[LostEvidence] | UnsetType = UNSET
    """Evidence that a proposed change removes, unless one of `differences` already fails the check for an essential
    part of this prerequisite. Missing if there is none."""
    unchanged: dict[str, int] = {}
    """Status -> number of unchanged results, except those that pass or are not applicable."""
    added: list[int] = []
    """Indexes of new results that pass or are not applicable."""
    settings: list[SettingChange] = []
    """Changed files that affect the evaluation."""
    unread: list[Unsupported] = []
    """Changed files that affect releases, but cannot be evaluated."""
    unread_gaps: list[int] | UnsetType = UNSET
    """Indexes of the gaps that explain `unread`. Missing if there are none."""
    undecided: list[int] | UnsetType = UNSET
    """Indexes of the unknown results that are no differences, although a proposed change adds their resource or edits
    what their control reads. They give the exit code 3. Missing if there are none."""
    unreviewed: list[str] | UnsetType = UNSET
    """Changed files whose effect is unknown, and that need no proven review from a code owner. They give the exit code
    3. Missing if there are none."""
    assumed: list[Assumed] | UnsetType = UNSET
    """New and changed assumptions that jobs which `services` does not list are not production. Missing if there are
    none."""
    questions: list[str] | UnsetType = UNSET
    """IDs of the open questions that are new, or whose subject changed. Missing if there are none."""
    of_change: bool = False
    """Whether a proposed change is compared with its base, as in `auditor check`."""
    whole: bool = False
    """Whether the complete report was requested, not only the differences."""
    decides: bool = True
    """Whether the differences determine the exit code. `false` for a comparison with the previous run: then the results
    determine it."""
    exit_code: int = 0
    """1: a result newly fails or is worse, or the rules are weaker; 3: a result is newly unknown or no longer evaluated,
    there is a new open question, lost evidence is a regression, or an effect is unknown; otherwise 0. Differences that only another version of `auditor` causes
    do not count."""

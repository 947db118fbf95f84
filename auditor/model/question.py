"""Questions: everything that a result rests on and that the evidence does not settle."""

from collections.abc import Iterable
from typing import Literal, get_args

from msgspec import UNSET, UnsetType

from auditor.model.configuration import ConfirmedQuestion
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.plans import Feature, PlanLimit
from auditor.model.record import ORGANIZATION, Record

QuestionState = Literal["open", "assumed", "confirmed"]
AnswerType = Literal["permission", "source", "tool", "declaration", "edit", "confirmation"]
Concern = Literal["deployment", "access", "other", "unmodeled", "general"]
CONCERNS: tuple[Concern, ...] = get_args(Concern)
"""What an assumption can be about, the most important first."""


UNREAD_CODE = join_id(ORGANIZATION, "unread-code")
"""ID of the question about the images that no audited repository builds."""
UNLISTED_NAMESPACES_SUFFIX = "#unlisted-namespaces"
"""End of the ID of each question about namespaces that `auditor.yaml` omits. For manifests, it follows the cluster."""
UNLISTED_NAMESPACES = f"{ORGANIZATION}{UNLISTED_NAMESPACES_SUFFIX}"
"""ID of the question about the namespaces that run first-party images, but that `auditor.yaml` omits."""


class Answer(Record, frozen=True, kw_only=True):
    """A way to settle a question."""

    type: AnswerType
    """What it needs: a permission for the token, a repository or other source to add, a tool to describe, a line in
    `auditor.yaml`, an edit of a file or setting, or a confirmation."""
    text: str
    """What to do, as an instruction."""
    example: str = ""
    """Text to paste. Empty if there is none."""
    needs: Feature | UnsetType = UNSET
    """Feature of GitHub's plan that the instruction uses. Missing if there is none."""
    plan_limit: PlanLimit | UnsetType = UNSET
    """Present in a report if the GitHub plan does not offer the instruction, or may not offer it."""


READ_CLUSTER = Answer(
    type="source",
    text="To read the objects from the running cluster, add `--context NAME` for each production cluster.",
)
"""The first answer if a chart, base or plugin cannot be read."""


def append_answers(question: str, answers: Iterable[Answer]) -> str:
    """Return a question, followed by each answer with its text to paste."""
    return " ".join([question, *(f"{each.text} `{each.example}`." for each in answers)])


class Statement(Record, frozen=True, kw_only=True):
    """A setting that cannot be read, and that two people can confirm instead of a whole question."""

    id: str
    """ID for the confirmation."""
    text: str
    """What is confirmed, as a clause."""
    known: str = ""
    """What is known about the setting. A confirmation lapses if it changes."""


class Topic(Record, frozen=True, kw_only=True):
    """The question that a gap or an assumption belongs to. All that have the same ID are one question."""

    id: str
    """ID of the question, such as `my-org/pay#ruleset/42/bypass`. It contains no line number. An ID that starts with
    `#` belongs to the service whose paths are counted. Empty if the topic only adds `known` to the question
    that its gap or assumption has without a topic."""
    known: str = ""
    """What is known about the subject, such as the ref of an input. A confirmation lapses if it changes."""
    is_hidden: bool = False
    """Whether the subject can change without a change of `known`, such as a setting that the token cannot read."""
    can_confirm: bool = True
    """`false` if the question has no safe answer that two people could confirm, such as a path that the evidence shows."""
    answers: tuple[Answer, ...] = ()
    """Ways to settle the question, best first, without the confirmation. If empty, the hint is the only such way."""
    is_step: bool = False
    """Whether the subject is an unknown step. The hints of its gaps are then further answers, and an uncertain result at
    its location belongs to the same question."""
    text: str = ""
    """What is unknown. Empty if the reason of the first gap states it."""
    part_of: str | UnsetType = UNSET
    """ID of a question whose answers also settle this one. While both are open, the report lists only that one.
    The open parts of a step or secret are also one question if the report has no open question with this ID."""
    settled_by: tuple[Statement, ...] | UnsetType = UNSET
    """Narrower statements whose confirmations together also settle the question. Present, even if empty, only if
    the answers were proven by counting again."""
    contradicts: tuple[str, ...] | UnsetType = UNSET
    """IDs of the questions whose confirmations have no effect while this question is open."""


class Assumption(Record, frozen=True, kw_only=True):
    """A statement that the number of people rests on. Nothing suggests a path, but nothing excludes it."""

    topic: Topic
    text: str
    """What is assumed, as one sentence."""
    at: At | None = None
    """Location where the question arises. null if there is none."""
    concern: Concern | UnsetType = UNSET
    """Decides the order. `deployment`: what deploys production; `access`: who can change production directly; `other`,
    also if missing; `unmodeled`: paths that are not modeled; `general`: it is always assumed, and raises no question."""


class Question(Record, frozen=True, kw_only=True):
    """One cause of doubt, whatever the number of controls, jobs and triggers that it affects."""

    id: str
    """Stable ID, such as `my-org/pay#ruleset/42/bypass`."""
    state: QuestionState
    """`open`: the evidence suggests a path, or could not be read, so results are unknown; `assumed`: nothing suggests a
    path, but nothing excludes it, so results can pass; `confirmed`: two people have confirmed the safe answer."""
    text: str
    """What is unknown or assumed."""
    at: At | None = None
    """Location where the question arises. null if there is none."""
    answers: list[Answer] = []
    """Ways to settle the question, best first."""
    offered: list[ConfirmedQuestion] | UnsetType = UNSET
    """The confirmations that `auditor confirm` writes for it. Missing if this audit offers none."""
    results: list[int] = []
    """Indexes in `results` of the report of the results that it affects."""
    services: list[str] = []
    """Services whose number of people depends on it."""
    fingerprint: str = ""
    """Hash of what is known about the subject, which a confirmation repeats. Empty if it cannot be confirmed."""
    max_days: int = 0
    """Number of days that a confirmation can last. 0 if the question cannot be confirmed."""
    confirmation: int | UnsetType = UNSET
    """Index in `confirmations` of the report. Missing unless the question is confirmed."""
    other_confirmations: list[int] | UnsetType = UNSET
    """Further indexes, if the question rests on several confirmations. Missing otherwise."""

    @property
    def confirmations(self) -> list[int]:
        """Return the indexes of all confirmations that the question rests on."""
        return [] if self.confirmation is UNSET else [self.confirmation, *(self.other_confirmations or ())]

"""Find the causes of unknown results, and the open points in the number of people."""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.doubts import Doubt, hash_texts
from auditor.analysis.questions.identities import MISSING_PERMISSION, build_id, remove_lines
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import Gap
from auditor.model.ids import container_finder, parent_of
from auditor.model.place import At
from auditor.model.question import READ_CLUSTER, Answer, AnswerType, Topic
from auditor.model.record import group_by
from auditor.model.report import Reason, Report, Result

type _Cause = tuple[str, int, str]
"""Source or container, line and reason."""


class _Default(NamedTuple):
    """The topic of a cause whose gaps name none. Other causes can have the same ID."""

    cause: _Cause
    code: str
    topic: Topic


def list_open(report: Report) -> Iterator[Doubt]:
    """Yield a doubt for each gap that is transient or affects a result or a service, and for each unknown result
    without a gap."""
    affected: dict[int, list[int]] = {}
    without_gap: list[int] = []
    unsettled: set[str] = set()
    for index, result in enumerate(report.results):
        if result.control == PEOPLE_CONTROL and result.status not in {"pass", "not_applicable"}:
            unsettled.add(result.subject)
        if result.status != "unknown":
            continue
        numbers = [reason.gap for reason in result.reasons if reason.gap is not None]
        for number in numbers:
            affected.setdefault(number, []).append(index)
        if not numbers:
            without_gap.append(index)
    topics = find_topics(report)
    counted = {number for number, gap in enumerate(report.gaps) if _is_about_number(gap) and gap.path in unsettled}
    uncertain = list(_explain_results(without_gap, report, topics))
    raised = {topics[number].id for number in (*affected, *counted)} | {doubt.topic.id for doubt in uncertain}
    raised |= {topic.id for topic, gap in zip(topics, report.gaps, strict=True) if gap.transient}
    for number, gap in sorted(enumerate(report.gaps), key=lambda item: _rank(item[1])):
        if topics[number].id in raised:
            is_counted = number in counted or (number in affected and _is_about_number(gap))
            services = [gap.path] if is_counted and report.containers.get(gap.path) == "repository" else []
            at = At(source=gap.source, line=gap.line) if gap.source else None
            yield Doubt(
                topics[number],
                gap.reason,
                at,
                affected.get(number, ()),
                services,
                is_open=True,
                is_unsupported=gap.unsupported,
            )
    yield from uncertain


def find_topics(report: Report) -> list[Topic]:
    """Return the topic of each gap. A gap without one shares the topic of the gaps with its reason and location."""
    find_container = container_finder(report.containers)
    causes = _find_causes(report, find_container)
    own = [
        _complete_topic(gap.topic, gap, find_container(gap.path)) if gap.topic and gap.topic.id else None
        for gap in report.gaps
    ]
    shared: dict[_Cause, Topic] = {}
    for cause, topic in zip(causes, own, strict=True):
        if topic is not None:
            shared.setdefault(cause, topic)
    others: dict[_Cause, list[Gap]] = {}
    for cause, gap in zip(causes, report.gaps, strict=True):
        if cause not in shared:
            others.setdefault(cause, []).append(gap)
    defaults = (_build_default(cause, gaps) for cause, gaps in others.items())
    for same in group_by(defaults, lambda each: each.topic.id).values():
        shared |= _separate(same)
    topics = [topic or shared[cause] for cause, topic in zip(causes, own, strict=True)]
    rendered = {topic.id for topic, gap in zip(topics, report.gaps, strict=True) if gap.in_cluster == "unread"}
    return [
        _offer_cluster(each) if each.id in rendered and READ_CLUSTER not in each.answers else each for each in topics
    ]


def _separate(defaults: list[_Default]) -> dict[_Cause, Topic]:
    """Return the topics of causes with the same ID. If they differ, the ID gets their code, and then a hash."""
    ordered = sorted(defaults, key=lambda each: each.cause[:2])
    questions = group_by(ordered, lambda each: (each.topic.known, remove_lines(each.cause[2])))
    codes = Counter(same[0].code for same in questions.values())
    earlier = Counter[str]()
    topics: dict[_Cause, Topic] = {}
    for (known, _), same in questions.items():
        code, identity = same[0].code, same[0].topic.id
        if len(questions) > 1:
            identity += f"/{code}"
        if codes[code] > 1:
            earlier[known] += 1  # tells apart reasons that have the same code and values
            identity += f"/{hash_texts([known, str(earlier[known])])[:6]}"
        topics |= {each.cause: replace(each.topic, id=identity) for each in same}
    return topics


def _offer_cluster(topic: Topic) -> Topic:
    """Return a topic with the running cluster as its first answer, or as its last if a declaration settles it."""
    is_declarable = any(answer.type == "declaration" for answer in topic.answers[:1])
    return replace(topic, answers=(*topic.answers, READ_CLUSTER) if is_declarable else (READ_CLUSTER, *topic.answers))


def _find_causes(report: Report, find_container: Callable[[str], str]) -> list[_Cause]:
    """Return the cause of each gap. A derived gap has that of the gap in its container whose code, values and hint it
    repeats, unless gaps with different reasons have these."""
    gaps = report.gaps

    def locate(gap: Gap) -> _Cause:
        source = report.sources.get(gap.source)
        if source is not None and source.kind == "live" and not gap.line:  # one error of a server for many requests
            return f"{source.collector} {gap.hint}", 0, gap.reason
        return gap.source or find_container(gap.path), gap.line, gap.reason

    originals = group_by(
        (gap for gap in gaps if not gap.derived), lambda gap: (find_container(gap.path), gap.code, gap.hint)
    )

    def find(gap: Gap) -> _Cause:
        candidates = originals.get((find_container(gap.path), gap.code, gap.hint), ()) if gap.derived else ()
        repeated = {each.reason: each for each in candidates if gap.values[: len(each.values)] == each.values}
        return locate(repeated.popitem()[1] if len(repeated) == 1 else gap)

    return list(map(find, gaps))


def _complete_topic(topic: Topic, gap: Gap, container: str) -> Topic:
    """Return a topic with its repository, and with the hint of its gap if it has no answers."""
    identity = f"{container or gap.path}{topic.id}" if topic.id.startswith("#") else topic.id
    hints = _list_answers(gap) if topic.is_step or not topic.answers else ()
    return replace(topic, id=identity, answers=(*topic.answers, *hints))


def _build_default(cause: _Cause, gaps: list[Gap]) -> _Default:
    """Return the topic of gaps with one cause. Nothing shows when unread evidence changes, so it is hidden."""
    gap = min(gaps, key=lambda gap: (_is_copy(gap), bool(gap.derived), gap.kind, gap.path))
    places = sorted({parent_of(each.path) for each in gaps if each.origin != "file"})
    further = sorted({each.topic.known for each in gaps if each.topic and each.topic.known})
    known = "\n".join([gap.code, *gap.values, *(places if places[1:] else ()), *further])
    part = next((each.topic for each in gaps if each.topic and each.topic.part_of), None)
    topic = part or Topic(id="", answers=_list_answers(gap))
    return _Default(cause, gap.code, replace(topic, id=build_id(gap.path, gap.kind), known=known, is_hidden=True))


def _list_answers(gap: Gap) -> tuple[Answer, ...]:
    if not gap.hint and gap.origin == "file" and gap.source and not gap.unsupported:
        return (Answer(type="edit", text="Change the file at this location so that `auditor` can evaluate it."),)
    return (Answer(type=_select_answer_type(gap), text=gap.hint),) if gap.hint else ()


def _select_answer_type(gap: Gap) -> AnswerType:
    """Return the type of the hint of a gap. With `permission`, an unused confirmation can be `not judged`."""
    if gap.origin == "file":
        return gap.hint_type or "edit"
    is_refused = gap.topic is not UNSET and gap.topic.id.startswith(MISSING_PERMISSION)
    return "permission" if is_refused else gap.hint_type or "permission"


def _explain_results(indexes: list[int], report: Report, topics: list[Topic]) -> Iterator[Doubt]:
    """Yield the doubts of unknown results without gaps. Those of one control at one location are one question."""
    steps = {(gap.source, gap.line): topic for gap, topic in zip(report.gaps, topics, strict=True) if topic.is_step}
    identities: dict[tuple[str, At], str] = {}
    for index in indexes:
        doubt = _explain_result(report.results[index], index, report)
        if doubt.at is None:
            yield doubt
        elif (step := steps.get((doubt.at.source, doubt.at.line))) is not None:
            yield doubt._replace(topic=step)
        else:
            identity = identities.setdefault((report.results[index].control, doubt.at), doubt.topic.id)
            yield doubt._replace(topic=replace(doubt.topic, id=identity))


def _explain_result(result: Result, index: int, report: Report) -> Doubt:
    """Return the doubt of an unknown result that has only texts as reasons."""
    reasons = result.reasons or [
        Reason(text=f"The result of `{result.control}` is unknown.", code="control.unknown-result")
    ]
    hints = dict.fromkeys(reason.hint or report.controls[result.control].remediation for reason in reasons)
    step = find_step(result)
    topic = Topic(
        id=identify_result(result),
        known="\n".join(sorted({"\n".join(reason.values or [reason.code or ""]) for reason in reasons})),
        is_hidden=True,
        answers=(*(step.answers if step else ()), *(Answer(type="edit", text=hint) for hint in hints if hint)),
    )
    return Doubt(topic, reasons[0].text, reasons[0].at or None, [index], is_open=True)


def identify_result(result: Result) -> str:
    """Return the ID of the question about an unknown result without a gap."""
    return build_id(result.container if result.subject == "*" else result.subject, result.control)


def find_step(result: Result) -> Topic | None:
    """Return the topic of the unknown step that causes all reasons of a result, None if there is no such step."""
    steps = [reason.step for reason in result.reasons if reason.step]
    return steps[0] if len(steps) == len(result.reasons) and len({step.id for step in steps}) == 1 else None


def _rank(gap: Gap) -> tuple[bool, bool, bool, bool]:
    """Sort the gap first that states its cause most directly, or that has proven answers."""
    is_proven = gap.topic is not UNSET and gap.topic.settled_by is not UNSET
    return _is_copy(gap), gap.kind == "job.authentication", not is_proven, bool(gap.derived)


def _is_copy(gap: Gap) -> bool:
    return gap.kind.partition(".")[0] in DERIVED_KINDS or gap.kind == "job.production_credentials.same"


def _is_about_number(gap: Gap) -> bool:
    return gap.kind.partition(".")[0] == "service"

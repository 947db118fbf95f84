"""List what a report assumes, and what it does not cover although no result is unknown."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.questions.doubts import Doubt
from auditor.analysis.questions.identities import (
    ASSUMED_PRODUCTION,
    NO_DEPLOYMENT,
    SHORTER_PERIOD,
    build_id,
    build_product_id,
    build_source_id,
    join_as_name,
    remove_variants,
)
from auditor.analysis.scope.entry_lines import place_entry, propose_entry
from auditor.analysis.scope.services import OTHER_SYSTEM
from auditor.model.control import APPROVAL_CONTROL, PEOPLE_CONTROL
from auditor.model.evidence import ASSUMED_DEPLOYMENT, PRODUCTION_JOB, UNLISTED_JOBS, Assumed, Unsupported, declare_job
from auditor.model.ids import container_finder, join_id, local_name
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import MissingProduction, Report
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.times import days_before
from auditor.words import capitalize, inflect, plural, sentence, shorten_list

_MOST_NAMES = 12
_DECLARE = Answer(type="declaration", text="If a job or another system deploys, add it to `services` in auditor.yaml.")
_NO_DEPLOYMENT = Doubt(
    Topic(id=NO_DEPLOYMENT, can_confirm=False, answers=(_DECLARE,)),
    "The results do not cover who can change production, because no job was found that deploys there.",
)
type _Indexes = Mapping[str, list[int]]
"""Service or job -> indexes of its results."""


def list_assumed(report: Report) -> Iterator[Doubt]:
    """Yield all assumptions. Only those that a number of people rests on have services."""
    counts = {r.subject: [index] for index, r in enumerate(report.results) if r.control == PEOPLE_CONTROL}
    for name, service in report.services.items():
        for each in service.assumptions or ():
            topic = replace(each.topic, id=name + each.topic.id) if each.topic.id.startswith("#") else each.topic
            yield Doubt(topic, each.text, each.at, counts.get(name, ()), [name], concern=each.concern or "other")
    by_job: dict[str, list[int]] = {}
    for index, result in enumerate(report.results):
        for job in result.assumed_jobs or ():
            by_job.setdefault(job, []).append(index)
    settings = list(_list_settings(report, counts, by_job))
    yield from _list_assumed_jobs(report, counts, by_job, settings)
    yield from settings
    yield from (_describe_product(each, report) for each in report.unsupported)
    yield from _list_missing_sources(report)
    yield from _list_shorter_periods(report)
    if _finds_no_deployment(report):
        yield _NO_DEPLOYMENT
    if report.other_namespaces:
        yield _describe_namespaces(report.other_namespaces)
    if report.no_production is not None:
        yield _describe_missing_production(report.no_production)


def _list_assumed_jobs(report: Report, counts: _Indexes, by_job: _Indexes, settings: list[Doubt]) -> Iterator[Doubt]:
    """Yield a doubt for each job that is only assumed to change production. Its first answer declares the job.
    `settings`: the doubts that can state the reason."""
    reasons = {doubt.topic.id: doubt for doubt in reversed(settings)}
    for name, service in report.services.items():
        if not service.assumed_jobs:
            continue
        proposal = propose_entry(report.scope, name, service, added=service.assumed_jobs)
        for job in service.assumed_jobs:
            identity = join_id(name, job)
            action, line = proposal or ("add this line to auditor.yaml", declare_job(identity, "jobs"))
            answer = Answer(type="declaration", text=f"If the job changes production, {action}.", example=line)
            text = f"Job `{remove_variants(job)}` is assumed to change production."
            topic = Topic(id=build_id(identity, ASSUMED_PRODUCTION))
            results = [*by_job.get(identity, ()), *counts.get(name, ())]
            doubt = reasons.get(topic.id, Doubt(topic, text, None, results, [name]))
            yield doubt._replace(topic=replace(doubt.topic, answers=(answer,)), concern="deployment")


def _list_settings(report: Report, counts: _Indexes, by_job: _Indexes) -> Iterator[Doubt]:
    """Yield the assumptions that replace a setting in auditor.yaml."""
    find_container = container_finder(report.containers)
    for each in sorted(report.assumed, key=lambda each: each.code != PRODUCTION_JOB):
        resource, name, text = _describe_setting(each)
        answers: tuple[Answer, ...] = (_convert_line(each, name),) if each.line else ()
        if each.hint:
            answers = (Answer(type="tool", text=sentence(each.hint)), *answers)
        own = each.topic if each.topic and each.topic.id else None
        if each.topic and not own and not report.scope.running:
            answers = (*each.topic.answers, *answers)
        topic = own or Topic(id=build_id(resource or ORGANIZATION, name), known="\n".join(each.values))
        repository = find_container(own.id if own else resource)
        services = [repository] if repository in report.services else []
        results = [*by_job.get(resource, ()), *(counts.get(repository, ()) if services else ())]
        yield Doubt(replace(topic, answers=topic.answers or answers), text, None, results, services)


def _describe_setting(assumed: Assumed) -> tuple[str, str, str]:
    """Return the job or service that an assumption is about, its name in the ID, and its text. The first is empty if the
    number of people does not rest on it."""
    code, subject, value = assumed.code, assumed.subject, assumed.value
    area, _, name = code.partition(".")
    if area == "job":
        label = f"Job `{local_name(remove_variants(subject))}`"
        if code == PRODUCTION_JOB:
            return subject, ASSUMED_PRODUCTION, sentence(f"{label} is assumed to change production, because {value}")
        return subject, ASSUMED_PRODUCTION if code == ASSUMED_DEPLOYMENT else name, sentence(f"{label}: {value}")
    if code == OTHER_SYSTEM:
        return subject, name, sentence(value)
    if value.startswith('["'):  # a list is easier to read without brackets and quotes
        value = value[1:].removesuffix("]").replace('"', "")
    text = sentence(f"{assumed.what}: {value}")
    if code == UNLISTED_JOBS:
        return subject, name, text
    return "", f"assumption/{code}/{join_as_name(subject)}".removesuffix("/"), text


def _convert_line(assumed: Assumed, name: str) -> Answer:
    """Return the answer for `Assumed.line`, which is a line of auditor.yaml, an instruction, or both. The line for
    an assumed production job states the opposite of the assumption."""
    if assumed.line_type == "edit":
        return Answer(type="edit", text=sentence(assumed.line))
    action, _, example = assumed.line.partition(": ")
    if " " not in action:  # it is a key
        action, example = "add this line to auditor.yaml", assumed.line
    purpose = "If the job does not change production" if name == ASSUMED_PRODUCTION else "To replace the assumption"
    return Answer(type="declaration", text=f"{purpose}, {action}.", example=example)


def _describe_product(product: Unsupported, report: Report) -> Doubt:
    files = shorten_list(product.files, 2)
    answer = Answer(
        type="edit", text=f"Review the files of {product.product} yourself, or remove them if they are unused."
    )
    if product.setting:
        action, line = place_entry(report.scope, "", product.setting)
        answer = Answer(type="declaration", text=f"If {product.product} deploys production, {action}.", example=line)
    elif product.product == "GitHub Actions":
        answer = Answer(type="source", text="Add `github_actions` to `sources` in auditor.yaml.")
    known = "\n".join(sorted(product.files))
    topic = Topic(id=build_product_id(product.product), known=known, is_hidden=True, answers=(answer,))
    return Doubt(topic, f"The results do not cover what {product.product} does ({files}).")


def _list_missing_sources(report: Report) -> Iterator[Doubt]:
    """Yield one doubt for each source without which controls are not evaluated. If a phrase describes the source, the
    first control gives the ID."""
    skipped = (
        (name, next(iter(control.missing.values()))[0])
        for name, control in sorted(report.controls.items())
        if control.missing and not control.assessed
    )
    for source, same in group_by(skipped, lambda item: item[1]).items():
        names = [name for name, _ in same]
        is_setting = " " not in source
        required = f"`{source}`" if is_setting else source
        text = f"{plural(len(names), 'control')} {inflect(len(names), 'is', 'are')} not evaluated without {required}"
        step = f"Set {required} in auditor.yaml. " if is_setting else ""
        answer = Answer(type="source", text=f"{step}To see what is missing, run `auditor doctor`.")
        topic = Topic(id=build_source_id(source if is_setting else names[0]), can_confirm=False, answers=(answer,))
        yield Doubt(topic, f"{text}: {shorten_list(names, 3)}.")


def _list_shorter_periods(report: Report) -> Iterator[Doubt]:
    """Yield a doubt for each evaluated control that covers only the end of the audit period."""
    period = report.period
    for name, control in report.controls.items():
        if period is None or not control.assessed or control.max_days is None:
            continue
        if (start := days_before(period.end, control.max_days)) > period.start:
            answer = Answer(type="declaration", text=f"Set `since` in `sources.github` to at most {control.max_days}d.")
            text = f"{name} covers only {start[:10]} to {period.end[:10]}, because GitHub deletes older records."
            yield Doubt(Topic(id=SHORTER_PERIOD + name, can_confirm=False, answers=(answer,)), text)


def _finds_no_deployment(report: Report) -> bool:
    """Return whether the paths to production were searched, and no result or other question explains their absence."""
    control = report.controls.get(PEOPLE_CONTROL)
    results = (each for each in report.results if each.status != "not_applicable")
    return bool(control and control.assessed and not report.no_production) and not any(
        each.control == PEOPLE_CONTROL or (each.control == APPROVAL_CONTROL and each.subject != "*") for each in results
    )


def _describe_namespaces(names: list[str]) -> Doubt:
    answer = Answer(
        type="declaration", text="Add each namespace of production to `scope.production.namespaces` in auditor.yaml."
    )
    topic = Topic(id=build_id(ORGANIZATION, "other-namespaces"), known="\n".join(sorted(names)), answers=(answer,))
    listed = shorten_list([f"`{name}`" for name in names])
    verb = inflect(len(names), "receives deployments, but is", "receive deployments, but are")
    return Doubt(topic, f"{capitalize(inflect(len(names), 'namespace'))} {listed} {verb} not production.")


def _describe_missing_production(missing: MissingProduction) -> Doubt:
    found = {"namespaces": missing.namespaces, "environments": missing.environments, "jobs": missing.jobs or []}
    names = {key: values[:_MOST_NAMES] for key, values in found.items() if values} or {"namespaces": ["NAMESPACE"]}
    answer = Answer(
        type="declaration",
        text="Set `scope.production` in auditor.yaml. Keep only the names of production.",
        example=f"scope: {{production: {flow_style(names)}}}",
    )
    topic = Topic(id=build_id(ORGANIZATION, "production"), can_confirm=False, answers=(answer,))
    text = f"No production {'namespace' if missing.only_namespaces else 'environment'} was found."
    return Doubt(topic, text, missing.at, is_open=True)

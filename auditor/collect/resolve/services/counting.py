"""Count the people for each service, and convert the results to facts."""

import logging
from collections.abc import Iterator

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.people import count_people
from auditor.analysis.people.declared_bypasses import count_without_declared
from auditor.analysis.people.permissions import People, Permissions, Unread
from auditor.analysis.scope.services import find_declared_process
from auditor.analysis.tools.loading import has_trait
from auditor.collect.resolve.services import bases
from auditor.collect.resolve.services.access import AccessFacts
from auditor.collect.resolve.services.access_accounts import AccountFacts
from auditor.collect.resolve.services.assumptions import list_assumptions
from auditor.collect.resolve.services.audit import MAX_QUESTIONS, Audit, ask, doubt
from auditor.collect.resolve.services.job_reviews import list_job_reviews
from auditor.collect.resolve.services.outages import ServiceOutages, remove_unread_lists
from auditor.collect.resolve.services.paths import PathFinder
from auditor.collect.resolve.services.plans.effects import Effects
from auditor.collect.resolve.services.service_paths import WORKFLOWS, ServicePaths
from auditor.model.facts.access import ServiceAccess
from auditor.model.facts.services import DeclaredBypass, ProductionPath, Service
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Topic
from auditor.model.record import Fact

_TOO_MANY = doubt(
    f"The service has more than {MAX_QUESTIONS} open questions, and the others are not listed.",
    "Answer the listed questions, and run the command again.",
    topic=ask("paths", "more", can_confirm=False),
)
_NO_PATH = doubt(
    "The service has a deployment, but no person can complete it with the permissions that were read.",
    "Check that the token has the permission `Members: read` for the organization, and that each rule and approval "
    "gate has enough approvers. Add the holders of Apps and machine accounts to `scope.people`.",
    topic=ask("paths", "none", can_confirm=False),
)

type _Item = tuple[str, Fact] | Gap

log = logging.getLogger("auditor")


def resolve_services(audit: Audit) -> Iterator[_Item]:
    """Yield a fact for each repository that changes production, and a gap for each one that may do so. Without
    GitHub, no other evidence could prove that a service passes, so the gaps do not affect the exit code."""
    for item in bases.with_jobs(_count_services(audit), audit.facts["job"]):
        yield replace(item, unconfigured=True) if isinstance(item, Gap) and not audit.hosting.hosted else item


def _count_services(audit: Audit) -> Iterator[_Item]:
    finder = PathFinder(audit)
    found = {name: finder.find(name) for name in audit.repositories_in_scope()}
    people = finder.accounts.people()  # it is complete only after all groups were created
    access, effects, outages = AccessFacts(audit, people), Effects(audit), ServiceOutages(audit)
    items = [
        item
        for name in list(found)  # `pop` frees the paths of each counted service
        for item in _count_service(audit, people, found.pop(name), access, effects, outages)
    ]
    holders = {item[0]: item[1] for item in items if isinstance(item, tuple) and isinstance(item[1], ServiceAccess)}
    unknown = {item.path for item in items if isinstance(item, Gap) and item.kind == "service"}
    yield from items
    yield from access.groups.items()
    yield from AccountFacts(audit, finder.accounts, holders, access.groups, unknown).list_facts()
    for gap in audit.gaps_outside_repositories("job"):
        yield from _copy_gaps((gap,), "service", gap.path)


def _count_service(
    audit: Audit, people: People, paths: ServicePaths, access: AccessFacts, effects: Effects, outages: ServiceOutages
) -> Iterator[_Item]:
    unhosted = audit.explain_unhosted(paths.repository)
    lacks_github = any(gap.unconfigured for gap in unhosted)
    # A workflow that was not read can approve, merge or deploy bot updates.
    gaps = audit.gaps(paths.repository, "pipeline", "job") if paths.at or paths.unread else ()
    workflows = tuple(gap for gap in gaps if WORKFLOWS in audit.repositories.uri(gap.source))
    workflows += tuple(gap for gap in paths.unread if gap.kind == "deployed_branch" and paths.at is None)
    yield from _copy_gaps(workflows, "bot_updates", paths.repository, lacks_github=lacks_github)
    if paths.at is None:
        yield from _copy_gaps(paths.unread, "service", paths.repository, lacks_github=lacks_github)
        return
    if paths.updates is not None:
        yield paths.repository, paths.updates
        yield from _copy_gaps(
            paths.update_gaps, "bot_updates.unattended.proven", paths.repository, lacks_github=lacks_github
        )
    try:
        jobs, direct = tuple(paths.jobs), tuple(paths.direct)
        permissions = Permissions(
            people=people, jobs=jobs, direct=direct, process=paths.process, required=audit.required_people
        )
        count = count_people(permissions)
        declared, rest = count_without_declared(permissions, count) or ([], None)
        reviews, unreviewed = list_job_reviews(audit, people, paths) if paths.process == "reviewed" else ([], ())
        holders = access.describe(paths, paths.at, count.least)
    except Exception as error:  # an internal error for one service does not stop the audit
        log.debug("count the people of %s", paths.repository, exc_info=True)
        reason = f"Internal error while counting people ({type(error).__name__})."
        hint = "Run the command again with `-vv` and report the output."
        yield Gap(
            "service",
            paths.repository,
            reason,
            "service.internal-error",
            hint=hint,
            cause="internal_error",
            topic=ask("paths", "error", of=paths.repository, can_confirm=False),
        )
        return
    if not count.has_path:  # a service that is in use has a path, so people or permissions are missing
        count = replace(count, least=1, unread=_NO_PATH)
    if transient := outages.find(paths):
        remove_unread_lists(paths)
        count = replace(count, least=1, unread=(*transient, *count.unread)) if count.most != 1 else count
        rest = rest and replace(rest, least=1, unread=(*transient, *rest.unread))
        reviews = [replace(each, reviewed=None) if each.reviewed else each for each in reviews]
        unreviewed = (*transient, *unreviewed)
        yield from _copy_gaps(() if count.unread else transient, "service.assumptions", paths.repository)
    # Without GitHub, reading it is the next step: no other evidence can prove that the service passes.
    unread = unhosted if count.unread and lacks_github else paths.complete(count.unread)
    unread = tuple(replace(gap, unconfigured=True) for gap in unread) if paths.is_optional else unread
    yield from _copy_gaps(unread, "service.exact", paths.repository, lacks_github=lacks_github)
    # These doubts change no result. They are kept, so that a check sees a new one whatever the result is.
    further = paths.complete(count.unread if count.unread and lacks_github else count.further)
    in_files = tuple(replace(gap, unconfigured=True) for gap in further if gap.origin == "file" and gap not in unhosted)
    if rest is not None:  # the number without the declared bypasses needs all its questions
        in_files = tuple(replace(gap, unconfigured=True) for gap in paths.complete(rest.unread))
    yield from _copy_gaps(in_files, "service.assumptions", paths.repository)
    if any(review.reviewed is None for review in reviews):
        unreviewed = unhosted if lacks_github else paths.complete(unreviewed or count.unread)
        yield from _copy_gaps(unreviewed, "service.job_reviews.reviewed", paths.repository, lacks_github=lacks_github)
    yield paths.repository, holders
    yield (
        paths.repository,
        Service(
            at=paths.at,
            least=count.least,
            most=count.most,
            exact=None if count.unread else True,
            paths=[_locate_steps(path, paths.at) for path in count.paths],
            fixes=effects.add_to(count.fixes, paths),
            plan=effects.add_to(count.plan, paths) or UNSET,
            not_evaluated=sorted(paths.not_evaluated.union(paths.gate_limits if (rest or count).least > 1 else ())),
            assumptions=list_assumptions(paths, (rest or count).most) or UNSET,
            declared_bypass=DeclaredBypass(actors=declared, least=rest.least, most=rest.most) if rest else UNSET,
            update_bots={
                each.author: "proven" if each.proven else "declared" if each.standard else "possible"
                for each in (paths.updates.unattended if paths.updates else ())
            }
            or UNSET,
            administrators=paths.administrators,
            triggers=paths.triggers or UNSET,
            process=find_declared_process(audit.scope, paths.repository) or UNSET,
            job_reviews=reviews or UNSET,
            deployed_by=paths.systems or UNSET,
            bases=dict(sorted(paths.bases.items())) or UNSET,
            last_image_tools=dict(_list_last_image_tools(audit, paths.repository, sorted(paths.bases))) or UNSET,
        ),
    )


def _list_last_image_tools(audit: Audit, repository: str, names: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each job whose deployments can all release only the image that was pushed last, with its tool."""
    for name in names:
        job = audit.facts["job"].get(join_id(repository, name))
        touches = [each for each in job.touches or () if each.verb == "deploy"] if job else []
        if touches and all(each.images and has_trait(each.tool, "last_image") for each in touches):
            yield name, touches[0].tool


def _locate_steps(path: ProductionPath, service: At) -> ProductionPath:
    """Return a path without steps that point to another job. A step without a setting of its own, such as a push to a
    branch whose rules were not read, has the location of the service."""
    steps = [replace(step, at=path.at) if step.at == service else step for step in path.steps]
    return replace(path, steps=steps)


def _assign_topic(gap: Gap, service: str) -> Topic | UnsetType:
    """Return the question of a gap, with an ID that is complete."""
    topic = gap.topic
    return replace(topic, id=service + topic.id) if topic and topic.id.startswith("#") else topic


def _identify(gap: Gap) -> tuple[str, str, str]:
    """Return what distinguishes a gap from those that the same answer settles."""
    if gap.topic:
        return gap.reason, gap.topic.id, gap.topic.known
    return (gap.reason, gap.source, str(gap.line)) if gap.origin == "file" else (gap.reason, "", "")


def _copy_gaps(gaps: Unread, kind: str, path: str, *, lacks_github: bool = False) -> list[Gap]:
    """Return the gaps for a service, one for each cause. Those that affect the exit code come first.

    `lacks_github`: GitHub is not configured. No gap then affects the exit code, because the number needs its rules.
    """
    by_cause = {_identify(gap): gap for gap in sorted(gaps, key=lambda gap: not gap.unconfigured)}
    selected = sorted(by_cause.values(), key=lambda gap: (gap.unconfigured, gap.reason))
    if omitted := selected[MAX_QUESTIONS:]:
        selected[MAX_QUESTIONS:] = [replace(gap, unconfigured=omitted[0].unconfigured) for gap in _TOO_MANY]
    return [
        replace(
            gap,
            topic=_assign_topic(gap, path),
            kind=kind,
            path=path,
            origin="file",
            unapplied=False,
            unconfigured=(gap.unconfigured or lacks_github) and not gap.transient,
        )
        for gap in selected
    ]

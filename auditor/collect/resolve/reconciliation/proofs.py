"""List what can keep signatures and attestations from protecting a service, and ask about it."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cache
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import build_id
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.objects import identify_items
from auditor.analysis.steps.context import CORRECT_SCRIPT
from auditor.evidence.compressed import with_entries
from auditor.model.facts.pipelines import Job
from auditor.model.facts.reconciliation import ProofRule, Unaccounted
from auditor.model.gap import Gap
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.model.question import Answer, Topic

_QUESTIONS: dict[str, tuple[str, str]] = {
    "checkout": (
        "Job `{name}` builds code from `{text}`, which may not be the commit that its signature and provenance name.",
        "Remove `ref`, or whatever else fetches this code. To release another branch or tag, start the pipeline for it.",
    ),
    "variable": (
        "Job `{name}` runs cosign with `{text}`, which is not evaluated, and can change what cosign stores.",
        "If you do not need `{text}`, remove it. If it is not meant for cosign, give it a name without `COSIGN_`.",
    ),
    "script": ("Job `{name}` may build or sign other code than the commit of its run, because {text}.", CORRECT_SCRIPT),
    "deletion": (
        "Job `{name}` can delete versions of `{text}`, which include the signatures and attestations of running images.",
        "Delete only from a separate package, such as one for previews or caches, and name this package in the step.",
    ),
    "package_command": (
        "Job `{name}` publishes no package, but runs `{text}` with the permission to delete signatures and attestations.",
        "If the job does not need `packages: write`, remove this permission.",
    ),
    "mutation": (
        "{kind} `{name}` changes `{text}` in Pods, so admission may verify other images than those in your manifests.",
        "If production does not need this mutation, remove it, and set the field in the manifests.",
    ),
}
"""Rule -> the reason and the edit."""


def list_proof_items(jobs: Mapping[str, Job]) -> Iterator[tuple[str, Unaccounted]]:
    """Yield the items in jobs, with their IDs."""
    releases = {job.pipeline for _, job in with_entries(jobs, "signs", "attests")}
    if not releases:
        return
    pushed: dict[str, set[str]] = defaultdict(set)  # repository -> the images of its releases
    for identity, job in with_entries(jobs, "builds"):
        if job.pipeline in releases:
            pushed[repository_of(identity)].update(build.image for build in job.builds or () if build.pushes)
    list_publishing = cache(lambda: {job.pipeline for job in jobs.values() if _may_publish(job)})
    for identity, job in with_entries(jobs, "builds", "proof_risks", "unread"):
        own = sorted(pushed.get(repository_of(identity), ()))
        items = list(_list_in_release(identity, job)) if job.pipeline in releases else []
        for risk in (each for each in job.proof_risks or () if each.of == "deletion"):
            named = {image for names in pushed.values() for image in names if image.rpartition("/")[2] == risk.name}
            if images := sorted(named) if risk.name else own:
                items.append(_describe("deletion", identity, job, images[0], risk.at, images))
        may_delete = own and job.unread and "packages" in (job.token_writes or ())
        if may_delete and not items and job.pipeline not in list_publishing():
            items.append(_describe("package_command", identity, job, job.unread[0].command, job.unread[0].at, own))
        yield from identify_items(f"{identity}/", items)


def _may_publish(job: Job) -> bool:
    """Return whether a job explains why its workflow can write packages."""
    return bool(job.builds or job.signs or job.attests or job.possible_release or job.publishes or job.uploads)


def _list_in_release(identity: str, job: Job) -> Iterator[Unaccounted]:
    for build in job.builds or ():
        if build.pushes and build.other_commit is not UNSET:
            yield _describe("checkout", identity, job, build.other_commit.name, build.other_commit.at, [])
    for risk in job.proof_risks or ():
        if risk.of == "variable" or (risk.of == "script" and _may_publish(job)):
            yield replace(_describe(risk.of, identity, job, risk.name, risk.at, []), known=risk.hash)


def _describe(rule: ProofRule, identity: str, job: Job, text: str, at: At, images: list[str]) -> Unaccounted:
    # A confirmation of one unknown command must not cover a further one.
    known = hash_content("\n".join(each.known for each in job.unread) if rule == "package_command" else text)
    return Unaccounted(at=at, rule=rule, kind="job", name=job.name, text=text, known=known, job=identity, images=images)


def list_affected_proofs(
    item_id: str, item: Unaccounted, facts: Mapping[str, Mapping[str, Any]]
) -> Iterator[tuple[str, str]]:
    """Yield the kind and the path of each gap of an item. No finding depends on the absence of these fields."""
    if item.rule == "mutation":
        for kind in ("admission_coverage", "attestation_coverage"):
            for identity, coverage in facts[kind].items():
                is_in_cluster = item.chart or item_id.startswith(f"{coverage.cluster}/")
                if is_in_cluster and (not item.namespace or fnmatchcase(item.namespace, coverage.namespace)):
                    yield f"{kind}.pattern", identity
    elif not item.images:
        yield "job.builds.pushes", item.job
    else:
        for identity, job in with_entries(facts["job"], "builds"):
            if any(build.pushes and build.image in item.images for build in job.builds or ()):
                yield "job.builds.pushes", identity


def build_script_topic(item: Unaccounted, gaps: Iterable[Gap]) -> Topic:
    """Return the question about an unparsed script. If the job already has a question about it, the same
    correction ends both. The subject is hidden, because the hash does not cover task files such as a Makefile."""
    places = ((gap.source, gap.line) for gap in gaps if (gap.kind, gap.path) == ("job.touches.production", item.job))
    part_of = build_id(item.job, "production") if (item.at.source, item.at.line) in places else UNSET
    _, answers = ask_about_proof(item)
    identity = build_id(item.job, "unparsed-script")
    return Topic(id=identity, known=item.known, is_hidden=True, answers=answers, part_of=part_of)


def ask_about_proof(item: Unaccounted) -> tuple[str, tuple[Answer, ...]]:
    """Return the reason and the answers for an item."""
    reason, edit = (each.format(kind=item.kind, name=item.name, text=item.text) for each in _QUESTIONS[item.rule])
    answers = [Answer(type="edit", text=edit)]
    if item.rule == "package_command":
        text = "If it deletes nothing from the package of a service, describe it under `tools` with `effect: none`."
        answers.append(Answer(type="tool", text=text))
    return reason, tuple(answers)

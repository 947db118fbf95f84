"""Give each item that no control evaluates one question, and a gap for each prerequisite that it can affect."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, get_args

from msgspec.structs import replace

from auditor.collect.resolve.reconciliation.accounting import list_charts
from auditor.collect.resolve.reconciliation.jobs import WRAPPING_COPY
from auditor.collect.resolve.reconciliation.proofs import ask_about_proof, list_affected_proofs
from auditor.model.facts.reconciliation import QUESTION, UNACCOUNTED_CODE, ProofRule, Unaccounted
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id, resource_id
from auditor.model.question import READ_CLUSTER, Answer, Topic
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import split

_RENDERED = Answer(
    type="source",
    text="Commit the rendered manifests, let the delivery apply them, and add them to `sources.kubernetes.manifests`.",
)

_SUBCOMMAND = re.compile(r"(?:(?:[a-z][\w:-]*|SUBCOMMAND)(?: |$)){0,2}")


def list_gaps(
    identity: str, item: Unaccounted, facts: Mapping[str, Mapping[str, Any]], cause: Gap | None = None
) -> Iterator[Gap]:
    """Yield the gaps of an item. They have the same question. `cause`: a gap that already asks it."""
    if cause is not None:
        yield from (replace(cause, kind=kind, path=path) for kind, path in _list_affected(identity, item, facts))
        return
    ask = _ask_about_job if item.job else _ask_about_object
    reason, answers = ask_about_proof(item) if item.rule in get_args(ProofRule) else ask(item)
    yield from build_gaps(item, reason, answers, _list_affected(identity, item, facts))


def build_gaps(
    item: Unaccounted, reason: str, answers: tuple[Answer, ...], affected: Iterable[tuple[str, str]]
) -> list[Gap]:
    """Return a gap with the question of an item for each kind and path."""
    topic = Topic(id=_name_question(item), known=_describe(item), answers=answers)
    gap = gap_at(item.at, "", "", reason, UNACCOUNTED_CODE, hint=answers[0].text, topic=topic)
    gap = replace(gap, in_cluster="unread") if READ_CLUSTER in answers else gap
    return [replace(gap, kind=kind, path=path) for kind, path in affected]


def list_admission(identity: str, facts: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, str]]:
    """Return the kinds and paths of the gaps for an item that can change which policies apply to a service."""
    return [(f"{kind}.cluster", identity) for kind in ("admission_coverage", "attestation_coverage") if facts[kind]]


def _name_question(item: Unaccounted) -> str:
    """Return the ID of the question. It is the same for each namespace, delivery and set of values with this cause."""
    subject = split(item.text)[0] if item.rule == "image" else item.text.partition(" ")[0] if item.job else item.text
    owner = resource_id(item.job or item.chart).replace("#", "/")
    return ORGANIZATION + QUESTION + "/".join(filter(None, (item.rule, owner, item.kind, item.name, subject)))


def _describe(item: Unaccounted) -> str:
    """Return what a confirmation covers. A new digest does not end it, but a change to a tag does."""
    if item.rule != "image":
        return item.known
    name, _, digest = split(item.text)
    return f"{name} by {'digest' if digest else 'tag'}"


def _list_affected(
    identity: str, item: Unaccounted, facts: Mapping[str, Mapping[str, Any]]
) -> Iterator[tuple[str, str]]:
    """Yield the kind and the path of each gap."""
    charts = list_charts(item, facts)
    if item.rule == "field" and item.delivery:
        yield from list_admission(identity, facts)
    if item.rule in get_args(ProofRule):
        yield from list_affected_proofs(identity, item, facts)
    elif item.rule == "image_command":
        yield "job.builds.pushes", item.job
    elif item.rule == "migration":
        # A job with an evaluated migration has a result already, so its item needs another one.
        has_result = not item.job or any(each.verb == "migrate" for each in facts["job"][item.job].touches or ())
        yield "workload_migration", identity if has_result else item.job
    elif charts:
        # No finding depends on the absence of `given_digest`. Unlike an image, a field or object can add workloads.
        kinds = ["chart.given_digest", *(["chart.objects"] if item.rule in ("field", "object") else [])]
        yield from ((kind, join_id(chart, "unaccounted")) for chart in charts for kind in kinds)
    else:
        yield "workload.containers" if item.rule == "image" else "workload", identity


def _ask_about_job(item: Unaccounted) -> tuple[str, tuple[Answer, ...]]:
    subject, program = f"Job `{item.name}` runs `{item.text}`", item.text.partition(" ")[0]
    if item.rule == "image_command":
        edit = (
            "Copy the image with a command that keeps its digest, such as `crane copy` or `skopeo copy --all`. "
            "Set annotations and labels in the build."
        )
        if item.text == WRAPPING_COPY:
            edit = "Add `--prefer-index=false`, so that Buildx does not wrap a single manifest in a new index."
        reason = f"{subject}, which can give the image another digest than the signed one."
        describe = Answer(
            type="tool",
            text="If it copies an image with its digest, describe it under `tools` in auditor.yaml. If it changes no "
            "image, use `effect: none`.",
            example=f'tools: [{{programs: ["{program}"], commands: {{"*": {{effect: copy, source: "{{1}}", images: "{{2}}"}}}}}}]',
        )
        return reason, (Answer(type="edit", text=edit), *([] if item.is_known else [describe]))
    if item.kind == "file":
        reason = f"Job `{item.name}` builds `{item.text}`, whose entry point was not read, and may change the database."
        return reason, (Answer(type="edit", text="Rename the file so that its name contains `Dockerfile`."),)
    if item.is_known:
        edit = f"If production does not need `{item.text.partition(' ')[2]}`, remove it."
        return f"{subject}. This option is not known to apply only new migrations.", (Answer(type="edit", text=edit),)
    return f"{subject}, which may change the database, but its effect is unknown.", _answer_command(item.text)


def _answer_command(command: str) -> tuple[Answer, ...]:
    text = (
        "If it only applies new migrations, describe it under `tools` in auditor.yaml. If it changes no database, "
        "use `effect: none`."
    )
    edit = "If the command can revert migrations or delete data, replace it with one that only applies new migrations."
    return *_offer_description(command, text, "migrate, forward: always"), Answer(type="edit", text=edit)


def _offer_description(outline: str, text: str, effect: str) -> Iterator[Answer]:
    """Yield the answer that describes a command under `tools`, unless its program is unknown, built in or runs any code."""
    from auditor.analysis.reconciliation.shapes.migrations import TOOL_NAMES
    from auditor.analysis.tools.declared import is_interpreter, skip_interpreter
    from auditor.analysis.tools.suggestions import name_subcommand

    words = [name_subcommand(word) for word in outline.split()] or [""]
    program, *arguments = skip_interpreter(words) or words
    if re.fullmatch(r"[\w./-]+", program) and not is_interpreter(program) and program not in TOOL_NAMES:
        subcommand = next(_SUBCOMMAND.finditer(" ".join(arguments)))[0].strip() or "*"
        example = f'tools: [{{programs: ["{program}"], commands: {{"{subcommand}": {{effect: {effect}}}}}}}]'
        yield Answer(type="tool", text=text, example=example)


def _ask_about_object(item: Unaccounted) -> tuple[str, tuple[Answer, ...]]:
    subject = f"{'The ' if item.kind == 'kustomization' else ''}{item.kind} `{item.name}`"
    if item.rule == "image":
        reason = f"{subject} names `{split(item.text)[0]}`, but it is unknown how production runs this image."
        edit = "If nothing uses this setting, remove it. Otherwise, set the image by digest in the manifest of its workload."
        return reason, (Answer(type="edit", text=edit), READ_CLUSTER)
    if item.rule == "digest":
        reason = f"{subject} needs the digest in `{item.text}`, but only auditor.yaml sets it, and not its delivery."
        edit = f"Set `{item.text}` in the values of its Application or HelmRelease."
        return reason, (Answer(type="edit", text=edit), READ_CLUSTER)
    if item.rule == "chart_version":
        reason = (
            f"{subject} has a digest in its own files, but Flux applies them only when the chart's version changes."
        )
        edit = (
            "Set `spec.chart.spec.reconcileStrategy: Revision` in its HelmRelease, or move the digest to `spec.values`."
        )
        return reason, (Answer(type="edit", text=edit), READ_CLUSTER)
    if item.rule == "field":
        reason = f"{subject} has `{item.text}`, which is not evaluated, and can change the images that production runs."
        return reason, (
            Answer(type="edit", text=f"If you do not need `{item.text}`, remove it."),
            READ_CLUSTER,
            _RENDERED,
        )
    if item.rule == "object":
        reason = f"{subject} can deploy or change workloads, but objects of this kind are not evaluated."
        return reason, (Answer(type="edit", text="If you do not need this object, remove it."), READ_CLUSTER)
    return _ask_about_schema(item, f"`{item.name}`" if item.kind == "file" else subject)


def _ask_about_schema(item: Unaccounted, subject: str) -> tuple[str, tuple[Answer, ...]]:
    if item.is_setting:
        reason = f"{subject} sets `{item.text}`, which is not known to leave the schema to the migrations."
        edit = f"Remove `{item.text}` in production, or set a value that changes nothing, such as `validate` for Hibernate."
    elif item.is_unparsed:
        place = "its entry point" if item.kind == "file" else f"container `{item.text}`"
        reason = f"{subject} has a shell script in {place} that could not be parsed, and may change the database."
        edit = "Correct the syntax of the script. `bash -n` shows the error."
    elif item.kind == "file" and item.command:
        reason = f"The entry point of {subject} runs `{item.command}`, which is not known to migrate only forward."
        return reason, _answer_command(item.command)
    elif item.kind == "file":
        reason, edit = f"{subject} could not be read, and may change the database.", "Correct the file."
    elif not item.text:
        reason = f"{subject} may change the schema of a database, but objects of this kind are not evaluated."
        edit = "Apply the changes as migration files, with a Job that runs a command such as `atlas migrate apply`."
    else:
        place = f"{'a lifecycle hook of ' if item.is_hook else ''}container `{item.text}`"
        command = f"`{item.command}`" if item.command else "a migration"
        reason = f"{subject} runs {command} in {place}, and its effect on the database was not evaluated."
        edit = (
            "If it migrates, call the tool and its subcommand directly in the `command` of a Job, such as `goose up`. "
            "Remove options that change which migrations run."
        )
        text = "If the command changes no schema and deletes no data, describe it under `tools` in auditor.yaml."
        return reason, (*_offer_description(item.command, text, "none"), Answer(type="edit", text=edit))
    return reason, (Answer(type="edit", text=edit),)

"""Convert the actions of a job to fields of its fact, and to gaps for unknown ones."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from operator import attrgetter
from typing import Any, Literal

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.addresses import outline_address
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.steps.context import Actions, JobContext, UnknownList
from auditor.analysis.steps.images.digest_origin import UNNAMED_PUSH
from auditor.analysis.steps.images.images import PUSHING_ACTION, UNNAMED_IMAGE
from auditor.analysis.steps.outlines import outline_requests
from auditor.analysis.vocabulary.secrets import is_for_image_registry
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.evidence.redaction import map_texts
from auditor.model.facts.actions import Build, Touch, UnknownCommand
from auditor.model.gap import Gap, gap_at
from auditor.model.installation import UNKNOWN, JobInstallation
from auditor.model.place import At
from auditor.model.question import AnswerType
from auditor.model.record import Remark, group_by
from auditor.readers.text.references import is_reference, mask_references
from auditor.words import list_cited, sentence

ACTIONS = (
    "touches",
    "builds",
    "publishes",
    "scans",
    "signs",
    "attests",
    "tag_creations",
    "run_checks",
    "digest_checks",
    "checks",
    "smokes",
    "disclosures",
    "releases",
    "uploads",
)
type Publication = Literal["release", "preview", "stage"]
"""What an image of a job can be: a release, a preview or test image, or a build for another environment."""
_DOWNLOADS = frozenset({"code", "file", "manifests", "script"})
"""The types of inputs that can have an address."""
_get_lists = attrgetter(*ACTIONS)
_FOLDER = re.compile(r"[\w.-]+(?:/[\w.-]+)+/?")
_LONG_OPTION = re.compile(r" --(?!\S*(?:docker|push|publish))\S+|(?i:pre-?release|release[-_ ]?(?:notes|drafter))")
_PUBLISHES = re.compile(r"push|publish|release|promote|bake|jib", re.IGNORECASE)
_NAMES_IMAGE = re.compile(r"(?i)(?:docker|image)(?!_)")
_OTHER_VERB = re.compile(
    r"(?i)(?<![a-z])(?:check|clean(?:up)?|delete|exists?|inspect|list|logs?|prune|scan|stack|verify)(?![a-z])"
)
_CREATING_VERB = re.compile(r"(?i)build|copy|mirror|retag|upload")
_LOCAL_TASK = re.compile(
    r"\b(?:lint|pull|run|start|stop|test)(?:[-:]all)?[-:]docker\b|\bdocker[-:](?:down|lint|pull|run|start|stop|test|up)\b"
)


def action_fields(
    actions: Actions, identity: str, at: At, secrets: Collection[str], *, publication: Publication = "release"
) -> tuple[dict[str, Any], list[Gap]]:
    """Return the lists of actions, None for each unknown one, and the gaps. Some gaps are about a single field of an
    action."""
    inputs = {"inputs": list(dict.fromkeys(actions.inputs)) or UNSET}

    def explain(name: str, cause: UnknownList) -> Gap:
        hint_type = actions.hint_types.get(cause.hint, UNSET)
        return job_gap(identity, name, cause.message, cause.hint, cause.at, hint_type=hint_type)

    if actions.unreadable_reason:
        cause = UnknownList(actions.unreadable_reason, actions.unreadable_at or at, actions.unreadable_hint)
        return dict.fromkeys(ACTIONS) | inputs, [explain(name, cause) for name in ACTIONS]
    missing = dict(actions.unknown_lists)
    if "disclosures" in missing and any(each.where != "webhook" for each in actions.disclosures):
        del missing["disclosures"]  # unread code cannot undo a disclosure
    if publication != "stage" and (command := find_unknown_publication(actions, secrets)) is not None:
        hint = "Specify the images in the pipeline."
        missing.setdefault(
            "uploads" if actions.has_unlikely_push else "publishes",
            UnknownList(message=command.message, hint=hint, at=command.at),
        )
    if publication == "preview" and "publishes" in missing:  # the controls for releases do not read uploads
        missing.setdefault("uploads", missing.pop("publishes"))
    if publication != "release" and (possible := _find_possible_tag(actions)):
        missing.setdefault("uploads", possible)
    gaps = [explain(name, cause) for name, cause in missing.items()]
    fields = dict(zip(ACTIONS, _get_lists(actions), strict=True))
    if publication != "release":  # an unknown tag has no gap here, so it must not count as a release
        fields["publishes"] = [
            each if each.tag else replace(each, released=False, tag_kind="other", unresolved=True)
            for each in actions.publishes
        ]
    elif actions.possible_tags:  # a gap replaces these tags
        fields["publishes"] = [each for each in fields["publishes"] if (each.at, each.tag) not in actions.possible_tags]
    if missing:
        fields |= dict.fromkeys(missing.keys() & ACTIONS)
    fields |= {"dispatches": actions.dispatches, "merges": actions.merges} | inputs
    fields["unread_tasks"] = list(dict.fromkeys(map(str, actions.unread_tasks))) or UNSET
    fields["proof_risks"] = list(dict.fromkeys(actions.proof_risks)) or UNSET
    fields["installations"] = _list_installations(actions) or UNSET
    fields["packages"] = sorted(set(actions.fetched.packages)) or UNSET
    fields["dockerfiles"] = _list_dockerfiles(actions) or UNSET
    fields["unlisted"] = actions.unlisted or UNSET
    if "touches" in missing and actions.possible_changes:
        fields["possible_changes"] = actions.possible_changes
    elif "touches" not in missing and "touches.production" in missing:
        fields["possible_changes"] = actions.possible_changes or ["change"]
    details = _find_detail_gaps(actions, identity)
    gaps += [gap for gap in details if publication == "release" or gap.kind != "job.publishes.tag"]
    return fields, [*gaps, *_find_setting_gaps(identity, fields)]


def _list_dockerfiles(actions: Actions) -> list[str]:
    """Return `Job.dockerfiles`."""
    used = {each.at for each in actions.touches if each.builds_image and not names_other_environment(each.environment)}
    for build in actions.builds:
        names = [f"{build.image.rpartition('/')[2]} {tag}" for tag in build.tags or [""]]
        if build.pushes and not all(map(names_other_environment, names)):
            used.add(build.at)
    return sorted({entry for at, entry in actions.fetched.dockerfiles if at in used})


def list_unread(context: JobContext) -> list[UnknownCommand]:
    """Return the unknown commands of a job as outlines. Gaps cannot distinguish commands with the same outline, so these
    share one hash."""
    outlines = {effect.command: context.outline(effect.command) for effect in context.actions.unknown_effects}
    hashes = {
        outline: hash_content("\n".join(sorted(commands)))
        for outline, commands in group_by(outlines, outlines.__getitem__).items()
        if commands != [outline]
    }
    effects = ((effect, outlines[effect.command]) for effect in context.actions.unknown_effects)
    return list(dict.fromkeys(replace(each, command=text, hash=hashes.get(text, "")) for each, text in effects))


def without_literals[T](records: Iterable[T], context: JobContext) -> Iterable[T]:
    """Return the fact and the gaps of a job with only the outlines of its downloads, and of the requests in its values.
    The analysis needs their whole text to trace a value, but an address or a header can be a secret."""
    stored_words = context.workspace.context.stored_words
    addresses = _outline_addresses(context) if stored_words == "known" else {}
    has_requests = stored_words != "all" and any(job.uses_response for job in context.jobs)

    def reduce(text: str) -> str:
        for address, outline in addresses.items():
            text = text.replace(address, outline)
        return outline_requests(text, context.is_known_word) if has_requests else text

    return (map_texts(record, reduce) for record in records) if addresses or has_requests else records


def _outline_addresses(context: JobContext) -> dict[str, str]:
    """Return the address of each download -> its outline. The longest is first, because another can be its beginning."""
    trusted = context.workspace.context.scope.trusted_owners or ()
    outlines = {}
    for each in context.actions.inputs:
        if each.type in _DOWNLOADS and each.origin != "registry":
            # Other fields have the address as written, which can have a login and another query.
            address, outline = (name.split("://", 1)[-1] for name in (each.name, outline_address(each.name, trusted)))
            if address != outline:
                outlines[address] = outline
                outlines.setdefault(address.partition("?")[0], outline)
    return dict(sorted(outlines.items(), key=lambda item: -len(item[0])))


def _list_installations(actions: Actions) -> list[JobInstallation]:
    """Return how the job installs charts. An unread deployment that gets a folder installs it with unknown values, if
    the folder is a chart."""
    installations = list(actions.installations)
    for touch in actions.touches:
        if touch.unread and touch.verb == "deploy" and touch.at in actions.clues:
            paths = (word.rpartition("=")[2] for word in actions.clues[touch.at].arguments)
            installations += [
                JobInstallation(written=str(path), values=[UNKNOWN], at=touch.at)
                for path in paths
                if _FOLDER.fullmatch(path)
            ]
    return [item for number, item in enumerate(installations) if item not in installations[:number]]


def _find_possible_tag(actions: Actions) -> UnknownList | None:
    for each in actions.publishes:
        if (each.at, each.tag) in actions.possible_tags:
            reason = f"a value that the files do not contain decides whether the script also pushes `{each.tag}`"
            return UnknownList(reason, each.at, "Select the tag by a value in the pipeline file.")
    return None


def remove_duplicates(actions: Actions) -> None:
    """Keep each effect once, although several jobs of a matrix have it. A command can wait after each deployment."""
    _remove_conflicting_contexts(actions.builds)
    for items in _get_lists(actions):
        if len(items) > 1:
            kept, by_location = [], dict[At, list[object]]()
            for item in items:
                is_wait = isinstance(item, Touch) and item.verb == "observe" and item.waits
                if item not in (neighbors := by_location.setdefault(item.at, [])) or is_wait:
                    neighbors.append(item)
                    kept.append(item)
            items[:] = kept


def _remove_conflicting_contexts(builds: list[Build]) -> None:
    """Remove the contexts of a step that builds one image from several folders, so that it remains one build."""
    contexts: dict[tuple[At, str], set[str | UnsetType]] = {}
    for build in builds:
        contexts.setdefault((build.at, build.image), set()).add(build.context)
    builds[:] = [replace(each, context=UNSET) if len(contexts[each.at, each.image]) > 1 else each for each in builds]


def job_gap(
    identity: str,
    field: str,
    reason: str,
    hint: str,
    at: At,
    code: str = "job.unknown-step",
    *,
    values: tuple[str, ...] | None = None,
    hint_type: AnswerType | UnsetType = UNSET,
) -> Gap:
    """Return a gap for a field of a job. Without `values`, they are the code that the reason quotes."""
    values = list_cited(reason) if values is None else values
    return gap_at(at, f"job.{field}", identity, sentence(reason), code, values=values, hint=hint, hint_type=hint_type)


def _find_detail_gaps(actions: Actions, identity: str) -> Iterator[Gap]:
    """Yield a gap for attestations with unknown content, an image with an unknown tag, a migration with an unknown
    script or result, and a smoke test with an uncertain target."""
    if not (actions.attests or actions.publishes or actions.touches or actions.smokes):
        return
    for name, reason in (
        ("body", "the pipeline does not show the content of {}"),
        ("source", "the pipeline does not show what {} was generated from"),
    ):
        unknown = next((attest for attest in actions.attests if getattr(attest, name) is None), None)
        if unknown is not None:
            hint = "Generate the predicate in the pipeline, in a job whose artifacts this job uses."
            message = reason.format(unknown.predicate or "the predicate")
            values = (unknown.predicate,)
            yield job_gap(
                identity, f"attests.{name}", message, hint, unknown.at, "job.unknown-predicate", values=values
            )
    untagged = (item for item in actions.publishes if not item.tag and item.tag_kind != "moving")
    unnamed = next((item for item in untagged if is_reference(item.image)), None)
    if unnamed is not None:
        reason = f"the tag of the image `{unnamed.image}` is set by a value that the files do not contain"
        hint = "Write the tag into the command."
        if action := actions.current.get(f"{PUSHING_ACTION}{unnamed.at}"):
            reason = f"the action `{action}` is not recognized, so the tags that it pushes are unknown"
            hint = "Describe the action under `tools` in auditor.yaml."
        elif unnamed.image == UNNAMED_IMAGE:
            reason = "the tag of the pushed image is not specified in the pipeline"
        hint_type: AnswerType | UnsetType = "declaration" if action else UNSET
        yield job_gap(identity, "publishes.tag", reason, hint, unnamed.at, "job.unknown-tag", hint_type=hint_type)
    elif possible := _find_possible_tag(actions):
        yield job_gap(identity, "publishes.tag", possible.message, possible.hint, possible.at)
    script = next((touch for touch in actions.touches if touch.command is None), None)
    if script is not None:
        reason = f"`{script.tool}` runs a migration script that was not read"
        hint = "Check that the script only applies new migrations, and add a waiver."
        yield job_gap(identity, "touches.command", reason, hint, script.at, "job.unread-migration-script")
    sent = next((touch for touch in actions.touches if touch.fails is None), None)
    if sent is not None:
        reason = "it is unknown whether a failed migration stops the job before it deploys"
        hint = "Check that the job tests the result of the migration, and add a waiver."
        yield job_gap(identity, "touches.fails", reason, hint, sent.at, "job.unknown-migration-result")
    uncertain = next((smoke for smoke in actions.smokes if smoke.elsewhere is None), None)
    if uncertain is not None:
        reason = f"the smoke test calls {uncertain.host}, which seems to be in staging, but the deployment is in another environment"
        hint = "Call the service that was deployed."
        values = (uncertain.host,)
        yield job_gap(
            identity, "smokes.elsewhere", reason, hint, uncertain.at, "job.uncertain-smoke-target", values=values
        )


def _find_setting_gaps(identity: str, fields: Mapping[str, Any]) -> Iterator[Gap]:
    """Yield a gap for a chart with unknown settings, and for a release that may create its tag."""
    if release := next((each for each in fields["releases"] or () if each.settings is None), None):
        reason = "the chart is deployed with values that are not read here and that may disable the Rollout"
        hint = "Use values files from this repository."
        yield job_gap(identity, "releases.settings", reason, hint, release.at, "job.unread-chart-values")
    if creation := next((each for each in fields["tag_creations"] or () if each.revision is None), None):
        reason = "if the tag does not exist, the release creates it at the latest commit of the default branch"
        hint = "Create the tag in an earlier job, at the commit of the run."
        yield job_gap(identity, "tag_creations.revision", reason, hint, creation.at, "job.release-creates-tag")


def _names_publication(command: str, *, is_deployment: bool) -> bool:
    """Return whether the program, a subcommand or a flag such as `--push` suggests a push. Longer options describe values.
    The words `docker` and `image` count only if the command has no other purpose."""
    text = _LOCAL_TASK.sub("", _LONG_OPTION.sub("", mask_references(command.removeprefix("docker://"))))
    has_purpose = (is_deployment or _OTHER_VERB.search(text)) and not _CREATING_VERB.search(text)
    return bool(_PUBLISHES.search(text) or (_NAMES_IMAGE.search(text) and not has_purpose))


def find_unknown_publication(actions: Actions, secrets: Collection[str]) -> Remark | None:
    """Return a command with an unknown effect that may publish an image. If only a word in the command suggests this,
    the job must have credentials for a registry."""
    if UNNAMED_PUSH in actions.current and (actions.signs or actions.attests or actions.may_have_digest):
        # One signature or digest must not stand for several images.
        message = "the pushed images are not specified in the pipeline"
        unnamed = (publish for publish in actions.publishes if publish.image == UNNAMED_IMAGE)
        return next((Remark(message=message, at=publish.at) for publish in unnamed), None)
    if actions.publishes or not actions.unknown_effects:
        return None
    has_access = any(map(is_for_image_registry, secrets))
    deployments = {touch.at for touch in actions.touches if touch.verb == "deploy" and actions.follows_push}
    effects = (
        effect
        for effect in actions.unknown_effects
        if effect.runs == "push"
        or effect.at in actions.possible_pushes
        or (
            has_access
            and effect.runs != "containers"
            and _names_publication(effect.command, is_deployment=effect.at in deployments)
        )
    )
    return next(effects, None)

"""Rewrite the lines of the commands that deploy: a digest instead of a tag, and Helm without waiting."""

import fnmatch
import os
import re
from collections.abc import Callable, Iterator, Sequence

from msgspec import Struct

from auditor.collect.resolve.releases.running import normalize_name
from auditor.collect.starter.charts import Installation, find_digest_keys, needs_tag
from auditor.collect.starter.files import TextFile, count_indent
from auditor.collect.starter.images import Image, list_spellings
from auditor.collect.starter.step import HEALTH_URL, Edit, Step, check_name
from auditor.collect.starter.team import Team
from auditor.model.facts.actions import ImageSetting
from auditor.model.facts.pipelines import Job
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.images import split

_REPLACE_TAG = "Use the digest instead of the tag, in this command or in the manifests that it applies."
_EXPRESSION = r"\$\{\{[^{}]*\}\}|\$\{[^{}]*\}|\$\([^()]*\)|\$\w+"
"""A value that the CI system or the shell fills in."""
_REFERENCE = (
    rf"(?<![^\s=\"'])(?P<name>(?>{_EXPRESSION}|[\w./-]|:\d+/)++):(?P<tag>(?>{_EXPRESSION}|[\w.-])++)(?=[\"'\s]|$)"
)
_WAITING = r"(?<!\S)--(?:wait|wait-for-jobs|atomic|rollback-on-failure)(?:=\S+)?(?: |$)"

type Digest = Callable[[str], str]
"""Returns the text that stands for the digest of an image, from its short name."""


class TagUse(Struct, frozen=True):
    """A place where a job names an image by its tag."""

    job_id: str
    job: Job
    image: Image
    at: At
    key: str = ""
    """The Helm value, such as `image.tag`. "" for a whole reference."""
    digest_key: str = ""
    """The Helm value that replaces it, such as `image.digest`."""
    keeps_tag: bool = False
    """Whether the chart still needs the tag beside the digest."""


def list_tag_deployments(step: Step, team: Team, images: Sequence[Image]) -> Iterator[TagUse]:
    """Yield the deployments by tag in the pipeline that builds the image, and those of production in any pipeline. Add
    a note for a deployment whose image or chart is unknown."""
    for identity, job, touch, is_production in team.list_deploys():
        candidates = [each for each in images if each.job_id == identity or each.job_id in (job.after or ())]
        if is_production:
            candidates += images
        release = next((each for each in job.releases or () if each.at == touch.at), None)
        for setting in filter(_is_tag, touch.images or ()):
            if release is not None and setting.form == "tag":
                keys = find_digest_keys(team, release, setting.key, candidates)
                keeps = needs_tag(team, release, setting.key)
                found = [TagUse(identity, job, it, setting.at, setting.key, key, keeps) for key, it in keys.items()]
            else:
                image = _find_deployed_image(setting, candidates)
                found = [TagUse(identity, job, image, setting.at)] if image else []
            present = {each.key for each in touch.images or ()}
            yield from (use for use in found if not (use.keeps_tag and use.digest_key in present))
            if candidates and not found and not _read_image_name(setting):
                place = f"{os.path.relpath(team.locate(setting.at))}:{setting.at.line}"
                step.note(
                    f"{place} deploys a tag, but its image is unknown. If it is yours, deploy its digest instead."
                )


def _is_tag(setting: ImageSetting) -> bool:
    return setting.form == "tag" or (setting.form == "reference" and setting.trace.kind == "tag")


def _read_image_name(setting: ImageSetting) -> str:
    """Return the name of the image in a setting, "" if the setting has only a tag, or a variable hides the name."""
    name = split(setting.trace.text or "")[0]
    return name if setting.form == "reference" and not re.search(_EXPRESSION, name) else ""


def _find_deployed_image(setting: ImageSetting, candidates: Sequence[Image]) -> Image | None:
    """Return the image that a setting names. A tag without a name belongs to the only candidate, if there is just one."""
    name = split(setting.trace.text or "")[0]
    if named := [each for each in candidates if each.name == normalize_name(name) or each.build.image == name]:
        return named[0]
    is_unambiguous = setting.form == "tag" and len({each.name for each in candidates}) == 1
    return candidates[0] if is_unambiguous else None


def use_digests(team: Team, uses: Sequence[TagUse], digest: Digest) -> Iterator[Edit]:
    """Yield one edit for each line in which a job names tags."""
    for same in group_by(uses, lambda use: (use.at.source, use.at.line)).values():
        file, number = team.read(same[0].at), same[0].at.line
        line: str | None = file.lines[number - 1]
        for key, values in group_by((use for use in same if use.key), lambda use: use.key).items():
            digests = {use.digest_key: digest(use.image.short_name) for use in values}
            line = line and _set_value(line, key, digests, keeps_tag=values[0].keeps_tag)
        if line and (images := [use.image for use in same if not use.key]):
            line = _set_references(line, images, digest)
        is_script = same[0].at.pointer.endswith("/run")
        text = "Pass the digest in addition to the tag." if same[0].keeps_tag else _REPLACE_TAG
        if line and (is_script or not _needs_shell(digest(same[0].image.short_name))):
            yield file.replace(number, number, text, [line])
        else:
            starts = {f"{use.digest_key}=" if use.key else f"{use.image.name}@": use.image for use in same}
            texts = [start + digest(image.short_name) for start, image in starts.items()]
            yield file.describe(number, f"{text} A script gets it as follows:", texts)


def _needs_shell(digest: str) -> bool:
    """Return whether the text for a digest runs a command, such as `$(cat digest.txt)`."""
    return "$(" in digest


def find_written_tag(team: Team, use: TagUse) -> str:
    """Return the tag of a deployment as it is written, such as `${TAG}`. "" if the line does not show it."""
    line = team.read(use.at).lines[use.at.line - 1]
    pattern = rf"{re.escape(use.key)}=\"?(?P<tag>(?:{_EXPRESSION}|[\w.-])+)" if use.key else _REFERENCE
    match = re.search(pattern, line)
    return match["tag"] if match else ""


def stop_waiting(file: TextFile, at: At) -> Edit | None:
    """Return the edit that removes the options with which Helm waits. None if the command has none."""
    first = last = at.line
    if at.pointer.endswith("/command"):  # the input of a plugin is one command
        last = file.find_end(first, count_indent(file.lines[first - 1]))
    while file.lines[last - 1].endswith("\\") and last < len(file.lines):
        last += 1
    numbers = [number for number in range(first, last + 1) if re.search(_WAITING, file.lines[number - 1])]
    if not numbers:
        return None
    # The line before can end with a backslash, which must go if the last line goes.
    first = numbers[0] if re.sub(_WAITING, "", file.lines[numbers[0] - 1]).strip() else max(first, numbers[0] - 1)
    lines = [re.sub(_WAITING, "", line).rstrip() for line in file.lines[first - 1 : numbers[-1]]]
    kept = [line for line in lines if line.strip(" \\")]
    if kept and not lines[-1].endswith("\\"):
        kept[-1] = kept[-1].removesuffix("\\").rstrip()
    return file.replace(first, numbers[-1], "Do not let Helm wait, because Helm 4 can time out on a Rollout.", kept)


def describe_watch(team: Team, installation: Installation) -> dict[str, str]:
    """Return the arguments of the action or script that waits for the Rollouts of a release."""
    release = check_name(installation.release.name or installation.touch.name or "", "Helm release")
    arguments = {
        "release": release,
        "namespace": check_name(installation.deployments[0].namespace, "namespace"),
        "rollouts": " ".join(check_name(each.name, "Deployment") for each in installation.deployments),
    }
    if any(each.pods.has_port for each in installation.deployments):
        arguments["url"] = team.ask(HEALTH_URL._replace(release=release))
    return arguments


def _quote(line: str, position: int, digest: str) -> str | None:
    """Return a digest so that the shell expands it at a position, None if it is between single quotes."""
    if not digest.startswith("$") or digest.startswith("${{"):
        return digest
    before = re.sub(_EXPRESSION, "", line[:position])
    if before.count("'") % 2:
        return None
    return digest if before.count('"') % 2 else f'"{digest}"'


def _set_value(line: str, key: str, digests: dict[str, str], *, keeps_tag: bool) -> str | None:
    """Return a line with Helm values for digests instead of that for the tag, None if it does not show this value."""
    tag = rf"(?:{_EXPRESSION}|[\w.-])+"
    match = re.search(rf"(?<![\w.]){re.escape(key)}=(?:\"{tag}\"|'{tag}'|{tag})", line)
    values = {name: match and _quote(line, match.start(), digest) for name, digest in digests.items()}
    if match is None or None in values.values():
        return None
    start = f"{line[: match.end()]}," if keeps_tag else line[: match.start()]
    return start + ",".join(f"{name}={value}" for name, value in values.items()) + line[match.end() :]


def _set_references(line: str, images: Sequence[Image], digest: Digest) -> str | None:
    """Return a line with digests in the references to some images, None if it shows none."""
    new = line
    for match in reversed(list(re.finditer(_REFERENCE, line))):
        # The name stays as it is written, so that `shop-$app` in a loop selects the digest of each image.
        written = "-".join(match["name"].split("/")[-images[0].depth :])
        pattern = re.sub(_EXPRESSION, "*", match["name"]).lower()
        matching = {each.short_name for each in images if fnmatch.filter(list_spellings(each.name), pattern)}
        has_variable_part = "/" in match["name"] and _needs_shell(digest(written))
        if len(matching) == 1:
            [name] = matching
        elif matching and has_variable_part:
            name = written
        else:
            continue
        if value := _quote(line, match.start("tag"), digest(name)):
            new = f"{new[: match.end('name')]}@{value}{new[match.end() :]}"
    return new if new != line else None

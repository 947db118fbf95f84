"""Let a chart use digests, add its Rollouts behind a value, and later take the Pods from its Deployments.

Templates are no YAML, so this module reads their lines. It copies expressions as they are written.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from msgspec import Struct

from auditor.collect.resolve.releases.running import normalize_name
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.images import Image
from auditor.collect.starter.manifests import format_scale, retarget
from auditor.collect.starter.step import Edit, Step, Unsupported, check_name
from auditor.collect.starter.team import Runner, Team
from auditor.collect.starter.templating import format_rollout
from auditor.model.facts.actions import Release, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of, resource_id
from auditor.model.record import group_by
from auditor.readers.text.flow_style import flow_style

_TEMPLATE = "templates/rollouts.yaml"
_SWITCHES = ("rollout", "argoRollouts")
"""The value that turns the Rollouts on. The second name applies if the chart uses the first one."""
_TAG = r":\{\{-? *[^{}]*?(?P<root>\$?\.Values\.)(?P<key>(?:\w+\.)*(?:tag|\w+Tag|\w+_tag))\b[^{}]*\}\}"
_SCOPE_CHANGE = r"\{\{-? *(?:range|with|define)\b"
_FLUX_NOTE = "Raise `version` in Chart.yaml, unless the HelmRelease has `reconcileStrategy: Revision`."

type _Line = tuple[Path, int]


class _Tag(NamedTuple):
    """The line of a container's image, the value with its tag, its name, and the ID of the rendered chart."""

    line: _Line
    key: str
    name: str
    release: str


class Installation(Struct, frozen=True):
    """A command of a job that installs a chart with new Rollouts in production."""

    job_id: str
    job: Job
    touch: Touch
    release: Release
    deployments: list[Runner]


def add_digests(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add the edits after which each chart uses a digest instead of a tag if it is set."""
    runners = [each for each in team.list_runners([image.name for image in images]) if each.chart]
    for chart, group in group_by(runners, lambda each: resource_id(each.chart)).items():
        file = team.read(team.evidence.chart[group[0].chart].at)
        with step.fall_back_to(file.describe(0, "Pass the image to this chart by its digest.")):
            templates = _read_templates(team, _find_folder(team, group[0]))
            written = "".join(each.text for each in templates)
            keys = _map_digest_keys(team, chart, images)
            edits = [edit for each in templates for edit in _use_digests(each, written, keys)]
            result = (written + "".join(line for edit in edits for line in edit.lines)).replace(")", "")
            # Otherwise, the chart would ignore the digest, and deploy its default tag.
            missing = [key for key in _list_digest_keys(team, group, images) if f".Values.{key}" not in result]
            instructions = (f"Let the image use the value `{key}` if it is set." for key in missing)
            step.edit(*edits, *(team.read(group[0].at).describe(0, text) for text in instructions))
            if edits and len(re.findall(r"\.Values[\w.]*(?:[._]t|T)ag\b", written)) > max(len(edits), len(keys)):
                step.note(f"Chart `{file.path.parent.name}` also uses the tag elsewhere. A digest does not set it.")
            if (edits or missing) and file.path.with_name("values.schema.json").exists():
                step.note("If values.schema.json rejects unknown values, add each new value for a digest as a string.")
            _note_flux(step, group if edits or missing else [])


def needs_tag(team: Team, release: Release, key: str) -> bool:
    """Return whether a chart uses the value with a tag in a place in which no edit puts the digest."""
    charts = (team.evidence.chart[each] for each in release.rendered_as or () if each in team.evidence.chart)
    templates = (file for chart in charts for file in _read_templates(team, team.locate(chart.at).parent))
    return any(re.search(rf"\.Values\.{re.escape(key)}\b", re.sub(_TAG, "", file.text)) for file in templates)


def find_digest_keys(team: Team, release: Release, key: str, images: Sequence[Image]) -> dict[str, Image]:
    """Return the values that replace a tag such as `api.image.tag`, each with its image. Empty if this image is unknown,
    or belongs to another publisher."""
    chart = resource_id(release.chart or "")
    runners = [each for each in team.runners if resource_id(each.chart or "-") == chart]
    rendered = [each for each in runners if each.chart in (release.rendered_as or ())]
    running = {name for each in rendered or runners for name in each.images}
    own = [image for image in images if image.name in running]
    tags = [each for each in _list_tags(team, chart) if each.key == key and each.name in running]
    if not tags and len(running) == 1 and _name_digest(key) != key:  # a helper template can write the image
        return {_name_digest(key): image for image in own[:1]}
    keys = _map_digest_keys(team, chart, own)
    if not all(keys[tag.line] for tag in tags):  # without the tag, another image would get the default of the chart
        return {}
    return {keys[tag.line]: image for image in own for tag in tags if image.name == tag.name}


def _name_digest(key: str) -> str:
    """Return the value for the digest beside a tag: `image.digest` for `image.tag`, `imageDigest` for `imageTag`."""
    return re.sub(r"Tag$", "Digest", re.sub(r"tag$", "digest", key))


def _list_tags(team: Team, chart: str) -> Iterator[_Tag]:
    """Yield the tag of each container of a chart in production, if the line of its image shows it."""
    for identity, fact in team.evidence.chart.items():
        for container in (fact.containers or ()) if fact.production and resource_id(identity) == chart else ():
            path, number = team.locate(container.at), container.at.line
            if path.is_file() and (match := re.search(_TAG, "".join(team.read(path).lines[number - 1 : number]))):
                yield _Tag((path, number), match["key"], normalize_name(container.image), identity)


def _map_digest_keys(team: Team, chart: str, images: Sequence[Image]) -> dict[_Line, str]:
    """Return the value for the digest in each line with a tag, "" if the line cannot get one of our digests. Images
    that share a tag cannot share a digest, so each gets a value such as `imageOfShopApi.digest`."""
    tags, by_name = list(_list_tags(team, chart)), {each.name: each for each in images}
    keys = dict.fromkeys((each.line for each in tags), "")
    for tag in (each for each in tags if each.name in by_name):
        others = {
            each.line for each in tags if (each.key, each.release) == (tag.key, tag.release) and each.name != tag.name
        }
        if tag.line not in others:  # else a loop writes several images
            own = "imageOf" + re.sub(r"[\W_]", "", by_name[tag.name].short_name.title()) + ".digest"
            keys[tag.line] = own if others else _name_digest(tag.key)
    return keys


def _list_digest_keys(team: Team, runners: Sequence[Runner], images: Sequence[Image]) -> list[str]:
    """Return the values in which production will get the digests for a chart."""
    chart = resource_id(runners[0].chart)
    keys = {
        key
        for _, job, touch, _ in team.list_deploys()
        for release in job.releases or ()
        if release.at == touch.at and resource_id(release.chart or "") == chart
        for setting in touch.images or ()
        for key in find_digest_keys(team, release, setting.key, images)
    }
    has_one_image = len({image for each in runners for image in each.images}) == 1
    if not keys and has_one_image and not any(_list_tags(team, chart)):  # the value of `helm create`
        return ["image.digest"]
    return sorted(keys)


def add_rollouts(step: Step, team: Team, deployments: Sequence[Runner]) -> list[Installation]:
    """Add a template with Rollouts to each chart, and turn it on in production. Return the commands that install them."""
    installations = []
    for folder, group in group_by(deployments, lambda each: _find_folder(team, each)).items():
        if any(team.evidence.chart[each.chart].rollout_switches for each in group):
            hint = "`auditor explain rollouts` names the value that turns it on."
            raise Unsupported(f"The chart in {folder.relative_to(team.root)} already has a Rollout or Canary.", hint)
        switch = _name_switch(team, folder)
        templates = dict.fromkeys(_format_rollout(team, each, group) for each in group)
        step.files[folder / _TEMPLATE] = f"{{{{- if .Values.{switch} }}}}\n" + "---\n".join(templates) + "{{- end }}\n"
        step.edit(*(edit for each in group for edit in _retarget(team, each, switch)))
        for same in group_by(group, lambda each: each.chart).values():
            found = list(_list_installations(team, same))
            step.edit(*_turn_on(team, same[0], found, switch))
            installations += found
        if (folder / "values.schema.json").exists():
            step.note(f"If values.schema.json rejects unknown values, add the boolean `{switch}` to it.")
        _note_flux(step, group)
    return installations


def stop_deployments(step: Step, team: Team, deployments: Sequence[Runner]) -> None:
    """Set the replicas of the Deployments to 0 if their Rollouts are on."""
    text = "Let only the Rollout run Pods."
    for deployment in deployments:
        file, numbers = _find_document(team, deployment)
        folder = _find_folder(team, deployment)
        stopped = [f"{{{{- if .Values.{_name_switch(team, folder)} }}}}", "replicas: 0"]
        span, spec = _find_replicas(file, numbers), _find_line(file, numbers, r"spec: *$")
        if not (folder / _TEMPLATE).exists() or _has_own_scope(file, spec) or span is None:
            step.edit(file.describe(deployment.at.line, f"{text} Set `replicas: 0` in production."))
        elif span:
            kept = (file.lines[number - 1].strip() for number in span)
            step.edit(file.replace(span[0], span[-1], text, [*stopped, "{{- else }}", *kept, "{{- end }}"], 2))
        else:
            step.edit(file.add(spec, text, [*stopped, "{{- end }}"], 2))
        if deployment.pods.autoscalers or not deployment.pods.replicas:
            command = format_scale(deployment)
            step.note(f"Helm 4 can fail on replicas that an autoscaler has set. Before you deploy, run `{command}`.")
    _note_flux(step, deployments)


def _find_folder(team: Team, runner: Runner) -> Path:
    folder = team.locate(team.evidence.chart[runner.chart].at).parent
    if not (folder / "Chart.yaml").is_file() or not team.locate(runner.at).is_relative_to(folder / "templates"):
        raise Unsupported(f"`{runner.name}` comes from a dependency, or from a chart that is not in your repositories.")
    return folder


def _read_templates(team: Team, folder: Path) -> list[TextFile]:
    paths = sorted(path for path in (folder / "templates").rglob("*") if path.suffix in {".yaml", ".yml", ".tpl"})
    return [team.read(path) for path in paths if path.is_file()]


def _note_flux(step: Step, runners: Sequence[Runner]) -> None:
    if any(each.delivery and each.delivery.kind == "HelmRelease" for each in runners):
        step.note(_FLUX_NOTE)


def _use_digests(file: TextFile, templates: str, keys: Mapping[_Line, str]) -> Iterator[Edit]:
    """Yield an edit for each line with a tag whose digest the chart does not use in its own way."""
    own_uses = re.sub(r"\{\{ with \S+ \}\}@\{\{ \. \}\}", "", templates)  # the team can have made only some edits
    for number, line in enumerate(file.lines, 1):
        tag = re.search(_TAG, line)
        key = tag and keys.get((file.path, number), _name_digest(tag["key"]))
        if tag and key and f".Values.{key}" not in (own_uses + line).replace(")", ""):
            value = re.sub(r"(.*\.imageOf\w+)", r"(\1)", tag["root"] + key)  # else a missing mapping is an error
            choice = "{{ with " + value + " }}@{{ . }}{{ else }}" + tag[0] + "{{ end }}"
            yield file.replace(number, number, "Use the digest if it is set.", [line.replace(tag[0], choice)])


def _name_switch(team: Team, folder: Path) -> str:
    own = folder / _TEMPLATE
    if own.exists() and (match := re.match(r"\{\{- if \.Values\.(\w+) \}\}", team.read(own).text)):
        return match[1]
    is_used = any(re.search(rf"\.Values\.{_SWITCHES[0]}\b", file.text) for file in _read_templates(team, folder))
    return _SWITCHES[1] if is_used else _SWITCHES[0]


def _find_document(team: Team, deployment: Runner) -> tuple[TextFile, range]:
    """Return the template of a Deployment, and the numbers of the lines between its separators."""
    file = team.read(deployment.at)
    separators = [number for number, line in enumerate(file.lines, 1) if line.startswith("---")]
    first = max((number for number in separators if number <= deployment.at.line), default=0) + 1
    end = min((number for number in separators if number > deployment.at.line), default=len(file.lines) + 1)
    return file, range(first, end)


def _find_line(file: TextFile, numbers: range, pattern: str) -> int:
    """Return the first of the lines that starts with a pattern, 0 if there is none."""
    return next((number for number in numbers if re.match(pattern, file.lines[number - 1])), 0)


def _has_own_scope(file: TextFile, spec: int) -> bool:
    """Return whether the expressions of a Deployment may not work in another file. `spec`: the line of this key."""
    unindented = (line for line in file.lines[:spec] if not line.startswith(" "))
    return not spec or any(re.match(_SCOPE_CHANGE, line) for line in unindented)


def _find_replicas(file: TextFile, numbers: range) -> range | None:
    """Return the lines that set the replicas, with a condition around them. None if the logic is more complex."""
    line = _find_line(file, numbers, r"  replicas:")
    if not line:  # with another indentation, the key may exist
        return range(0) if _find_line(file, numbers, r"  template:") else None
    before, after = file.lines[line - 2].strip(), "".join(file.lines[line : line + 1]).strip()
    if re.match(r"\{\{-? *if\b", before) and re.match(r"\{\{-? *end\b", after):
        return range(line - 1, line + 2)
    return None if re.match(r"\{\{-? *(?:if|else|with)\b", before) else range(line, line + 1)


def _format_rollout(team: Team, deployment: Runner, neighbors: Sequence[Runner]) -> str:
    """Return the Rollout with the expressions of its Deployment, or else with their values in production."""
    file, numbers = _find_document(team, deployment)
    spec = _find_line(file, numbers, r"spec: *$")
    metadata, span = range(numbers.start, spec), _find_replicas(file, numbers)
    name, namespace = (_find_line(file, metadata, rf"  {key}: ") for key in ("name", "namespace"))
    copied = [file.lines[number - 1] for number in (name, namespace, *(span or ())) if number]
    is_portable = (
        name and span is not None and not _has_own_scope(file, spec) and not re.search(r"\$\w", "".join(copied))
    )
    if is_portable and span is not None:
        is_fixed = len(span) == 1 and deployment.pods.autoscalers  # each upgrade would reset the autoscaler
        name_text = file.lines[name - 1].partition(": ")[2]
        namespace_line = file.lines[namespace - 1] if namespace else ""
        replica_lines = "" if is_fixed else "\n".join(file.lines[number - 1] for number in span)
    elif len({each.chart for each in neighbors}) == 1:
        replicas = deployment.pods.replicas if deployment.pods.replicas.isdecimal() else "1"
        name_text = flow_style(check_name(deployment.name, "Deployment"))
        namespace_line = ""
        replica_lines = "" if deployment.pods.autoscalers else f"  replicas: {replicas}"
    else:
        raise Unsupported(f"Production has several releases of the chart, and a variable names `{deployment.name}`.")
    has_port = deployment.pods.has_port
    return format_rollout(
        team.ask, name=name_text, namespace=namespace_line, replicas=replica_lines, has_port=has_port, in_chart=True
    )


def _retarget(team: Team, deployment: Runner, switch: str) -> Iterator[Edit]:
    def choose(new: str, old: str) -> str:
        return f"{{{{ if $.Values.{switch} }}}}{new}{{{{ else }}}}{old}{{{{ end }}}}"

    lines = [f"apiVersion: {choose('argoproj.io/v1alpha1', 'apps/v1')}", f"kind: {choose('Rollout', 'Deployment')}"]
    for scaler in deployment.pods.autoscalers:
        yield retarget(team.read(scaler.at), scaler.at.line, lines)


def _list_installations(team: Team, deployments: list[Runner]) -> Iterator[Installation]:
    for identity, job, touch, is_production in team.list_deploys():
        for release in job.releases or () if is_production else ():
            if release.at == touch.at and deployments[0].chart in (release.rendered_as or ()):
                yield Installation(identity, job, touch, release, deployments)


def _list_values_of_other_environments(team: Team) -> Iterator[str]:
    """Yield the values files with which jobs install charts outside of production."""
    for _, job, touch, is_production in team.list_deploys():
        for release in job.releases or ():
            if not is_production and release.at == touch.at:
                yield from release.values


def _turn_on(team: Team, runner: Runner, installations: Sequence[Installation], switch: str) -> Iterator[Edit]:
    """Yield the edits that set the switch only for production."""
    text = "Turn the Rollouts on in production."
    shared = set(_list_values_of_other_environments(team))
    for each in installations:
        own = [name for name in each.release.values if name not in shared and Path(name).name != "values.yaml"]
        path = team.find_folder(repository_of(each.job_id)) / own[-1] if own else None
        if path is not None and path.is_file() and (root := team.read(path).find()):
            yield team.read(path).set_entry(root, text, [f"{switch}: true"])
        else:
            at = each.touch.at
            yield team.read(at).describe(at.line, f"{text} Add `--set {switch}=true` to the command.")
    if (delivery := runner.delivery) is not None:
        instruction = f"{text} Set `{switch}: true` in the values that only production passes to {delivery.kind} `{delivery.name}`."
        if delivery.kind == "HelmRelease":
            instruction += (
                " Set `disableWait: true` under `install`, `upgrade` and `rollback`, because Helm can wait for a "
                "Rollout until it times out."
            )
        yield team.read(delivery.at).describe(delivery.at.line, instruction)
    elif not installations:
        yield team.read(runner.at).describe(0, f"{text} Pass `--set {switch}=true` when you install the chart there.")

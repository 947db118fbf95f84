"""Let a chart use digests, add its Rollouts behind a value, and later take the Pods from its Deployments.

Templates are no YAML, so this module reads their lines. It copies expressions as they are written.
"""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.collect.starter.files import TextFile
from auditor.collect.starter.manifests import retarget
from auditor.collect.starter.step import Edit, Step, Unsupported, check_name
from auditor.collect.starter.team import Image, Runner, Team
from auditor.collect.starter.templating import format_rollout
from auditor.model.facts.actions import Release, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of, resource_id
from auditor.model.record import group_by
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.images import split

_TEMPLATE = "templates/rollouts.yaml"
_SWITCHES = ("rollout", "argoRollouts")
"""The value that turns the Rollouts on. The second name applies if the chart uses the first one."""
_TAG = r":\{\{-? *[^{}]*?(?P<values>\$?\.Values(?:\.\w+)*)\.tag\b[^{}]*\}\}"
_SCOPE_CHANGE = r"\{\{-? *(?:range|with|define)\b"
_FLUX_NOTE = "Raise `version` in Chart.yaml, unless the HelmRelease has `reconcileStrategy: Revision`."


class Installation(Struct, frozen=True):
    """A command of a job that installs a chart with new Rollouts in production."""

    job_id: str
    job: Job
    touch: Touch
    release: Release
    deployments: list[Runner]


def add_digests(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add the edits after which each chart uses `digest` instead of `tag` if it is set."""
    runners = [each for each in team.list_runners([image.name for image in images]) if each.chart]
    for folder, group in group_by(runners, lambda each: _find_folder(team, each)).items():
        templates = _read_templates(team, folder)
        _check_tags(team, group)
        written = "".join(file.text for file in templates)
        edits = [edit for file in templates for edit in _use_digests(file, written)]
        written += "".join(line for edit in edits for line in edit.lines)
        # Otherwise, the chart would ignore the digest, and deploy its default tag.
        missing = [key for key in _list_digest_keys(team, group, images) if f".Values.{key}" not in written]
        instructions = (f"Let the image use the value `{key}` if it is set." for key in missing)
        step.edit(*edits, *(team.read(group[0].at).describe(0, text) for text in instructions))
        if edits and len(re.findall(r"\.Values[\w.]*\.tag\b", "".join(file.text for file in templates))) > len(edits):
            step.note(
                f"Chart `{folder.name}` uses the tag in further places. A deployment by digest no longer sets it."
            )
        _note_flux(step, group if edits or missing else [])


def find_image(team: Team, job: Job, release: Release, key: str, images: Sequence[Image]) -> Image | None:
    """Return the image whose tag a value such as `api.image.tag` sets, None for another publisher's image. Raises
    Unsupported if it can be one of several."""
    runners = [each for each in team.runners if resource_id(each.chart or "-") == resource_id(release.chart or "")]
    rendered = [each for each in runners if each.chart in (release.rendered_as or ())]
    running = {name for each in rendered or runners for name in each.images}
    own = [image for image in images if image.name in running]
    if not own or len(running) == 1:
        return next(iter(own), None)
    if name := _find_repository(team, job, release, key, _find_folder(team, runners[0])):
        return next((each for each in own if f"/{each.name}".endswith(f"/{name}")), None)
    raise Unsupported(
        f"It is unknown which image job `{job.name}` sets with `{key}`.", "Set `repository` beside it in a values file."
    )


def _find_repository(team: Team, job: Job, release: Release, key: str, chart: Path) -> str:
    """Return the value `repository` beside a tag, "" if it is not set or an option may replace it."""
    path = [*key.split(".")[:-1], "repository"]
    if f"{'.'.join(path)}=" in team.read(job.at).text:
        return ""
    files = [*(team.find_clone(chart) / name for name in reversed(release.values)), chart / "values.yaml"]
    roots = (team.read(each).find() for each in files if each.is_file())
    return next((name for root in roots if root and (name := root.text_at(*path))), "")


def _list_digest_keys(team: Team, runners: Sequence[Runner], images: Sequence[Image]) -> list[str]:
    """Return the values in which production will get the digests for a chart."""
    keys = {
        f"{setting.key.removesuffix('tag')}digest"
        for _, job, touch, _ in team.list_deploys()
        for release in job.releases or ()
        if release.at == touch.at and resource_id(release.chart or "") == resource_id(runners[0].chart)
        for setting in touch.images or ()
        if setting.key.endswith(".tag") and find_image(team, job, release, setting.key, images)
    }
    has_one_image = len({image for each in runners for image in each.images}) == 1
    if not keys and has_one_image:  # the value of `helm create`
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
            command = f"kubectl scale deployment {deployment.name} -n {deployment.namespace} --replicas=0"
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


def _check_tags(team: Team, runners: Sequence[Runner]) -> None:
    """Raise Unsupported if one value is the tag of several images, because they cannot share a digest."""
    for chart in dict.fromkeys(each.chart for each in runners):
        names: dict[str, str] = {}
        for container in team.evidence.chart[chart].containers or ():
            path, name = team.locate(container.at), split(container.image)[0]
            lines = team.read(path).lines[container.at.line - 1 :] if path.is_file() else []
            match = re.search(_TAG, "".join(lines[:1]))
            value = match["values"].partition("Values")[2].lstrip(".") if match else None
            if value is not None and names.setdefault(value, name) != name:
                reason = f"`{names[value]}` and `{name}` share the value `{value}.tag`, but cannot share a digest."
                raise Unsupported(reason, "Give each image of the chart its own `repository` and `tag`.")


def _use_digests(file: TextFile, templates: str) -> Iterator[Edit]:
    """Yield an edit for each line with a tag whose digest the chart does not use in its own way."""
    own_uses = re.sub(r"\{\{ with \S+ \}\}@\{\{ \. \}\}", "", templates)  # the team can have made only some edits

    def prefer_digest(tag: re.Match[str]) -> str:
        digest = f"{tag['values']}.digest"
        is_used = digest.removeprefix("$") in own_uses + tag.string
        return tag[0] if is_used else "{{ with " + digest + " }}@{{ . }}{{ else }}" + tag[0] + "{{ end }}"

    for number, line in enumerate(file.lines, 1):
        if (new := re.sub(_TAG, prefer_digest, line)) != line:
            yield file.replace(number, number, "Use the digest if it is set.", [new])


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
            yield team.read(each.touch.at).describe(
                each.touch.at.line, f"{text} Add `--set {switch}=true` to the command."
            )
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

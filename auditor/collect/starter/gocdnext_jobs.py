"""Add the starter to the pipelines of gocdnext. It consists of scripts, because a pipeline cannot include another file.

Each new job joins an existing stage, and `needs` orders it there.
"""

import re
import shlex
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from auditor.collect.starter.charts import Installation
from auditor.collect.starter.commands import (
    TagUse,
    describe_watch,
    find_written_tag,
    list_tag_deployments,
    stop_waiting,
    use_digests,
)
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.images import Image
from auditor.collect.starter.signers import find_builder
from auditor.collect.starter.step import TOOLS_IMAGE, Edit, Step, Unsupported, check_name
from auditor.collect.starter.team import GITHUB, SIGNING_SCRIPT, Team
from auditor.collect.starter.templating import fill
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of
from auditor.model.record import group_by
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.images import parse, split
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node
from auditor.words import clip

_PUSH, _CHECK, _WATCH = "ci/push-image.sh", "ci/check-release.sh", "ci/watch-rollout.sh"
_NO_DIGEST = "sha256:" + "0" * 64
"""No image has this digest, so production waits until the team sets the real one."""
_REGISTRY_SECRETS = ("REGISTRY_USERNAME", "REGISTRY_PASSWORD")
_OUTPUT = "outputs: {digest: IMAGE_DIGEST}"
_BUILD_OPTIONS = {"dockerfile": "--file", "platforms": "--platform", "build-args": "--build-arg"}
"""Input of the plugin that builds -> the option of `docker buildx build`."""
_REPLACED_INPUTS = frozenset({"image", "context", "tags", "push", "registry", "username", "password", *_BUILD_OPTIONS})
_VARIABLE = r"\$\{\w+\}"


class _Login(NamedTuple):
    """The registry of a repository's images, and the names of the secrets for it. Empty if the builds do not log in."""

    registry: str
    secrets: tuple[str, ...]

    def format(self, command: str) -> str:
        """Return the line of a script that logs in with a command."""
        if not self.secrets:
            return ""
        user, password = self.secrets
        return f'printf \'%s\' "${password}" | {command} {self.registry} -u "${user}" --password-stdin'


class _JobFile:
    """A job in its pipeline file."""

    def __init__(self, team: Team, job: Job) -> None:
        self.file, self.name = team.read(job.at), check_name(job.name, "job")
        node, jobs = self.file.find(job.at.pointer), self.file.find("/jobs")
        if node is None or jobs is None or node.get("parallel") is not None:
            raise Unsupported(f"Job `{job.name}` is part of a matrix, which the starter does not edit in gocdnext.")
        self.node, self.stage, self._jobs = node, check_name(job.stage, "stage"), jobs

    def add_job(self, name: str, text: str, stage: str, needs: Sequence[str], keys: Sequence[str]) -> Edit:
        """Return the edit that adds a job after this one."""
        if name in self._jobs.keys:
            raise Unsupported(
                f"{self.file.path.name} already has a job `{name}`.",
                "Rename this job. If the starter printed it, finish or undo these edits.",
            )
        lines = [f"stage: {flow_style(stage)}", *([f"needs: {flow_style(list(needs))}"] if needs else []), *keys]
        return self.file.set_entry(self._jobs, text, [f"{name}:", *(f"  {line}" for line in lines)], self.name)

    def add_needs(self, text: str, names: Sequence[str]) -> Edit | None:
        """Return the edit after which the job waits for others."""
        return self.file.add_items(self.node, "needs", text, list(dict.fromkeys(names)), "stage")


def add_signing(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add the scripts that push and sign, and the edits that call them and deploy their digests."""
    uses = [each for each in list_tag_deployments(step, team, images) if each.job.product != GITHUB]
    for repository, own in group_by(images, lambda image: image.repository).items():
        folder, unsigned = team.find_folder(repository), [each for each in own if not team.has_starter(each)]
        unfinished = [each for each in own if not each.build.digest_output]
        if not unsigned and not unfinished and not uses:
            continue
        login, fact = _find_login(step, team, own), team.evidence.repository.get(repository)
        source = f"https://{check_name(fact.remote if fact and fact.remote else repository, 'repository')}"
        values = {"LOGIN": login.format("crane auth login"), "SOURCE": source, "BUILDER": find_builder(team)}
        step.files[folder / SIGNING_SCRIPT] = fill("sign-and-attest.sh", **values)
        if unfinished:
            step.files[folder / _PUSH] = fill("push-image.sh", LOGIN=login.format("docker login"))
        for image in own:
            commands = [f"sh {_PUSH} {image.name} CONTEXT", f"sh {SIGNING_SCRIPT} {image.name} DIGEST TAG"]
            text = f"Let the job run the first command with `{_OUTPUT}`, and a later job `sign-{image.short_name}` the second:"
            with step.fall_back_to(team.read(image.job.at).describe(image.job.at.line, text, commands)):
                step.edit(*_push_temporary_tag(step, team, image))
                step.edit(*(_sign(team, image, login) if image in unsigned else ()))
        for same_job in group_by((each for each in uses if each.image in own), lambda use: use.job_id).values():
            if any(each.job.pipeline != each.image.job.pipeline for each in same_job):
                step.files[folder / _CHECK] = fill("check-release.sh", LOGIN=values["LOGIN"])
                step.note("Before each deployment, set `RELEASED_DIGEST_…` to the digest that the signing job printed.")
            instruction = team.read(same_job[0].at).describe(same_job[0].at.line, "Deploy the signed digest.")
            with step.fall_back_to(instruction):
                step.edit(*_deploy_digests(team, same_job, login))
        elsewhere = (each for each in uses if each.image in own and each.job.pipeline != each.image.job.pipeline)
        for same_pipeline in group_by(elsewhere, lambda use: use.job.pipeline).values():
            step.edit(_name_released_digests(team, same_pipeline))
    step.note("Store the private key and its password as the secrets COSIGN_PRIVATE_KEY and COSIGN_PASSWORD.")
    step.note(
        "The signing job adds one release tag. A job that uses this tag must run later. Other tags are not pushed."
    )


def add_watch(step: Step, team: Team, installation: Installation) -> None:
    """Add the script that waits for the Rollouts of a Helm release, and the job that calls it."""
    job, secret = _JobFile(team, installation.job), installation.touch.credential or ""
    path = team.find_folder(repository_of(installation.job_id)) / _WATCH
    script = fill("watch-rollout.sh", KUBECONFIG=secret)
    if not re.fullmatch(r"\w+", secret, re.ASCII) or step.files.setdefault(path, script) != script:
        raise Unsupported(
            f"The starter needs one secret with the kubeconfig of production. Job `{job.name}` has another login."
        )
    arguments = describe_watch(team, installation)
    command = f"sh {_WATCH} {shlex.join(arguments.values())}"
    keys = [f"image: {_find_tools_image(team)}", f"secrets: [{secret}]", *_format_script(command)]
    text = "Wait for the rollout, and roll back if it fails."
    step.edit(
        *_undo_failed_upgrade(job, installation, command),
        job.add_job(f"watch-{arguments['release']}", text, job.stage, [job.name], keys),
    )
    text = "Let a release wait for the previous one."
    step.edit(job.file.set_entry(job.file.documents[0], text, ["concurrency: serial"], "stages"))


def _undo_failed_upgrade(job: _JobFile, installation: Installation, watch: str) -> Iterator[Edit | None]:
    """Yield the edits after which the job that runs Helm rolls back. If it fails, gocdnext runs no later job."""
    text, at, inputs = "Roll back if the upgrade fails.", installation.touch.at, job.node.get("with")
    if inputs is None or "gocdnext-plugin-helm" not in job.node.text_at("uses"):
        yield stop_waiting(job.file, at)
        advice = f"{text} Run Helm in a script with the image of the new job, and end its command with:"
        yield job.file.describe(at.line, advice, [f"|| {{ {watch}; exit 1; }}"])
    elif "--atomic" not in inputs.text_at("command"):  # the plugin has Helm 3, which does not wait for a Rollout
        first, last = job.file.locate_key(inputs, "command") or (1, 0)
        verb = r"(?<![^\s\"'])(?:upgrade|install)(?!\S)"
        if number := next((it for it in range(first, last + 1) if re.search(verb, job.file.lines[it - 1])), 0):
            yield job.file.replace(
                number, number, text, [re.sub(verb, r"\g<0> --atomic", job.file.lines[number - 1], count=1)]
            )
        else:
            yield job.file.describe(at.line, f"{text} Add `--atomic` to the command.")


def _find_tools_image(team: Team) -> str:
    """Return the image for the scripts. After step 1, it is that of the job that signs."""
    signing = (job for job in team.evidence.job.values() if job.signs and SIGNING_SCRIPT in team.read(job.at).text)
    used = (node.text for job in signing if (node := team.read(job.at).find(f"{job.at.pointer}/image")))
    default = next((each for each in used if re.fullmatch(TOOLS_IMAGE.pattern, each, re.ASCII)), "")
    return team.ask(TOOLS_IMAGE._replace(default=default))


def _format_script(command: str) -> list[str]:
    is_plain = not re.search(r": | #|:$", command)
    return ["script:", f"  - {command if is_plain else flow_style(command)}"]


def _quote(text: str) -> str:
    """Return an input of a plugin as one word for a shell, in which variables such as `${TAG}` still apply."""
    if "$" not in text:
        return shlex.quote(text)
    if not re.fullmatch(rf"(?:{_VARIABLE}|[\w./,:=@+ -])+", text, re.ASCII):
        hint = "Write each variable as `${NAME}`, without quotes or other special characters."
        raise Unsupported(f"The starter cannot pass `{clip(remove_secrets(text))}` to a script.", hint)
    return f'"{text}"'


def _find_login(step: Step, team: Team, images: Sequence[Image]) -> _Login:
    """Return the login of the builds. If they have several, or one that a script cannot repeat, name new secrets."""
    logins = set()
    for image in images:
        node = team.read(image.job.at).find(image.job.at.pointer)
        if node is None or node.get("uses") is None:  # a script shows the login in its command
            script = "\n".join(node.texts_at("script") if node else ())
            if _PUSH in script:
                script = team.read(team.find_folder(image.repository) / _PUSH).text
            match = re.search(r"\$\{?(\w+)\}?\"? *\|.* login .*(?:-u|--username)[ =]\"?\$\{?(\w+)", script)
            secrets, has_login = [match[2], match[1]] if match else [], " login " in script
        else:
            inputs = (
                re.fullmatch(r"\$\{\{ *(\w+) *\}\}", node.text_at("with", key)) for key in ("username", "password")
            )
            secrets, has_login = [each[1] for each in inputs if each], bool(node.text_at("with", "password"))
        usable = tuple(secrets) if len(secrets) == 2 else _REGISTRY_SECRETS
        logins.add(_Login(parse(image.name).registry, usable if has_login else ()))
    login = min(logins)._replace(secrets=_REGISTRY_SECRETS) if len(logins) > 1 else logins.pop()
    if login.secrets == _REGISTRY_SECRETS:
        step.note(f"The scripts log in only to {login.registry}, with the secrets {' and '.join(login.secrets)}.")
    return login


def _push_temporary_tag(step: Step, team: Team, image: Image) -> Iterator[Edit]:
    """Yield the edits after which a build outputs its digest. The plugins output none."""
    job = _JobFile(team, image.job)
    if image.build.digest_output:
        return
    if not image.build.tags:
        raise Unsupported(f"The starter cannot tell which command of job `{job.name}` pushes `{image.name}`.")
    if len([each for each in image.job.builds or () if each.pushes]) > 1:
        raise Unsupported(f"Job `{job.name}` pushes several images.", "Give each image its own job.")
    text, inputs = "Push a temporary tag, and output the digest.", job.node.get("with")
    command = f"sh {_PUSH} {image.name} {_quote(job.node.text_at('with', 'context') or image.build.context or '.')}"
    plugin, settings = job.file.locate_key(job.node, "uses"), job.file.locate_key(job.node, "with")
    if inputs is None or plugin is None or settings is None:
        instruction = f"{text} Replace the build and the push with this command, followed by your options. The job's image needs crane."
        yield job.file.describe(image.build.at.line, instruction, [command])
        yield _declare_output(job)
        return
    for key, option in _BUILD_OPTIONS.items():
        values = re.split(r"[,\n]", inputs.text_at(key)) if key == "build-args" else [inputs.text_at(key)]
        command += "".join(f" {option} {_quote(each.strip())}" for each in values if each.strip())
    if others := sorted(inputs.keys.keys() - _REPLACED_INPUTS):
        step.note(
            f"Job `{job.name}` loses {', '.join(others)}. Append their options for `docker buildx build` to its script."
        )
    docker = [] if image.job.docker else ["docker: true"]
    lines = [*docker, f"image: {_find_tools_image(team)}", *([] if "outputs" in job.node.keys else [_OUTPUT])]
    indent = job.node.keys["with"][1] - 1
    yield job.file.replace(*plugin, text, lines, indent)
    yield job.file.replace(*settings, text, _format_script(command), indent)
    if "outputs" in job.node.keys:
        yield _declare_output(job)


def _declare_output(job: _JobFile) -> Edit:
    outputs = {key: value.plain() for key, value in job.node.pairs("outputs")} | {"digest": "IMAGE_DIGEST"}
    return job.file.set_entry(job.node, "Declare the output.", [f"outputs: {flow_style(outputs)}"], "stage")


def _read_output(job: str, image: Image) -> str:
    name = (image.build.digest_output or "digest") if job == image.job.name else "digest"
    return f"${{{{ needs.{job}.outputs.{check_name(name, 'output')} }}}}"


def _sign(team: Team, image: Image, login: _Login) -> Iterator[Edit | None]:
    """Yield the edits that scan the digest, and sign it after the scans."""
    build = _JobFile(team, image.job)
    deployments = {identity for identity, *_ in team.list_deploys()}
    last, needs = build, [build.name]
    for identity, job in team.evidence.job.items():
        if image.job_id not in (job.after or ()) or not deployments.isdisjoint(job.after or ()):
            continue
        if scans := [
            each
            for each in job.scans or ()
            if image.name in (each.target.text or "") or each.target.job == image.job_id
        ]:
            scanner = _JobFile(team, job)
            by_tag = [TagUse(identity, job, image, each.at) for each in scans if each.target.kind == "tag"]
            yield from _use_outputs(team, scanner, by_tag, {image.short_name: _read_output(build.name, image)})
            yield scanner.add_needs("Let the job read the digest.", [build.name])
            needs.append(scanner.name)
            last = max(last, scanner, key=lambda each: team.evidence.pipeline[job.pipeline].stages.index(each.stage))
    keys = [
        f"image: {_find_tools_image(team)}",
        f"secrets: {flow_style(['COSIGN_PRIVATE_KEY', 'COSIGN_PASSWORD', *login.secrets])}",
        "variables:",
        f"  DIGEST: {_read_output(build.name, image)}",
        *_format_script(f'sh {SIGNING_SCRIPT} {image.name} "$DIGEST" {_quote(_find_release_tag(team, image))}'),
    ]
    text = "Sign and attest the image, and then add its release tag."
    yield last.add_job(f"sign-{image.short_name}", text, last.stage, needs, keys)


def _find_release_tag(team: Team, image: Image) -> str:
    """Return the release tag as it is written, or as the variable that contains it."""
    job = _JobFile(team, image.job)
    if written := [
        each for each in re.findall(r"(?:\$\{\{.*?\}\}|[^\s,])+", job.node.text_at("with", "tags")) if each != "latest"
    ]:
        return str(written[0])
    jobs = (each for each in team.evidence.job.values() if each.pipeline == image.job.pipeline)
    tags = {
        it.tag
        for each in jobs
        for it in each.publishes or ()
        if split(it.image)[0] == image.name and it.tag_kind == "release"
    }
    variables = job.file.find("/variables")
    names = (name for name, value in (variables.pairs() if variables else ()) if value.text in tags)
    return f"${{{next(names, 'CI_COMMIT_SHA')}}}"


def _name_variable(prefix: str, name: str) -> str:
    return f"{prefix}_{re.sub(r'[^A-Z0-9]', '_', name.upper())}"


def _use_outputs(team: Team, job: _JobFile, uses: Sequence[TagUse], outputs: dict[str, str]) -> Iterator[Edit]:
    """Yield the edits after which a job uses the outputs of others. `outputs`: name of an image -> the expression."""
    if job.node.get("uses") is not None:
        yield from use_digests(team, uses, lambda name: outputs.get(name, ""))
    elif uses:  # gocdnext does not fill outputs into a script
        yield from use_digests(team, uses, lambda name: f"${_name_variable('DIGEST', name)}")
        lines = [f"{_name_variable('DIGEST', name)}: {output}" for name, output in outputs.items()]
        yield _add_variables(job.file, job.node, "Pass the digest to the script.", lines, "stage")


def _add_variables(file: TextFile, owner: Node, text: str, lines: Sequence[str], after: str) -> Edit:
    """Return the edit that adds variables to a job or pipeline."""
    if (variables := owner.get("variables")) is not None and variables.entries:
        return file.set_entry(variables, text, lines)
    return file.set_entry(owner, text, ["variables:", *(f"  {line}" for line in lines)], after)


def _name_released_digests(team: Team, uses: Sequence[TagUse]) -> Edit | None:
    """Return the edit that adds the missing variables for the digests to a pipeline that deploys."""
    file = team.read(uses[0].job.at)
    names = dict.fromkeys(_name_variable("RELEASED_DIGEST", each.image.short_name) for each in uses)
    lines = [f"{name}: {_NO_DIGEST}" for name in names if file.find(f"/variables/{name}") is None]
    root = file.find()
    return _add_variables(file, root, "Name the released digest.", lines, "name") if lines and root else None


def _deploy_digests(team: Team, uses: Sequence[TagUse], login: _Login) -> Iterator[Edit | None]:
    """Yield the edits for one job that deploys. Another pipeline gets the digest from a job that checks the release."""
    job = _JobFile(team, uses[0].job)
    needs, outputs = [], {}
    for use in {each.image.name: each for each in uses}.values():
        name = use.image.short_name
        if use.job.pipeline == use.image.job.pipeline:
            needs += [use.image.job.name, f"sign-{name}"]
            outputs[name] = _read_output(use.image.job.name, use.image)
            continue
        check, variable = (
            f"check-{job.name}" if len(uses) == 1 else f"check-{job.name}-{name}",
            _name_variable("RELEASED_DIGEST", name),
        )
        tag = find_written_tag(team, use) or "${TAG}"
        keys = [
            f"image: {_find_tools_image(team)}",
            *([f"secrets: {flow_style(list(login.secrets))}"] if login.secrets else []),
            _OUTPUT,
            *_format_script(f'sh {_CHECK} {use.image.name} {_quote(tag)} "${variable}"'),
        ]
        yield job.add_job(
            check, "Check that the tag still has this digest.", job.stage, job.node.texts_at("needs"), keys
        )
        needs.append(check)
        outputs[name] = _read_output(check, use.image)
    yield job.add_needs("Wait for the digest.", needs)
    yield from _use_outputs(team, job, uses, outputs)

"""Add the starter to the workflows of GitHub Actions."""

import posixpath
import re
from collections.abc import Iterator, Sequence

from auditor.collect.starter.charts import Installation
from auditor.collect.starter.commands import TagUse, describe_watch, list_tag_deployments, stop_waiting, use_digests
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.step import Edit, Step, Unsupported
from auditor.collect.starter.team import GITHUB, SIGNING_ACTION, Image, Team
from auditor.collect.starter.templating import fill
from auditor.model.facts.pipelines import Job
from auditor.model.ids import remove_label, repository_of
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import Node

_WATCHING_ACTION = ".github/actions/watch-rollout/action.yml"
_DOWNLOAD = "- uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1"
_WATCH_MINUTES = 40
_COMMIT = "${{ github.sha }}"
_EXPRESSION = r"\$\{\{[^{}]*\}\}"


class _JobFile:
    """A job in its workflow file. Raises Unsupported if the job is in a called workflow."""

    def __init__(self, team: Team, job: Job) -> None:
        self.file: TextFile = team.read(job.at)
        node = self.file.find(job.at.pointer)
        if node is None or node.get("steps") is None or "/" in remove_label(job.name):
            raise Unsupported(f"Job `{job.name}` runs in a called workflow, which the starter does not edit.")
        self.job, self.node, self.steps = job, node, list(node.children("steps"))

    def find_step(self, at: At) -> Node:
        """Return the step that contains a location. Raises Unsupported if it is in a script or action."""
        match = re.match(rf"{re.escape(self.node.pointer)}/steps/(\d+)", at.pointer)
        if match is None or at.source != self.job.at.source:
            reason = f"Job `{self.job.name}` builds or deploys in a script file or local action."
            raise Unsupported(reason, "Move this command to a step of the workflow.")
        return self.steps[int(match[1])]

    def add_steps(self, after: Node, text: str, lines: Sequence[str]) -> Edit:
        """Return the edit that inserts steps after another one."""
        span = self.file.locate_item(after)
        if span is None:
            return self.file.describe(after.line, f"{text} After this step, add:", lines)
        return self.file.add(span[1], text, lines, span[2])

    def require_checkout(self, before: Node) -> None:
        """Raise Unsupported unless the workspace has the job's repository at a step. A local action needs it."""
        checkouts = [each for each in self.steps[: self.steps.index(before)] if _uses(each, "actions/checkout")]
        in_root = [each for each in checkouts if not each.get("with", "path")]
        if not in_root or in_root[-1].get("with", "repository"):
            reason = f"Job `{self.job.name}` does not check out its own repository, so it cannot call a local action."
            raise Unsupported(reason, "Add `uses: actions/checkout` without `path` as its first step.")

    def list_signing_calls(self) -> list[Node]:
        """Return the steps that call the action of the starter."""
        return [each for each in self.steps if each.text_at("uses") == f"./{posixpath.dirname(SIGNING_ACTION)}"]


def add_signing(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add the action that signs, and the edits that call it and deploy its digests."""
    step_ids: dict[tuple[str, str], str] = {}
    for repository in dict.fromkeys(image.repository for image in images):
        step.files[team.find_folder(repository) / SIGNING_ACTION] = fill("sign-and-attest.yml")
    for group in group_by(images, lambda image: (image.job.at.source, image.job.at.pointer)).values():
        job = _JobFile(team, group[0].job)
        builds = group_by(group, lambda image: image.build.at.pointer.split("/")[:5][-1])  # by the number of the step
        for number, same in enumerate(sorted(builds.values(), key=lambda same: same[0].build.at.line), 1):
            identity = job.find_step(same[0].build.at).text_at("id") if same[0].build.step else _name_step(job, number)
            step_ids |= {(each.job_id, each.short_name): identity for each in same}
            if not team.has_starter(same[0]):
                step.edit(*_allow_signing(job), *_push_temporary_tag(job, same, identity))
                step.edit(_sign_build(job, same, identity))
            elif job.list_signing_calls():  # the team can have made only some of the edits
                step.edit(*_allow_signing(job), *_push_temporary_tag(job, same, identity))
    uses = [each for each in list_tag_deployments(step, team, images) if each.job.product == GITHUB]
    for same_job in group_by(uses, lambda use: use.job_id).values():
        step.edit(*_deploy_digests(team, same_job, step_ids))
    for image in (each for each in images if not team.has_starter(each)):
        edited = {each.first for each in step.edits if each.path == team.locate(image.job.at)}
        step.edit(*(each for each in _replace_lost_tags(_JobFile(team, image.job), image) if each.first not in edited))
    step.note("The action scans the image, and stops a release that has a high or critical vulnerability.")
    step.note("The action adds one release tag. Other tags, such as `latest`, are no longer pushed.")
    step.note("Sigstore's public log shows the names of the repository and the workflow.")


def add_watch(step: Step, team: Team, installation: Installation) -> None:
    """Add the action that waits for the Rollouts of a Helm release, and the edit that calls it."""
    job = _JobFile(team, installation.job)
    deployment = job.find_step(installation.touch.at)
    step.files[team.find_folder(repository_of(installation.job_id)) / _WATCHING_ACTION] = fill("watch-rollout.yml")
    inputs = [f"    {key}: {flow_style(value)}" for key, value in describe_watch(team, installation).items()]
    job.require_checkout(deployment)
    call = [*_call(_WATCHING_ACTION, deployment.text_at("if")), *inputs]
    step.edit(
        stop_waiting(job.file, installation.touch.at),
        job.add_steps(deployment, "Wait for the rollout, and roll back if it fails.", call),
    )
    if (limit := job.node.text_at("timeout-minutes")).isdecimal():
        text = "Give the job time for the rollout. If it is canceled, nothing rolls back."
        step.edit(job.file.set_entry(job.node, text, [f"timeout-minutes: {int(limit) + _WATCH_MINUTES}"]))
    if deployment.get("env") is not None or deployment.get("with") is not None:
        step.note(
            f"If only the deploying step of job `{job.job.name}` gets the kubeconfig, pass it to the new step too."
        )


def _uses(step: Node, action: str) -> bool:
    return step.text_at("uses").lower().startswith(f"{action}@")


def _call(action: str, condition: str) -> list[str]:
    """Return the first lines of a step that calls a local action."""
    lines = [f"- uses: ./{posixpath.dirname(action)}"]
    if condition:
        lines.append(f"  if: {flow_style(condition)}")
    return [*lines, "  with:"]


def _name_step(job: _JobFile, number: int) -> str:
    name = "push" if number == 1 else f"push-{number}"
    is_own = any(f"steps.{name}.outputs" in each.text_at("with", "digest") for each in job.list_signing_calls())
    return f"signed-{name}" if not is_own and any(each.text_at("id") == name for each in job.steps) else name


def _allow_signing(job: _JobFile) -> Iterator[Edit]:
    """Yield the edit that lets only this job request an identity token."""
    text, own = "Let the job sign without a key.", job.node.get("permissions")
    granted = own or job.file.find("/permissions")
    if granted is not None and granted.text == "write-all":
        return
    scopes = {key: value.text for key, value in granted.pairs()} if granted else {}
    if scopes.get("id-token") == "write":
        return
    if granted is None or granted.entries is None:
        text += " The job loses each permission that is not listed, so add those that it needs."
        scopes = {"contents": "read", "packages": "write"}
    if own is not None and job.file.is_block(own):
        yield job.file.set_entry(own, text, ["id-token: write"])
    else:  # the permissions of a job replace those of its workflow
        line = f"permissions: {flow_style(scopes | {'id-token': 'write'})}"
        yield job.file.set_entry(job.node, text, [line], "runs-on")


def _push_temporary_tag(job: _JobFile, images: Sequence[Image], identity: str) -> Iterator[Edit]:
    """Yield the edits for one step that builds. `images`: one for each job of a matrix. `identity`: ID of the step that
    outputs the digest."""
    first, build = images[0].build, job.find_step(images[0].build.at)
    temporary, inputs = f"{_find_written_name(job, images, build)}:{_COMMIT}", build.get("with")
    if _uses(build, "docker/build-push-action") and inputs is not None:
        if other := _find_second_name(images[0], build):
            reason = f"The step that pushes `{images[0].name}` would no longer push `{other}`."
            raise Unsupported(reason, "Copy the image to this name in a later step.")
        if not build.text_at("id"):
            yield job.file.set_entry(build, "Name the step that pushes.", [f"id: {identity}"], "uses")
        if inputs.text_at("tags").strip() != temporary:
            value = temporary if job.file.is_block(inputs) else flow_style(temporary)
            yield job.file.set_entry(inputs, "Push only a temporary tag.", [f"tags: {value}"])
    elif any(
        each.verb == "deploy" and each.at.pointer.startswith(f"{build.pointer}/") for each in job.job.touches or ()
    ):
        raise Unsupported(f"One step of job `{job.job.name}` builds and deploys.", "Split it into two steps.")
    elif not any("sha" in tag.lower() for tag in first.tags) or not job.list_signing_calls():
        text = f"Push the image only as `{temporary}`. Set your release tag as `tag` of the new step."
        yield job.file.describe(first.at.line, text)


def _find_second_name(image: Image, build: Node) -> str:
    """Return another name under which a step pushes an image, such as that of a mirror. "" for a matrix."""
    names = (each.image for each in image.job.builds or () if each.at.pointer.startswith(f"{build.pointer}/"))
    return "" if image.build.matrix else next((name for name in names if name != image.build.image), "")


def _replace_lost_tags(job: _JobFile, image: Image) -> Iterator[Edit]:
    """Yield an instruction for each later line with a tag such as `latest`. A test would run an earlier image."""
    build = job.find_step(image.build.at)
    lost = set(image.build.tags) - {_find_release_tag(job, build.text_at("with", "tags"))}
    first, last, _ = job.file.locate_item(build) or (build.line, build.line, 0)
    for number, line in enumerate(job.file.lines, 1):
        match = re.search(rf"/{re.escape(image.short_name)}:(\w[\w.-]*+)(?!\$)", line)
        if match and match[1] in lost and not first <= number <= last:
            yield job.file.describe(number, f"The tag `{match[1]}` is no longer pushed. Use `{_COMMIT}` instead.")


def _sign_build(job: _JobFile, images: Sequence[Image], identity: str) -> Edit:
    """Return the edit that calls the action after a step that builds."""
    build = job.find_step(images[0].build.at)
    job.require_checkout(build)
    name = _find_written_name(job, images, build)
    lines: list[str] = []
    if _uses(build, "docker/build-push-action"):
        tag, condition = _find_release_tag(job, build.text_at("with", "tags")), _find_condition(build)
    else:
        tag, condition = _COMMIT, build.text_at("if")
        lines += _read_digest(identity, f"{name}:{_COMMIT}", condition)
    lines += [
        *_call(SIGNING_ACTION, condition),
        f"    image: {name}",
        f"    digest: ${{{{ steps.{identity}.outputs.digest }}}}",
        f"    tag: {tag if tag.startswith('${{') else flow_style(tag)}",
        f"    artifact: digest-{re.split(r'/(?![^{]*}})', name)[-1] if images[0].build.matrix else images[0].short_name}",
    ]
    return job.add_steps(build, "Scan, sign and attest the image, and then add its release tag.", lines)


def _find_written_name(job: _JobFile, images: Sequence[Image], build: Node) -> str:
    """Return the name of the image that is right in each job of a matrix."""
    first, matrix = images[0], images[0].build.matrix
    if not first.build.tags:
        raise Unsupported(f"Job `{job.job.name}` pushes one platform of `{first.name}`, and another job combines them.")
    if matrix and matrix.image.count("/") == first.name.count("/"):
        if re.fullmatch(r"[\w./:-]*", re.sub(r"\$\{\{ [\w.-]+ \}\}", "", matrix.image), re.ASCII):
            return matrix.image
    elif not matrix and len({each.name for each in images}) == 1:
        written = (each.rpartition(":")[0] for each in _split_tags(build.text_at("with", "tags")))
        return next((each for each in written if re.fullmatch(r"\$\{\{ (?:env|vars)\.\w+ \}\}", each)), first.name)
    reason = f"One step of job `{job.job.name}` pushes several images, and no single expression names them."
    raise Unsupported(
        reason, "Write the name as in `ghcr.io/my-org/${{ matrix.app }}`, or give each image its own step."
    )


def _split_tags(text: str) -> list[str]:
    return [each.strip() for each in re.findall(rf"(?:{_EXPRESSION}|[^,\n])+", text) if each.strip()]


def _find_release_tag(job: _JobFile, tags: str) -> str:
    """Return the tag that the action adds, as it is written. It is the commit if the step has no other."""
    for step in job.steps:
        if _uses(step, "docker/metadata-action") and f"steps.{step.text_at('id')}.outputs.tags" in tags:
            return f"${{{{ steps.{step.text_at('id')}.outputs.version }}}}"
    written = (re.fullmatch(rf".+:((?:{_EXPRESSION}|[\w.-])+)", each) for each in _split_tags(tags))
    return next((match[1] for match in written if match and match[1] not in {"latest", _COMMIT}), _COMMIT)


def _find_condition(build: Node) -> str:
    """Return the condition under which a step of `docker/build-push-action` pushes, "" if it always does."""
    texts = [build.text_at("if"), build.text_at("with", "push") if "${{" in build.text_at("with", "push") else ""]
    parts = [text.strip().removeprefix("${{").removesuffix("}}").strip() for text in texts if text]
    return " && ".join(f"({part})" for part in parts) if len(parts) > 1 else "".join(parts)


def _read_digest(identity: str, reference: str, condition: str) -> list[str]:
    return [
        f"- id: {identity}",
        *([f"  if: {flow_style(condition)}"] if condition else []),
        "  env:",
        f"    IMAGE: {reference}",
        "  run: |",
        """    digest=$(docker buildx imagetools inspect "$IMAGE" --format '{{json .Manifest}}' | jq -er .digest)""",
        '    echo "digest=$digest" >> "$GITHUB_OUTPUT"',
    ]


def _deploy_digests(team: Team, uses: Sequence[TagUse], step_ids: dict[tuple[str, str], str]) -> Iterator[Edit]:
    """Yield the edits for one job that deploys."""
    identity, fact = uses[0].job_id, uses[0].job
    own = [each for each in uses if each.image.job_id == identity]
    later = [each for each in uses if each.image.job_id in (fact.after or ())]
    yield from use_digests(team, own, lambda name: f"${{{{ steps.{step_ids.get((identity, name))}.outputs.digest }}}}")
    for use in (each for each in uses if each not in own and each not in later):
        text = (
            "Deploy the digest that the release signed. For an example, run `auditor explain digests.preflight_match`."
        )
        yield team.read(use.at).describe(use.at.line, text)
    if not later:
        return
    job = _JobFile(team, fact)
    names = sorted({each.image.short_name for each in later})
    # A command continues if `$(cat …)` in its argument fails, and would deploy an empty digest.
    guard = f'- run: cat "$RUNNER_TEMP"/digest-{{{",".join(names)}}}/digest.txt # fails if a digest is missing'
    # If a pattern matches only one artifact, the action creates no folder for it.
    inputs = (
        [f"    name: digest-{names[0]}", f"    path: ${{{{ runner.temp }}}}/digest-{names[0]}"]
        if len(names) == 1
        else ["    pattern: digest-*", "    path: ${{ runner.temp }}", guard]
    )
    first = min(job.steps.index(job.find_step(each.at)) for each in later)
    lines, text = [_DOWNLOAD, "  with:", *inputs], "Download the digests."
    downloads = (each.text_at("with", "name") or each.text_at("with", "pattern") for each in job.steps[:first])
    if inputs[0].partition(": ")[2] not in downloads:
        yield (
            job.add_steps(job.steps[first - 1], text, lines)
            if first
            else job.file.describe(job.steps[0].line, f"{text} Before this step, add:", lines)
        )
    yield from use_digests(team, later, lambda name: f'$(cat "$RUNNER_TEMP/digest-{name}/digest.txt")')

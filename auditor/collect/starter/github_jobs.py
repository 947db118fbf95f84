"""Add the starter to the workflows of GitHub Actions."""

import posixpath
import re
from collections.abc import Iterator, Sequence

from auditor.analysis.steps.images.build_context import GIT_CONTEXT
from auditor.collect.starter.charts import Installation
from auditor.collect.starter.commands import TagUse, describe_watch, list_tag_deployments, stop_waiting, use_digests
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.images import Image
from auditor.collect.starter.step import Edit, Step, Unsupported
from auditor.collect.starter.team import GITHUB, SIGNING_ACTION, Team
from auditor.collect.starter.templating import fill
from auditor.model.facts.pipelines import Job
from auditor.model.ids import remove_label, repository_of
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import Node

_WATCHING_ACTION = ".github/actions/watch-rollout"
_CHECKOUT = "- uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1"
_WATCH_MINUTES = 40
_COMMIT = "${{ github.sha }}"
_EXPRESSION = r"\$\{\{[^{}]*\}\}"
_PER_RUN = r"\$\{\{[^}]*(?:[._](?:ref|sha)\b|\.(?:ref_name|tag_name|run_\w+|head_\w+|after)\b)"
"""An expression whose value depends on the ref, the commit or the run."""


class _JobFile:
    """A job in its workflow file. For a job in another repository, it is the job that calls this workflow."""

    def __init__(self, team: Team, job: Job) -> None:
        self.job, self.name, self.team = job, remove_label(job.name), team
        self.file = team.read(team.evidence.pipeline[job.pipeline].at if job.isolated else job.at)
        node = self.file.find(f"/jobs/{self.name.partition('/')[0]}" if job.isolated else job.at.pointer)
        self.node = node or self.file.documents[0]
        self.steps, self.callers = list(self.node.children("steps")), list(_list_callers(team, self.file))
        self.signing_calls = [each for each in self.steps if each.text_at("uses").endswith(SIGNING_ACTION)]
        checkouts = (each for each in self.steps if _uses(each, "actions/checkout"))
        has_ref = any(each.get("with", "ref") for each in (self.node, *checkouts))
        self.temporary_tag = "run-${{ github.run_id }}" if has_ref else _COMMIT  # the ref can be another commit

    def shares_steps(self) -> bool:
        """Return whether another job has the same steps through an alias."""
        jobs = (node for root in self.file.documents for _, node in root.pairs("jobs"))
        first_lines = [step.line for node in jobs for step in list(node.children("steps"))[:1]]
        return bool(self.steps) and first_lines.count(self.steps[0].line) > 1

    def find_step(self, at: At) -> Node | None:
        """Return the step that contains a location, or the only one that names its script or action."""
        match = re.match(rf"{re.escape(self.node.pointer)}/steps/(\d+)", at.pointer)
        if match and self.team.locate(at) == self.file.path:
            return self.steps[int(match[1])]
        path = self.team.locate(at)
        name = rf"(?<![\w.-]){re.escape(path.parent.name if path.stem == 'action' else path.name)}(?![\w./-])"
        callers = [each for each in self.steps if re.search(name, each.text_at("uses") or each.text_at("run"))]
        return callers[0] if len(callers) == 1 else None

    def add_steps(self, index: int, text: str, lines: Sequence[str]) -> Edit:
        """Return the edit that inserts steps at an index."""
        neighbor = self.steps[max(index - 1, 0)]
        if span := self.file.locate_item(neighbor):
            return self.file.add(span[1] if index else span[0] - 1, text, lines, span[2])
        return self.file.describe(neighbor.line, f"{text} {'After' if index else 'Before'} this step, add:", lines)

    def locate_action(self, step: Step, action: str, after: Node) -> str:
        """Return the folder of a local action in the workspace, and add a checkout if the job has none. Raises
        Unsupported if the job can build other files, because the provenance would name the wrong commit."""
        checkouts = [each for each in self.steps[: self.steps.index(after)] if _uses(each, "actions/checkout")]
        folders = {posixpath.normpath(it.text_at("with", "path")): it.text_at("with", "repository") for it in checkouts}
        own = [folder for folder, repository in folders.items() if repository in {"", "${{ github.repository }}"}]
        builds_other = any(each.other_commit for each in self.job.builds or ())
        if not folders:
            step.edit(self.add_steps(0, "Check out the action.", [_CHECKOUT]))
        elif len(own) != 1 or "$" in own[0] or (len(folders) > 1 and builds_other):
            hint = "In `uses`, name the action in the checkout that the job builds or deploys."
            raise Unsupported(f"Job `{self.name}` has no single checkout of its repository.", hint)
        return posixpath.normpath(posixpath.join(*own, action))


def add_signing(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add the action that signs, and the edits that call it and deploy its digests."""
    for repository in dict.fromkeys(image.repository for image in images):
        step.files[team.find_folder(repository) / SIGNING_ACTION / "action.yml"] = fill("sign-and-attest.yml")
    uses = [each for each in list_tag_deployments(step, team, images) if each.job.product == GITHUB]
    step_ids: dict[tuple[str, str], str] = {}
    for group in group_by(images, lambda image: (image.job.at.source, image.job.at.pointer)).values():
        job = _JobFile(team, group[0].job)
        if team.has_starter(group[0]) and not (job.signing_calls and group[0].build.tags):
            continue  # the team has placed the steps by hand
        if job.shares_steps():
            text = (
                f"Job `{job.name}` shares its steps with another job. Give it its own copy, and run this command again."
            )
            step.edit(job.file.describe(job.node.line, text))
            continue
        step.edit(*_allow_signing(job) if job.steps else ())
        for number, same in enumerate(_group_by_step(job, group), 1):
            identity = "push" if number == 1 else f"push-{number}"
            if not job.signing_calls and any(each.text_at("id") == identity for each in job.steps):
                identity = f"signed-{identity}"
            with step.fall_back_to(_describe_signing(job, same[0], identity)):
                identity = _sign_build(step, job, same, identity, uses)
                step_ids |= {(each.job_id, each.short_name): identity for each in same}
    for same_job in group_by(uses, lambda use: use.job_id).values():
        text = "Deploy the signed digest instead of the tag. For an example, run `auditor explain digests.preflight_match`."
        with step.fall_back_to(team.read(same_job[0].at).describe(same_job[0].at.line, text)):
            step.edit(*_deploy_digests(team, same_job, step_ids))
    step.note("The action scans the image, and stops a release that has a high or critical vulnerability.")
    step.note("The action needs a login to the registry in Docker's configuration, as `docker push` does.")
    step.note("Sigstore's public log shows the names of the repository and the workflow.")


def add_watch(step: Step, team: Team, installation: Installation) -> None:
    """Add the action that waits for the Rollouts of a Helm release, and the edits that call it."""
    job, at = _JobFile(team, installation.job), installation.touch.at
    folder = team.find_folder(repository_of(installation.job_id))
    step.files[folder / _WATCHING_ACTION / "action.yml"] = fill("watch-rollout.yml")
    inputs = {key: flow_style(value) for key, value in describe_watch(team, installation).items()}
    step.edit(stop_waiting(team.read(at), at))
    text, deployment = "Wait for the rollout, and roll back if it fails.", job.find_step(at)
    identity = (deployment.text_at("id") or f"deploy-{job.steps.index(deployment)}") if deployment else "deploy"
    condition = f"!cancelled() && steps.{identity}.outcome != 'skipped'"  # a failed upgrade also needs the rollback
    advice = (
        f"{text} Give the job a `concurrency` group, and the step that deploys `id: {identity}`. After it, add this "
        "step. If the job also deploys other releases or environments, exclude them in `if`:"
    )
    file, line = (team.read(at), at.line) if job.job.isolated else (job.file, job.node.line)
    with step.fall_back_to(file.describe(line, advice, _call(_WATCHING_ACTION, condition, inputs))):
        if deployment is None or len(job.callers) > 1 or job.node.get("strategy"):
            raise Unsupported(f"Job `{job.name}` has no step that deploys only this release.")
        call = _call(job.locate_action(step, _WATCHING_ACTION, deployment), condition, inputs)
        if not deployment.text_at("id"):
            step.edit(job.file.set_entry(deployment, "Name the step that deploys.", [f"id: {identity}"]))
        step.edit(job.add_steps(job.steps.index(deployment) + 1, text, call), *_run_one_at_a_time(job))
        if deployment.get("env") is not None or deployment.get("with") is not None:
            step.note(f"If only one step of job `{job.name}` gets the kubeconfig, pass it to the new step too.")
    if (limit := job.node.text_at("timeout-minutes")).isdecimal():
        text = "Give the job time for the rollout. If it is canceled, nothing rolls back."
        step.edit(job.file.set_entry(job.node, text, [f"timeout-minutes: {int(limit) + _WATCH_MINUTES}"]))


def _run_one_at_a_time(job: _JobFile) -> Iterator[Edit]:
    """Yield the edits after which a release neither overlaps nor cancels the previous one."""
    text = "Let a release wait for the previous one."
    own = job.node.get("concurrency")
    group = job.node.text_at("concurrency", "group") or job.node.text_at("concurrency")
    if not group or re.search(_PER_RUN, group):  # two releases could have different groups
        release = next((each.name for each in job.job.releases or () if each.name), "helm")
        group = re.sub(r"[^\w.-]+", "-", f"release-{release}-{job.job.environment or 'production'}")
        mapping, key = (own, "group") if own and own.entries else (job.node, "concurrency")
        yield job.file.set_entry(mapping, text, [f"{key}: {flow_style(group)}"], "runs-on")
    for file, caller in [(job.file, job.node), *job.callers]:
        for node in (file.find("/concurrency"), caller.get("concurrency")):
            if node and node.text_at("cancel-in-progress").lower() not in {"", "false"}:
                yield file.set_entry(node, text, ["cancel-in-progress: false"])


def _list_callers(team: Team, file: TextFile, depth: int = 10) -> Iterator[tuple[TextFile, Node]]:
    """Yield the jobs that call a workflow, also through other ones. GitHub allows 10 levels."""
    for other in map(team.read, sorted(file.path.parent.glob("*.y*ml"))) if "workflow_call" in file.text else ():
        for _, node in (pair for root in other.documents for pair in root.pairs("jobs")):
            if depth and node.text_at("uses") == f"./.github/workflows/{file.path.name}":
                yield from ((other, node), *_list_callers(team, other, depth - 1))


def _uses(step: Node, action: str) -> bool:
    return step.text_at("uses").lower().startswith(f"{action}@")


def _call(action: str, condition: str, inputs: dict[str, str]) -> list[str]:
    """Return a step that calls a local action. The values of the inputs are YAML."""
    lines = [f"- uses: ./{action}", *([f"  if: {flow_style(condition)}"] if condition else []), "  with:"]
    return [*lines, *(f"    {key}: {value}" for key, value in inputs.items())]


def _group_by_step(job: _JobFile, images: Sequence[Image]) -> list[list[Image]]:
    """Return the images that share their new steps. A matrix or a called workflow runs one step for several images."""
    groups = group_by(images, lambda it: (it.build.at.line, "" if it.build.matrix or job.callers else it.name))
    return [same for _, same in sorted(groups.items())]


def _allow_signing(job: _JobFile) -> Iterator[Edit]:
    """Yield the edits that let a job request an identity token. A called job gets at most what each caller grants."""
    for file, node in [(job.file, job.node), *job.callers]:
        text, own = "Let the job sign without a key.", node.get("permissions")
        granted = own or file.find("/permissions")
        scopes = {key: value.text for key, value in granted.pairs()} if granted else {}
        inherits = granted is None and file.path.name not in job.job.pipeline and "workflow_call" in file.text
        if inherits or scopes.get("id-token") == "write" or (granted and granted.text == "write-all"):
            continue
        if granted is None or granted.entries is None:
            text += " The job loses each permission that is not listed, so add those that it needs."
            scopes = {"contents": "read", "packages": "write"}
        if own is not None and file.is_block(own):
            yield file.set_entry(own, text, ["id-token: write"])
        else:  # the permissions of a job replace those of its workflow
            line = f"permissions: {flow_style(scopes | {'id-token': 'write'})}"
            yield file.set_entry(node, text, [line], "runs-on" if node is job.node else "uses")


def _needs_tags(team: Team, images: Sequence[Image], uses: Sequence[TagUse]) -> bool:
    """Return whether a deployment may depend on a tag such as `latest` that no edit replaces with the digest."""
    if any(team.written_tags.intersection(f"{image.name}:{tag}" for tag in image.build.tags) for image in images):
        return True
    if own := [each for each in uses if each.image.name in {image.name for image in images}]:
        return any(each.job.pipeline != each.image.job.pipeline for each in own)
    running = [it for image in images for it in image.job.production_images or () if it.name == image.name]
    return not running or any(each.selected_by in {"tag", "unknown"} for each in running)


def _describe_signing(job: _JobFile, image: Image, identity: str) -> Edit:
    """Return the instruction for an image whose steps the starter cannot place."""
    place, build = f"In job `{job.name}`, add these steps after the push:", job.find_step(image.build.at)
    inputs = _list_inputs(image.name, image.short_name, identity, job.temporary_tag)
    if not job.steps:  # the called workflow can build another commit than the new job checks out
        inputs["commit"] = "FILL_IN_COMMIT"
        place = (
            f"After job `{job.name}`, add a job with `id-token: write`, a checkout, a login and these steps. Set `commit` to "
            f"the hash of the commit that the called workflow builds, which is `{_COMMIT}` unless it checks out another ref:"
        )
    lines = _sign_tag(job, SIGNING_ACTION, "", inputs)
    return job.file.describe((build or job.node).line, f"Push it as `{image.name}:{job.temporary_tag}`. {place}", lines)


def _list_inputs(name: str, short_name: str, identity: str, tag: str) -> dict[str, str]:
    digest, tag = f"${{{{ steps.{identity}.outputs.digest }}}}", tag if "${{" in tag else flow_style(tag)
    return {"image": name, "digest": digest, "tag": tag, "artifact": f"digest-{short_name}"}


def _sign_tag(job: _JobFile, action: str, condition: str, inputs: dict[str, str]) -> list[str]:
    """Return the steps that read the digest of the temporary tag, and sign it."""
    values = {"ID": inputs["digest"].split(".")[1], "IMAGE": f"{inputs['image']}:{job.temporary_tag}"}
    text = fill("read-digest.yml", CONDITION=condition and f"  if: {flow_style(condition)}", **values)
    return [*text.splitlines(), *_call(action, condition, inputs)]


def _sign_build(step: Step, job: _JobFile, images: Sequence[Image], identity: str, uses: Sequence[TagUse]) -> str:
    """Add the edits for one step that builds, and return the ID of the step that outputs the digest. `images`: one for
    each run of the step. If the job already calls the action, only other edits can be missing."""
    first, build = images[0].build, job.find_step(images[0].build.at)
    if build is None or not first.tags:
        raise Unsupported(f"The starter cannot edit the step that pushes `{images[0].name}`.")
    if first.other_commit and not first.context and job.temporary_tag == _COMMIT:  # such as a Git address
        raise Unsupported(f"The step builds `{first.other_commit.name}`.", "Pass its commit to the action as `commit`.")
    if any(each.verb == "deploy" and job.find_step(each.at) is build for each in job.job.touches or ()):
        raise Unsupported(f"One step pushes and deploys `{images[0].name}`.", "Split it into two steps.")
    (name, short_name), action = _find_written_name(job, images, build), job.locate_action(step, SIGNING_ACTION, build)
    temporary, inputs = f"{name}:{job.temporary_tag}", build.get("with")
    keeps_tags, done = _needs_tags(job.team, images, uses), job.team.has_starter(images[0])
    if _uses(build, "docker/build-push-action") and inputs is not None:
        pushed = {each.image for each in job.job.builds or () if job.find_step(each.at) is build}
        if len(pushed) > 1 and not first.matrix:  # the step also pushes to a mirror
            keeps_tags, identity = True, f"push-{job.steps.index(build)}-all"
        if not keeps_tags and inputs.text_at("tags").strip() != temporary:
            value = temporary if job.file.is_block(inputs) else flow_style(temporary)
            step.edit(job.file.set_entry(inputs, "Push only a temporary tag.", [f"tags: {value}"]))
            step.note("The action adds one release tag. Other tags, such as `latest`, are no longer pushed.")
            step.edit(*(edit for image in images for edit in _replace_lost_tags(job, image, build, uses)))
        if not build.text_at("id"):
            step.edit(job.file.set_entry(build, "Name the step that pushes.", [f"id: {identity}"], "uses"))
        identity = build.text_at("id") or identity
        values = _list_inputs(name, short_name, identity, _find_release_tag(job, inputs.text_at("tags")))
        # Without a folder as its context, this action builds the commit of the run, whatever the job checks out.
        if job.temporary_tag != _COMMIT and (inputs.text_at("context") or GIT_CONTEXT).startswith(GIT_CONTEXT):
            values["commit"] = _COMMIT
        lines = _call(action, _find_condition(build), values)
    else:
        tags = {re.sub(r"\$\{?GITHUB_SHA\}?|\$\{\{ *github\.sha *\}\}", _COMMIT, tag) for tag in first.tags}
        if job.temporary_tag not in tags or not (keeps_tags or done or len(tags) == 1):
            text = f"Push the image only as `{temporary}`. Set your release tag as `tag` of the new step."
            step.edit(job.file.describe(build.line, f"Also push the image as `{temporary}`." if keeps_tags else text))
        lines = _sign_tag(job, action, build.text_at("if"), _list_inputs(name, short_name, identity, job.temporary_tag))
    text = "Scan, sign and attest the image, and then add its release tag."
    step.edit(None if done else job.add_steps(job.steps.index(build) + 1, text, lines))
    return identity


def _replace_lost_tags(job: _JobFile, image: Image, build: Node, uses: Sequence[TagUse]) -> Iterator[Edit]:
    """Yield an instruction for each other line with a tag such as `latest`. A test would run an earlier image."""
    lost = set(image.build.tags) - {_find_release_tag(job, build.text_at("with", "tags"))}
    first, last, _ = job.file.locate_item(build) or (build.line, build.line, 0)
    for number, line in enumerate(job.file.lines, 1):
        match = re.search(rf"/{re.escape(posixpath.basename(image.name))}:(\w[\w.-]*+)(?!\$)", line)
        if match and match[1] in lost and not first <= number <= last and all(it.at.line != number for it in uses):
            yield job.file.describe(number, f"The tag `{match[1]}` is no longer pushed. Use the digest instead.")


def _find_written_name(job: _JobFile, images: Sequence[Image], build: Node) -> tuple[str, str]:
    """Return the name and the short name of an image that are right in each run of a step. Raises Unsupported."""
    first, matrix = images[0], images[0].build.matrix
    names = {each.rpartition(":")[0] for each in _split_tags(build.text_at("with", "tags"))}
    written = matrix.image if matrix else names.pop() if len(names) == 1 else ""
    is_expression = "${{" in written and re.fullmatch(r"(?:[\w./:-]|\$\{\{ *[\w.-]+ *\}\})+", written, re.ASCII)
    if not matrix and len({each.name for each in images}) == 1:
        return written if is_expression else first.name, first.short_name
    parts = re.split(r"/(?![^{]*})", written)
    if is_expression and len(parts) == first.build.image.count("/") + 1:
        return written, "-".join(parts[-first.depth :])
    reason = f"One step pushes `{first.name}` and other images, and no single expression names them."
    raise Unsupported(reason, "Replace the names in the new steps with your expression.")


def _split_tags(text: str) -> list[str]:
    return [each.strip() for each in re.findall(rf"(?:{_EXPRESSION}|[^,\n])+", text) if each.strip()]


def _find_release_tag(job: _JobFile, tags: str) -> str:
    """Return the tag that the action adds, as it is written. It is the temporary one if the step has no other."""
    for step in job.steps:
        if _uses(step, "docker/metadata-action") and f"steps.{step.text_at('id')}.outputs.tags" in tags:
            return f"${{{{ steps.{step.text_at('id')}.outputs.version }}}}"
    written = (re.fullmatch(rf".+:((?:{_EXPRESSION}|[\w.-])+)", each) for each in _split_tags(tags))
    others = sorted((match[1] for match in written if match and match[1] != "latest"), key=_COMMIT.__eq__)
    return others[0] if others else job.temporary_tag


def _find_condition(build: Node) -> str:
    """Return the condition under which a step of `docker/build-push-action` pushes, "" if it always does."""
    texts = [build.text_at("if"), build.text_at("with", "push") if "${{" in build.text_at("with", "push") else ""]
    parts = [text.strip().removeprefix("${{").removesuffix("}}").strip() for text in texts if text]
    return " && ".join(f"({part})" for part in parts) if len(parts) > 1 else "".join(parts)


def _deploy_digests(team: Team, uses: Sequence[TagUse], step_ids: dict[tuple[str, str], str]) -> Iterator[Edit]:
    """Yield the edits for one job that deploys. `step_ids`: the job and the short name of each image whose steps are
    placed -> the step that outputs its digest."""
    identity, job = uses[0].job_id, _JobFile(team, uses[0].job)
    placed = [each for each in uses if (each.image.job_id, each.image.short_name) in step_ids]
    own = [each for each in placed if each.image.job_id == identity]
    later = [each for each in placed if each.image.job_id in (job.job.after or ())]
    if not job.steps or {each.at for each in uses} - {each.at for each in (*own, *later)}:
        raise Unsupported(f"Job `{job.name}` does not get the digest from an earlier step of its run.")
    if len(job.callers) > 1 or any(team.locate(each.at) != job.file.path for each in uses):
        raise Unsupported(f"Job `{job.name}` deploys with a script, action or workflow that other jobs can also use.")
    yield from use_digests(team, own, lambda name: f"${{{{ steps.{step_ids.get((identity, name))}.outputs.digest }}}}")
    if names := sorted({each.image.short_name for each in later}):
        # If a pattern matches only one artifact, the action creates no folder for it.
        lines = fill("download-digests.yml" if names[1:] else "download-digest.yml", NAMES=",".join(names)).splitlines()
        first = min((job.steps.index(found) for each in later if (found := job.find_step(each.at))), default=0)
        downloads = (each.text_at("with", "name") or each.text_at("with", "pattern") for each in job.steps[:first])
        if lines[2].partition(": ")[2] not in downloads:
            yield job.add_steps(first, "Download the digests.", lines)
        yield from use_digests(team, later, lambda name: f'$(cat "$RUNNER_TEMP/digest-{name}/digest.txt")')

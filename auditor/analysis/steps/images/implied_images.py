"""Find the images of deployments that do not set one with a known option."""

import re
from collections.abc import Collection, Iterable, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.smoke_tests import mark_later_probes
from auditor.analysis.steps.context import Actions, Clues, JobContext, remove_marks
from auditor.analysis.steps.effects.deployments import assigned_images, image_setting
from auditor.analysis.steps.images.digest_access import SCRIPT, may_receive_digest, names_digest, run_has_digest
from auditor.analysis.steps.images.digest_origin import UNNAMED_PUSH
from auditor.analysis.steps.images.images import UNNAMED_IMAGE, record_builds
from auditor.analysis.steps.images.passed_tags import find_option_images, find_passed_tag, list_options
from auditor.analysis.steps.images.tags import list_tag_values
from auditor.analysis.steps.scripts.origins import SOUND
from auditor.analysis.tools.loading import find_action_row, list_words
from auditor.analysis.vocabulary.secrets import is_for_image_registry
from auditor.analysis.vocabulary.stages import DEVELOPMENT_WORDS, names_other_environment
from auditor.model.facts.actions import ImageSetting, Publish, Touch, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.located import Text
from auditor.readers.text.references import split_words

_TAG_INPUT = re.compile(r"(?:docker|container|image|(?:docker|container)image)tag|imageversion")
_IMAGE_INPUT = re.compile(r"(?:app|container|deploy|docker|ecr|new){0,2}image(?:name|path|ref|reference|uri|url)?")
_REPOSITORY_INPUT = re.compile(r"(?:container|docker|ecr|image)repo(?:sitory)?(?:name)?")
_IMAGE_VALUE = re.compile(r"(?<![\w.])[\w.]{0,80}image\.(?:digest|tag)=(?:\$\{\{.{0,200}?\}\}|[^\s,])+")
NAMES_IMAGE_PUSH = re.compile(
    r"(?i)build.*push|(?:build|push|publish).*(?:container|docker|\becr|image)"
    r"|(?:container|docker|\becr|image).*(?:build|push|publish)"
    r"|^(?:docker-?hub|docker|ghcr)\.ya?ml$"
)
_NAMES_BUILD = re.compile(r"(?i)[^/]*/\S*/[^/]*(?:build|package)[^/]*@.*|[^/]*/[^/]*build[^/]*@.*")
"""An action or called workflow whose own name indicates a build."""
_REGISTRY_INPUT = re.compile(r"ecr|passw|push|registry|role|token")
_PUSH_SWITCH = re.compile(r"(?i)(?:publish|push)(?:[-_]?images?(?:_and_stages)?)?")
_BUILD_INPUT = re.compile(r"(?:build|push)(?:[-_]images?)?|create[-_]tag")
_SCANNER_INPUT = re.compile(r"(?:(?:enable|run)[-_])?(?:anchore|grype|scan|snyk|trivy)(?![a-z])")
_OTHER_JOBS = re.compile(r"(?i)\b(?:env|inputs|needs|vars)[.\[]|github\.event\b|outputs|artifact|download|restore")
_GITHUB_CLIENT = re.compile(r"\bgh (?:api|release|secret|variable|workflow) ")
_LITERAL_IMAGE = re.compile(r"[\w.-]+/[\w./-]+:[\w.-]+")
_OWN_MODULE = re.compile(r"""(?:from |require\()["']?\.|require_relative""")
_IMAGE_TOOL = re.compile(r"buildah|docker(?!file|ignore)|nerdctl|podman")
_LOGIN = re.compile(r"""(?:docker|podman)["', \[]{1,6}login\b""")
_PUSH = re.compile(r"""(?<!git)[ "'-]push\b|images?\.push\(""")
_BUILD = re.compile(r"""[ "'-]build\b|images?\.build\(""")
_PARSED = re.compile(r"\.(?:[cm]?[jt]s|py)$")
_SUPPLY_CHAIN = re.compile(r"(?i)attest|cosign|digest|grype|provenance|sbom|snyk|trivy|(?<![a-z])(?:scan|sign(?!al))")
_NO_PUSH = re.compile(r"--(?:build-only|dry-?run|no-push|skip-push)")
_DISABLED_PUSH = re.compile(r"--(?:docker-|image-)?(?:publish|push|upload)=false")
_STATIC_SITE = re.compile(r"(?<![a-z])(?:assets|cdn|docs|frontend|pages|s3|static|storybook|website)(?![a-z])")
_ONLY_PULLS = re.compile(r"(?:cd|echo|set|docker login|(docker(?:[ -]compose(?: -\S+ \S+)*)? pull))(?: |$)")
_STARTING_TOOLS = frozenset({"ansible", "docker", "ecspresso", "nomad", "ssh"})
_TEMPLATE_TOOL = re.compile(r"\b(?:aws|az|azure|cdk|dokku|dotnet|git|pm2|pulumi|sam|serverless|terraform)\b")
"""Tools that can look up a digest or deploy code without an image."""
_APP_RESTART = re.compile(r"az (?:functionapp|webapp) restart")
_REMOVALS = frozenset({"-destroy", "-refresh-only", "delete", "destroy", "import", "refresh", "state"})
_TARGET_INPUT = re.compile(r"(?i)(?:build|docker|dockerfile|image)[-_]?(?:stage|target)")
_TEST_TARGETS = DEVELOPMENT_WORDS | {"ci", "debug", "devcontainer", "e2e", "lint", "test", "tests"}
MAX_INPUT = 8192
_SEPARATOR = re.compile(r"[-_.]")


def find_input_images(command: Command, inputs: Mapping[str, Text], context: JobContext) -> list[ImageSetting]:
    """Return the images in the inputs of an unknown action. It is unknown whether the action uses a digest."""
    names = {name: _SEPARATOR.sub("", name) for name, value in inputs.items() if "://" not in value.text}
    has_image = any(map(_IMAGE_INPUT.fullmatch, names.values()))
    keys = {name: "image" for name, word in names.items() if _IMAGE_INPUT.fullmatch(word)}
    keys |= {name: "tag" for name, word in names.items() if _TAG_INPUT.fullmatch(word) or (has_image and word == "tag")}
    if any(map(_REPOSITORY_INPUT.fullmatch, names.values())) and not any("digest" in name for name in names):
        keys |= {name: "tag" for name in names if name == ("tag" if "tag" in names else "version") and not keys}
    keys |= {
        name: "digest" for name, word in names.items() if word == "imagedigest" or (has_image and word == "digest")
    }
    settings = [
        replace(setting, key=name, at=inputs[name].at)
        for name, key in keys.items()
        if inputs[name].text.strip() and (setting := image_setting(command, "", key, inputs[name].text, context))
    ]
    for name, value in inputs.items():  # values of a chart, such as `image.tag=1.0`
        for setting in assigned_images(command, _IMAGE_VALUE.findall(value.text[:MAX_INPUT]), context):
            settings += [replace(setting, at=value.at)] if name not in keys else []
    digests = [setting for setting in settings if setting.trace.kind in {*SOUND, "artifact"}]
    unknown = [replace(setting, trace=Trace(kind="unknown", text=setting.trace.text)) for setting in digests]
    if not settings and "tag" in inputs and _creates_image_tag(inputs, context):
        trace = Trace(kind="unknown", text=inputs["tag"].text[:300])
        return [ImageSetting(key="tag", form="reference", trace=trace, at=inputs["tag"].at)]
    return unknown or [setting for setting in settings if setting.form == "tag"] or settings


def has_build_inputs(inputs: Mapping[str, Text]) -> bool:
    """Return whether an action receives a Dockerfile."""
    return any("dockerfile" in _SEPARATOR.sub("", name) and value.text for name, value in inputs.items())


def may_push_image(action: str, inputs: Mapping[str, Text], context: JobContext) -> bool:
    """Return whether an unknown action is named after building an image, and can have access to a registry."""
    name = action.partition("/")[2]
    is_build = NAMES_IMAGE_PUSH.search(name) or {"context", "push", "tags"} <= inputs.keys()
    is_build = is_build or ("deploy" in name and _creates_image_tag(inputs, context))
    is_build = is_build or _builds_and_deploys(name, inputs, context)
    if not is_build or disables_push(inputs):
        return False
    has_login = any(login.target == "registry" for login in context.actions.logins)
    return has_login or "push" in name or "publish" in name or any(map(_REGISTRY_INPUT.search, inputs))


def disables_push(inputs: Mapping[str, Text]) -> bool:
    """Return whether an action or called workflow has an input such as `push: false`."""
    values = {value.text.strip().lower() for key, value in inputs.items() if _PUSH_SWITCH.search(key)}
    return values == {"false"} and any(map(_PUSH_SWITCH.fullmatch, inputs))


def _builds_and_deploys(name: str, inputs: Mapping[str, Text], context: JobContext) -> bool:
    """Return whether an action is named after deploying with Docker, and neither an input nor a job provides the image."""
    if "deploy" not in name or "docker" not in name or any("image" in key or "tag" in key for key in inputs):
        return False
    has_registry = any("identity" in key or "registry" in key for key in inputs)
    if "stack" in name or names_other_environment(context.environment) or not has_registry:  # Swarm only pulls
        return False
    return not any(job.publishes or job.pushed_images for job in context.jobs) and context.workspace.has_dockerfile()


def _creates_image_tag(inputs: Mapping[str, Text], context: JobContext) -> bool:
    """Return whether an action is told to create a tag after a registry login, and nothing else pushes."""
    has_tag = any(key == "tag" or _TAG_INPUT.fullmatch(_SEPARATOR.sub("", key)) for key in inputs)
    creates = any(_BUILD_INPUT.fullmatch(key) and value.text.lower() == "true" for key, value in inputs.items())
    if not (has_tag and creates) or any(job.publishes or job.pushed_images for job in context.jobs):
        return False
    return any(login.target == "registry" for login in context.actions.logins)


def builds_for_tests(inputs: Mapping[str, Text]) -> bool:
    """Return whether the inputs of a call select a stage of the Dockerfile for tests or development."""
    return any(_TARGET_INPUT.fullmatch(name) and value.text.lower() in _TEST_TARGETS for name, value in inputs.items())


def note_possible_scan(uses: Text, inputs: Mapping[str, Text], context: JobContext) -> None:
    """Record that an unknown action may scan an image that it builds or receives, if it has an input for a scanner."""
    enabled = (name for name, value in inputs.items() if value.text.strip().lower() not in {"", "false"})
    if not context.actions.scans and any(map(_SCANNER_INPUT.match, enabled)):
        reason = f"`{uses.text[:120]}` may scan the image, and it is unknown whether this can fail the job"
        context.mark_unknown(("scans",), reason, uses.at, "Run the scanner directly in the workflow.")


def note_unread_pushes(actions: Actions, earlier_jobs: Collection[Actions]) -> None:
    """Record the pushes that a deployment implies. An unknown command pushes the local image that it receives. If no job
    pushes the image that a command deploys, an unread build may do so."""
    deployments = [touch for touch in actions.touches if touch.verb == "deploy"]
    jobs = _select_builders([*earlier_jobs, actions]) if deployments else []
    if not deployments or any(job.publishes for job in jobs):
        return
    unread = [touch for touch in deployments if touch.unread and touch.platform != "source"]
    values = {value for touch in unread for value in _list_values(actions.clues.get(touch.at, Clues()))}
    for index, build in enumerate(actions.builds):
        if build.image and not values.isdisjoint([build.image, *(f"{build.image}:{tag}" for tag in build.tags)]):
            actions.builds[index] = replace(build, pushes=True)
    is_explained = any("publishes" in job.unknown_lists for job in jobs)
    is_explained |= actions.possible_release is not None  # `ask_about_images` records one gap for the repository
    if not is_explained and any(image.trace.kind != "unknown" for touch in deployments for image in touch.images):
        for job in jobs:
            job.possible_pushes += [each.at for each in job.unknown_effects if _NAMES_BUILD.fullmatch(each.command)]


def _select_builders(jobs: Collection[Actions]) -> list[Actions]:
    """Return the jobs that push an image or may do so. Most jobs of a long pipeline do not."""
    return [
        job
        for job in jobs
        if job.publishes or job.possible_pushes or job.unknown_effects or "publishes" in job.unknown_lists
    ]


def _list_values(clues: Clues) -> set[str]:
    """Return the arguments of a command, and the values of those in the form `KEY=VALUE`."""
    return {part for word in clues.arguments for part in (word, word.partition("=")[2])}


def add_pushed_images(actions: Actions, earlier_jobs: Collection[Actions]) -> None:
    """Complete the changes that deploy an image of the run: a command that receives its tag, a restart of Pods after the
    push of a mutable tag, and each deployment that its digest cannot reach."""
    if not actions.touches:
        return
    jobs = (*earlier_jobs, actions)
    builders = _select_builders(jobs)
    publishes = [publish for job in builders for publish in job.publishes]
    actions.follows_push = bool(publishes)
    has_digest = not publishes or run_has_digest(actions, earlier_jobs)
    add_passed_tags(actions, publishes, has_digest=has_digest)
    if _has_mutable_tag(publishes) or any(job.possible_pushes for job in builders):
        mark_restarts(actions, [touch for job in jobs for touch in job.touches if touch.verb == "deploy"])
    if _has_mutable_tag(publishes) and not any(touch.verb == "deploy" for job in jobs for touch in job.touches):
        _mark_app_restarts(actions, publishes[-1])
    if publishes:
        add_only_tag(actions, publishes, has_digest=has_digest)
    has_image = any(job.possible_pushes or "publishes" in job.unknown_lists for job in builders)
    add_option_images(actions, has_image=has_image, has_digest=bool(publishes) and has_digest)


def add_output_tags(actions: Actions, context: JobContext, earlier_jobs: Collection[Actions]) -> None:
    """Add the tag to an unread deployment whose only computed value is a tag that an earlier job pushes."""
    if not actions.follows_push or any(touch.images for touch in actions.touches):
        return
    for index, touch in enumerate(actions.touches):
        if touch.builds_image or not (touch.unread and is_opaque(touch)):
            continue
        clues = actions.clues.get(touch.at, Clues())
        words = [*clues.arguments, *clues.assignments]
        computed = {word for word in words if "$" in word and "secrets." not in word}
        if len(computed) != 1 or names_digest(words) or run_has_digest(actions, ()):
            continue
        values = {remove_marks(value) for value in list_tag_values(computed.pop(), context)}
        if pushed := [each for job in earlier_jobs for each in job.publishes if values == {each.tag}]:
            actions.touches[index] = with_tag(touch, pushed[-1])


def select_output_images(actions: Actions, context: JobContext, earlier_jobs: Collection[Actions]) -> None:
    """Replace the implied tag of a deployment by the only pushed reference of this image that it receives in an output."""
    for index, touch in enumerate(actions.touches if actions.follows_push else ()):
        pushed = [each for job in earlier_jobs for each in job.publishes] if touch.images else []
        names = {each.image for each in pushed if with_tag(touch, each) == touch}
        clues = actions.clues.get(touch.at, Clues())
        words = [word.partition("=")[2] or word for word in (*clues.arguments, *clues.assignments)] if names else []
        values = {
            remove_marks(value)
            for identity, job in context.earlier_jobs.items()
            for output, texts in job.tag_values.items()
            if f"${{{{ needs.{identity.rpartition('/')[2]}.outputs.{output} }}}}" in words
            for value in texts
        }
        received = values & {f"{each.image}:{each.tag}" for each in pushed if each.image in names}
        if len(received) == 1:
            trace = Trace(kind="tag", text=received.pop())
            actions.touches[index] = replace(
                touch, images=[replace(touch.images[0], form="reference", key="image", trace=trace)]
            )


def add_option_images(actions: Actions, *, has_image: bool, has_digest: bool = False) -> None:
    """Add the images that unknown deployment commands receive as options."""
    for index, touch in enumerate(actions.touches):
        if touch.verb == "deploy" and touch.unread and not (touch.images or touch.platform or touch.builds_image):
            arguments = actions.clues.get(touch.at, Clues()).arguments
            images = find_option_images(arguments, touch.at, has_image=has_image, has_digest=has_digest)
            actions.touches[index] = replace(touch, images=images)


def _has_mutable_tag(publishes: list[Publish]) -> bool:
    return any(publish.tag_kind in {"moving", "other"} for publish in publishes)


def add_only_tag(actions: Actions, publishes: list[Publish], *, has_digest: bool) -> None:
    """Add the pushed tag to the deployments that are likely to run the image, but cannot receive its digest. A server
    script that only pulls images deploys nothing."""
    deployments = [(index, touch) for index, touch in enumerate(actions.touches) if touch.verb == "deploy"]
    is_deployed = any(_shows_image(touch) for _, touch in deployments)
    pushed_sites, is_mutable = _find_site_words(each.image for each in publishes), _has_mutable_tag(publishes)
    is_moving = all(publish.tag_kind == "moving" for publish in publishes)
    for index, touch in deployments:
        clues = actions.clues.get(touch.at, Clues())
        if _shows_image(touch) or may_receive_digest(touch, actions, has_digest=has_digest, has_mutable_tag=is_mutable):
            continue
        is_other_site = not _find_site_words([*clues.arguments[:4], *clues.titles]) <= pushed_sites
        if touch.images:  # further files of a cluster often contain only configuration
            is_other = is_deployed and touch.tool == "kubectl" and all("." in each.trace.text for each in touch.images)
        else:
            is_other = (is_deployed or is_other_site) and touch.tool != "curl"
        if not is_deployed and _only_pulls(clues.server_commands):
            actions.touches[index] = replace(touch, verb="change", platform=UNSET)
        elif _may_start_image(touch, clues, has_only_mutable_tags=is_moving) and not is_other:
            actions.touches[index] = with_tag(touch, _select_received(publishes, clues))


def _select_received(publishes: list[Publish], clues: Clues) -> Publish:
    """Return the pushed image whose tag, and then whose name, a command receives. Otherwise, return the last one."""
    values = {word.partition("=")[2] or word for word in (*clues.arguments, *clues.assignments)} - {""}
    values |= {split(word)[1] for value in values for word in split_words(value[:MAX_INPUT])} - {""}
    values |= {value.replace("{{ jobs.", "{{ needs.") for value in values}  # both refer to the output of a job
    return max(reversed(publishes), key=lambda each: (each.tag in values, each.image in values))


def _shows_image(touch: Touch) -> bool:
    """Return whether the image of a deployment is known. Fixed tags beside an unknown image belong to sidecars."""
    known = [image.trace for image in touch.images if image.trace.kind != "unknown"]
    return len(known) == len(touch.images) > 0 or any(trace.kind != "tag" or "$" in trace.text for trace in known)


def _find_site_words(texts: Iterable[str]) -> set[str]:
    return set(_STATIC_SITE.findall(" ".join(texts).lower()))


def with_tag(touch: Touch, publish: Publish) -> Touch:
    """Return a deployment that uses the tag of a pushed image."""
    trace = Trace(kind="tag", text=publish.tag)
    return replace(touch, images=[ImageSetting(key=publish.image or "image", form="tag", trace=trace, at=touch.at)])


def _only_pulls(commands: list[Command]) -> bool:
    matches = [_ONLY_PULLS.match(" ".join(command.words)) for command in commands]
    return all(matches) and any(match and match[1] for match in matches)


def _may_start_image(touch: Touch, clues: Clues, *, has_only_mutable_tags: bool) -> bool:
    """Return whether a deployment is likely to run the image of its run. Templates and manifests often have none."""
    if touch.images and all(_LITERAL_IMAGE.fullmatch(image.trace.text) for image in touch.images):
        return False
    if touch.images:
        return all(image.form == "reference" for image in touch.images)
    if touch.tool in {"curl", "eb"} or "redeploy" in clues.arguments[:3]:
        return True
    is_script = bool(touch.unread and not touch.platform) or touch.tool in _STARTING_TOOLS
    is_service = "beanstalk" in touch.tool or "docker-stack" in touch.tool
    is_service |= any(word in clues.arguments for word in list_words("aws", "pulling"))
    is_service |= has_only_mutable_tags and touch.platform == "other" and not _TEMPLATE_TOOL.search(touch.tool)
    return (is_script or is_service) and touch.platform != "source" and not touch.builds_image


def note_digests(actions: Actions, outputs: Collection[Trace], texts: Iterable[str]) -> None:
    """Note whether a job refers to a digest, or can export one from an unread program. `texts`: its definition."""
    texts = list(texts)
    actions.may_read_values = names_digest(texts) or any(map(_OTHER_JOBS.search, texts))
    if actions.may_have_digest:
        return
    written = filter(None, (*actions.files.values(), *actions.edited_texts.values()))
    has_output = any(origin.kind in {*SOUND, "unknown"} for origin in outputs)
    has_files = bool(actions.unknown_effects) and not all(each.precedes_pushes for each in actions.storage.artifacts)
    may_export = bool(actions.publishes or actions.possible_pushes) and (has_output or has_files)
    texts = [*texts, *written]
    can_send = bool(outputs) or _can_send_values(actions) or any(map(_GITHUB_CLIENT.search, texts))
    actions.may_have_digest |= may_export or (can_send and names_digest(texts))


def _can_send_values(actions: Actions) -> bool:
    """Return whether a job writes files or changes another system, so that a value can leave it."""
    changes = (actions.touches, actions.unknown_effects, actions.dispatches, actions.tag_creations, actions.uploads)
    return any((*changes, actions.storage.artifacts, actions.edits, actions.files))


def note_script_images(command: Command, context: JobContext) -> None:
    """Note whether a script in another language may push an image after a registry login, also its own, and whether it
    refers to a digest after the run has pushed one."""
    actions, name = context.actions, next(filter(SCRIPT.fullmatch, command.words[:4]), "")
    if not name:
        return
    has_login = any(login.target == "registry" for login in actions.logins) or any(
        map(is_for_image_registry, context.secrets)
    )
    has_pushed = any(job.publishes or job.possible_pushes for job in context.jobs)
    may_log_in = has_login or bool(context.secrets - {"GITHUB_TOKEN"}) or bool(context.identity_tokens)
    try:
        text = (context.read_text(name, command.files) or "") if may_log_in or has_pushed else ""
    except Unreadable:
        actions.may_have_digest |= has_login or has_pushed
        actions.possible_pushes += [command.at] if has_login else []
        return
    has_login = has_login or (may_log_in and _LOGIN.search(text) is not None)
    program = None
    if has_login and _PARSED.search(name):
        from auditor.analysis.steps.commands.script_summaries import read_program

        program = read_program(name, command, context)
    whole = "\n".join(program or [text])
    is_disabled = any(map(_DISABLED_PUSH.fullmatch, command.words))
    if has_login and not is_disabled and _IMAGE_TOOL.search(whole) and _PUSH.search(whole):
        actions.possible_pushes.append(command.at)
        if not _SUPPLY_CHAIN.search(whole) and not any(map(_NO_PUSH.match, command.words)):
            _record_script_push(command, context, builds=program is not None and _BUILD.search(whole) is not None)
    actions.may_have_digest |= bool((has_pushed or actions.possible_pushes) and names_digest([text]))
    actions.may_have_digest |= bool(actions.publishes and (not text or _OWN_MODULE.search(text)))


def _record_script_push(command: Command, context: JobContext, *, builds: bool) -> None:
    """Record the push of a script that cannot scan, sign or attest, if it receives a tag and a destination. Otherwise, note
    that it builds an image, in case it turns out to deploy."""
    options = {key: value for key, value in list_options(command.words) if not value.startswith("-")}
    has_target = "--push" in command.words or any(map(options.get, ("--registry", "--repo", "--repository")))
    tag = options.get("--tag")
    if tag and has_target:
        record_builds(command, [tag if split(tag)[1] else f"{UNNAMED_IMAGE}:{tag}"], context, pushes=True)
        context.actions.current[UNNAMED_PUSH] = command.name
    elif builds:
        context.actions.building_scripts.add(command.at)


def mark_restarts(actions: Actions, deployments: Collection[Touch]) -> None:
    """Record each restart of Pods as a deployment, unless one of `deployments` has its target."""
    for index, touch in enumerate(actions.touches):
        is_restart = touch.verb == "change" and touch.tool == "kubectl" and touch.at in actions.fetched.restarts
        if is_restart and not any(_has_same_target(touch, other) for other in deployments):
            actions.touches[index] = replace(touch, verb="deploy", command="restart")
            mark_later_probes(touch.at, actions)


def _mark_app_restarts(actions: Actions, publish: Publish) -> None:
    """Record each restart at Azure as a deployment, because the service pulls its tag again."""
    for index, touch in enumerate(actions.touches):
        if touch.verb == "change" and _APP_RESTART.match(" ".join(actions.clues.get(touch.at, Clues()).arguments[:3])):
            actions.touches[index] = with_tag(replace(touch, verb="deploy", platform="containers"), publish)
            mark_later_probes(touch.at, actions)


def add_passed_tags(actions: Actions, publishes: list[Publish], *, has_digest: bool) -> None:
    """Add the tag that a template or an unknown tool receives."""
    if not actions.touches:
        return
    references = {f"{publish.image}:{publish.tag}" if publish.tag else publish.image for publish in publishes} - {""}
    for index, touch in enumerate(actions.touches):
        clues = actions.clues.get(touch.at)
        if clues is None or touch.images:
            continue
        passed = find_passed_tag(clues.arguments, publishes, needs_proof=has_digest) if is_opaque(touch) else None
        if passed is None and applies_template(touch, clues):
            assignments = clues.assignments if touch.tool != "terraform" else []  # it reads only `TF_VAR_NAME`
            passed = find_passed_tag([*clues.arguments, *assignments], publishes, needs_proof=True)
        if passed is not None:
            trace = Trace(kind="tag", text=passed[1])
            set_received_images(actions, index, [ImageSetting(key=passed[0], form="tag", trace=trace, at=touch.at)])
        elif touch.verb == "deploy" and touch.unread:
            traces = [Trace(kind="tag", text=text[:300]) for text in sorted(references & _list_values(clues))]
            images = [ImageSetting(key="image", form="reference", trace=trace, at=touch.at) for trace in traces]
            set_received_images(actions, index, images)


def set_received_images(actions: Actions, index: int, images: list[ImageSetting]) -> None:
    """Set the images that a command receives. With them, a change of infrastructure is a deployment."""
    touch = actions.touches[index] = replace(actions.touches[index], images=images)
    if touch.verb == "change":
        waits = "deployment" if touch.tool == "az" else "unknown"
        actions.touches[index] = replace(touch, verb="deploy", platform="other", waits=waits)
        mark_later_probes(touch.at, actions)


def is_opaque(touch: Touch) -> bool:
    """Return whether a deployment can run an image without an option for it."""
    return touch.verb == "deploy" and (touch.platform == "other" or bool(touch.unread and not touch.platform))


def applies_template(touch: Touch, clues: Clues) -> bool:
    """Return whether a tool for infrastructure creates or updates resources."""
    if touch.verb == "deploy":
        return touch.platform == "other" and touch.tool in {"aws", "az", "cdk", "sam"}
    is_tool = touch.tool in {"pulumi", "terraform"} or "applies_template" in find_action_row(touch.program or "").traits
    is_removal = _REMOVALS.intersection(clues.arguments) or str(touch.program).endswith("destroy")
    return touch.verb == "change" and is_tool and not is_removal


def _has_same_target(touch: Touch, other: Touch) -> bool:
    """Return whether no name shows that two changes have different targets."""
    names = ((touch.namespace, other.namespace), (touch.environment, other.environment), (touch.cluster, other.cluster))
    return touch.production == other.production and all(one == two or not (one and two) for one, two in names)

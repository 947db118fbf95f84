"""Record commands that build, push and copy images."""

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.uploading import record_cache_export
from auditor.analysis.steps.images.images import (
    PULLED,
    TAG_SOURCE,
    UNNAMED_BUILD,
    UNNAMED_IMAGE,
    note_exported_archive,
    record_builds,
    record_copy,
    record_possible_push,
    record_push,
    record_unnamed_push,
)
from auditor.analysis.steps.inputs.sources import list_layer_caches
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.hooks.docker.build_inputs import record_build_inputs
from auditor.analysis.tools.hooks.docker.containers import RunTool, parse_start, record_container, record_service
from auditor.analysis.tools.loading import find_options, require_program
from auditor.model.facts.actions import Check, SignatureFormat
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split

_BUILD = require_program("docker").options
_COPY = require_program("crane").options
_STARTS = frozenset({"create", "deploy", "scale", "up", "update"})
_BUILDERS = frozenset({"chartpress", "devcontainer", "earthly", "jupyter-repo2docker", "repo2docker"})


def docker(command: Command, context: JobContext, run_tool: RunTool | None = None, *, folder: str = "") -> None:
    """Record the effects of docker, podman, nerdctl and buildah. Without `run_tool`, the effect of `run` is unknown.
    `folder`: the build context, if an action selects it."""
    words = options.skip([word for word in command.words[1:] if word], find_options("docker"))
    verb, operands = (words[0], words[1:]) if words else ("", [])
    operands = skip_options(operands) if verb == "compose" else operands
    if verb in {"container", "image", "builder", "manifest"} and operands:
        verb, operands = ("manifest " + operands[0] if verb == "manifest" else operands[0]), operands[1:]
    if verb == "compose" and compose.record_images(command, context):
        return
    if verb == "run" and record_service(command, operands, context):
        return
    if verb == "buildx" and operands:
        verb, operands = "build" if operands[0] in {"build", "b"} else "buildx " + operands[0], operands[1:]
    if verb == "buildx bake" and "--print" not in operands:
        context.actions.fetched.unlocated_builds.append(command.at)
    if verb in {"build", "bud", "build-using-dockerfile"}:
        _build(command, operands, context, folder)
    elif verb == "pull":
        context.actions.current[PULLED] = verb
    elif verb == "push":
        _push(command, operands, context)
    elif verb == "tag" and len(operands) > 1:
        context.actions.local_images[operands[1]] = context.actions.local_images.get(operands[0], operands[0])
        context.actions.current[TAG_SOURCE + operands[1]] = operands[0]
    elif verb == "buildx imagetools" and operands[:1] == ["create"]:
        _create_image(command, operands[1:], context)
    elif verb == "buildx bake" and "--push" in operands and "--print" not in operands:
        _bake(command, operands, context)
    elif verb in {"manifest create", "manifest add", "manifest push"}:
        _manifest(command, verb, operands, context)
    elif verb in {"exec", "run"}:
        _run_container(command, verb, operands, context, run_tool)
    elif verb == "compose" and operands[:1] in (["exec"], ["run"]):
        run_service(command, operands, context, run_tool)
    elif verb == "compose" and "build" in operands and {"run", "exec", "push", "--push"}.isdisjoint(operands):
        context.actions.checks.append(Check(of="build", blocks=command.fails, why=command.why, at=command.at))
        context.actions.current[UNNAMED_BUILD] = verb
    elif verb == "compose" and (operands[:1] == ["push"] or "--push" in operands):
        if "--dry-run" not in command.words:
            record_unnamed_push(command, context)
    elif verb in {"compose", "stack", "service", "swarm"} and not _STARTS.isdisjoint(operands[:3]):
        text = f"{command.name} {verb} {' '.join(operands[:2])}"
        message = f"the target of `{text}` is not specified in the pipeline"
        context.add_unknown_effect(message, command.at, text, "containers")


def _create_image(command: Command, words: list[str], context: JobContext) -> None:
    """Record `buildx imagetools create`, which copies an image or joins several."""
    arguments = options.parse(words, find_options("docker", "imagetools"))
    arguments.drop_unknown_values(verbs=0, operands=1)
    context.actions.digest_files |= dict.fromkeys(arguments.all("--metadata-file"), "promotion")
    sources, tags = arguments.positional, arguments.all("-t", "--tag")
    if not tags and len(sources) > 1 and "$" in sources[0]:  # it requires a tag, so the first word contains options
        tags, sources = [f"{UNNAMED_IMAGE}:${{options}}"], sources[1:]
    # The documentation of Docker inserts the digests with `$(printf 'NAME@sha256:%s ' *)`.
    joined = len(sources) > 1 or any("@sha256:*" in source or "%s" in source for source in sources)
    is_changed = arguments.has("--annotation", "--append", "--platform") and not joined  # each makes a new index
    rewriter = "docker buildx imagetools create" if is_changed else ""
    wraps = not (joined or arguments.is_off("--prefer-index"))
    for tag in tags if not arguments.is_on("--dry-run") else []:
        source = sources[0] if sources else ""
        record_copy(command, source, tag, context, joined=joined, proofs=[], rewritten_by=rewriter, prefers_index=wraps)


def _manifest(command: Command, verb: str, words: list[str], context: JobContext) -> None:
    """Record a command that assembles or pushes an index. An index of local images is the result of their build."""
    arguments = options.parse(words, _COPY | {"--annotation", "--arch", "--os", "--variant", "-f"})
    arguments.drop_unknown_values(verbs=0, operands=1)
    actions = context.actions
    names = [name.removeprefix("docker://") for name in arguments.positional] or [""]
    key = f"member of {names[0]}"
    if verb != "manifest push":
        actions.current[key] = "".join(names[1:2])
        return
    source = actions.current.get(key, "")
    is_local = source in actions.local_images and source not in actions.pushed_references
    is_joined = bool(source) and not is_local
    actions.digest_files |= dict.fromkeys(arguments.all("--digestfile"), "promotion" if is_joined else "build")
    if is_joined:
        record_copy(command, source, names[-1], context, joined=True)
    else:
        record_push(command, names[-1], context)


def manifest_tool(command: Command, context: JobContext) -> None:
    """Record the index that `manifest-tool push` assembles."""
    arguments = options.parse(command.words[1:], require_program("manifest-tool").options)
    if target := arguments.last("--target"):
        others = [f"{split(target)[0]}:{tag}" for value in arguments.all("--tags") for tag in value.split(",")]
        for reference in (target, *others):
            record_copy(command, arguments.last("--template"), reference, context, joined=True)
    elif "push" in arguments.positional:
        context.add_unknown_call(command)


def _record_index(command: Command, context: JobContext) -> None:
    """Record `crane index`, `regctl index` and `oras manifest index`."""
    arguments = options.parse(command.words[command.words.index("index") + 1 :], find_options("crane", "index"))
    operands = arguments.positional[1:]
    target = arguments.last("-t", "--tag") or "".join(operands[:1])
    if not target or arguments.verb not in {"add", "append", "create", "filter", "update"} or arguments.has("--output"):
        return
    name = split(target.partition(",")[0])[0]

    def complete(text: str) -> str:
        is_whole = "/" in text or text.startswith(name)
        return text if is_whole else f"{name}{'@' if text.startswith('sha256:') else ':'}{text}"

    sources = arguments.all("-m", "--manifest", "--ref", "--add") or operands[1:] or operands or [target]
    for reference in target.split(","):
        record_copy(command, complete(sources[0]), complete(reference), context, joined=True)


def _bake(command: Command, words: list[str], context: JobContext) -> None:
    from auditor.analysis.tools.hooks.docker import bake

    arguments = options.parse(words, _BUILD | {"--set"})
    context.actions.digest_files |= dict.fromkeys(arguments.all("--metadata-file"), "build")
    images = bake.list_images(arguments.all("-f", "--file"), arguments.positional, command, context)
    keys = [value.partition("=")[0] for value in arguments.all("--set")]
    if images and not any(".tags" in key or ".output" in key or key[:1] == "$" for key in keys):
        record_builds(command, images, context, pushes=True)
    else:
        record_unnamed_push(command, context)


def _find_folder(command: Command, arguments: options.Options) -> str:
    """Return the operand with the build context, "" if it is unclear. Other operands can be values of unknown options."""
    operands = arguments.positional
    if not operands:  # with a file, its folder can be the context
        return "." if command.name in {"buildah", "podman"} and not arguments.has("-f", "--file") else ""
    last = operands[-1]
    is_value = command.words[-1] != last or (command.words[-2].startswith("-") and not last.startswith("."))
    return "" if "=" in last or (len(operands) > 1 and is_value) else last


def _has_attestations(command: Command, arguments: options.Options) -> bool:
    """Return whether a build is known to attach attestations, for which Buildx pushes an index."""
    chosen = arguments.all("--attest", "--provenance", "--sbom")
    if any(value == "true" or value.startswith(("mode=", "type=")) for value in chosen if "disabled" not in value):
        return True
    is_changed = arguments.has("--attest", "--provenance") or command.variable("BUILDX_NO_DEFAULT_ATTESTATIONS")
    return "buildx" in command.words and not is_changed


def _build(command: Command, words: list[str], context: JobContext, folder: str) -> None:
    arguments = options.parse(words, _BUILD)
    arguments.drop_unknown_values(verbs=0, operands=1)
    output = ",".join(arguments.all("-o", "--output")).replace('"', "")
    push = arguments.is_on("--push") or any(part in output for part in ("push=true", "push=$", "type=registry"))
    names = arguments.all("-t", "--tag") or [
        part.partition("=")[2] for part in output.split(",") if part.startswith("name=")
    ]
    files = arguments.all("--metadata-file", "--iidfile", "--digestfile")
    context.actions.digest_files |= dict.fromkeys(files, "build")
    note_exported_archive(output, names, context)
    context.actions.inputs += list_layer_caches(arguments.all("--cache-from"), command.at)
    record_build_inputs(
        "".join(arguments.positional[-1:]) or ".",
        arguments.last("-f", "--file"),
        arguments.all("--build-arg"),
        arguments.all("--build-context"),
        command.at,
        context,
        arguments.last("--target"),
    )
    for target in arguments.all("--cache-to"):
        record_cache_export(context, target, command.name, command.at)
    record_builds(
        command,
        names,
        context,
        pushes=push,
        platforms=",".join(arguments.all("--platform")),
        by_digest="push-by-digest=true" in output,
        is_index=push and _has_attestations(command, arguments),
        folder=folder or _find_folder(command, arguments),
        sources=[*arguments.positional[-1:], *(each.partition("=")[2] for each in arguments.all("--build-context"))],
    )
    if len(arguments.positional) == 1 and not arguments.has("--build-context", "--call", "--check"):
        from auditor.analysis.tools.hooks.docker.dockerfiles import record_checks

        file, target = arguments.last("-f", "--file"), arguments.last("--target")
        record_checks(command, context, arguments.positional[0], file, target)


def _push(command: Command, words: list[str], context: JobContext) -> None:
    arguments = options.parse(words, _COPY)
    arguments.drop_unknown_values(verbs=0, operands=1)
    context.actions.digest_files |= dict.fromkeys(arguments.all("--digestfile"), "build")
    image = arguments.positional[-1] if arguments.positional else ""
    local_names = [local for local in context.actions.local_images if split(local)[0] == split(image)[0]]
    loaded = [name for name in context.actions.storage.loaded_builds if split(name)[0] == split(image)[0]]
    local_names = list(dict.fromkeys([*loaded, *local_names]))
    all_tags = arguments.is_on("--all-tags", "-a")
    if all_tags and not local_names:
        record_unnamed_push(command, context)
        return
    for name in local_names if all_tags else [image]:
        if name:
            record_push(command, name, context)


def _run_container(
    command: Command, verb: str, words: list[str], context: JobContext, run_tool: RunTool | None
) -> None:
    """Record `run` or `exec`, and the image that the command pulls."""
    if (start := parse_start(verb, words)) is None:
        return
    if verb == "run" and context.actions.local_images.keys().isdisjoint({start.target, f"{start.target}:latest"}):
        context.actions.fetched.containers.append((start.target, command.at))
    record_container(command, start, context, run_tool)


def run_service(command: Command, words: list[str], context: JobContext, run_tool: RunTool | None) -> bool:
    """Record `run` or `exec` of Compose. `words` start with the subcommand. Return whether it is one of these."""
    start = parse_start(words[0], words[1:]) if words[:1] in (["exec"], ["run"]) else None
    if start is not None:
        context.actions.current[PULLED] = words[0]
        record_container(command, start, context, run_tool)
    return start is not None


def kaniko(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], require_program("kaniko").options)
    files = arguments.all("--digest-file", "--image-name-with-digest-file", "--image-name-tag-with-digest-file")
    context.actions.digest_files |= dict.fromkeys(files, "build")
    destinations = arguments.all("-d", "--destination")
    if arguments.is_on("--cache") and not arguments.is_on("--no-push-cache"):  # `--no-push` does not apply to the cache
        default = f"{split(destinations[0])[0]}/cache" if destinations else ""
        record_cache_export(context, arguments.last("--cache-repo") or default, "kaniko", command.at)
    folder, file = arguments.last("-c", "--context").removeprefix("dir://") or ".", arguments.last("-f", "--dockerfile")
    record_build_inputs(folder, file, arguments.all("--build-arg"), (), command.at, context)
    if not arguments.has("-c", "--context"):  # the default is a folder of its container
        folder = ""
    elif part := arguments.last("--context-sub-path"):
        folder = f"{folder}/{part}"
    record_builds(command, destinations, context, pushes=not arguments.is_on("--no-push"), folder=folder)


def crane(command: Command, context: JobContext) -> None:
    """Record copies and new tags in registries, with crane, gcrane, regctl, oras or skopeo."""
    words = [word for word in command.words[1:] if not (command.name == "regctl" and word == "image")]
    arguments = options.parse(words, _COPY | {"-t", "--tag", "-f", "--new_layer", "--base"})
    arguments.drop_unknown_values(verbs=1, operands=2 if arguments.verb in {"copy", "cp", "sync", "tag"} else 1)
    verb, operands = arguments.verb, arguments.positional[1:]
    if "index" in arguments.positional[:2] and verb in {"index", "manifest"}:
        _record_index(command, context)
    elif verb in {"copy", "cp", "sync"} and len(operands) > 1:
        proofs = list_copied_formats(command.name, arguments)
        rewriter = "" if _copies_all_platforms(command.name, arguments) else f"{command.name} {verb}"
        for target in operands[1:]:
            record_copy(command, operands[0], target, context, proofs=proofs, rewritten_by=rewriter)
        context.actions.digest_files |= dict.fromkeys(arguments.all("--digestfile"), "promotion")
    elif verb == "tag" and len(operands) > 1:
        name, _, _ = split(operands[0])
        for target in operands[1:]:
            record_copy(command, operands[0], f"{name}:{target}" if "/" not in target else target, context)
    elif verb in {"flatten", "mod", "mutate", "rebase"} and operands:
        target = arguments.last("-t", "--tag", "--create") or operands[0]
        record_copy(command, operands[0], target, context, rewritten_by=f"{command.name} {verb}")
    elif verb in {"push", "append"}:
        target = (arguments.last("-t", "--tag") or operands[-1]) if operands or arguments.has("-t", "--tag") else ""
        if target and command.name in {"crane", "gcrane"}:
            record_builds(command, [target], context, pushes=True)


def _copies_all_platforms(program: str, arguments: options.Options) -> bool:
    """Return whether a copy keeps an index. The image of a single platform has another digest."""
    if program == "skopeo":
        return arguments.is_on("--all", "-a") or arguments.last("--multi-arch") in {"all", "index-only"}
    return arguments.last("--platform") in {"", "all"}


def ko(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], find_options("ko"))
    if arguments.verb in {"build", "publish", "apply", "resolve"}:
        context.actions.may_have_digest = True  # it prints references with digests
        name = command.variable("KO_DOCKER_REPO") or UNNAMED_IMAGE
        tags = [tag for value in arguments.all("-t", "--tags") for tag in value.split(",")] or ["latest"]
        context.actions.digest_files |= dict.fromkeys(arguments.all("--image-refs"), "build")
        is_local = arguments.is_on("--local", "-L") or arguments.is_off("--push")
        record_builds(command, [f"{name}:{tag}" for tag in tags], context, pushes=not is_local)
    if arguments.verb == "apply":
        context.add_unknown_command("ko apply", command.at)


def build_like_docker(command: Command, context: JobContext) -> None:
    """Record `depot build` and `buildctl build`, which name and push images with the options of `docker buildx`."""
    verb = next((word for word in command.words[1:] if word in {"bake", "build"}), "")
    if verb:
        words = ["docker", "buildx", *command.words[command.words.index(verb) :]]
        docker(replace(command, words=words), context)
    else:
        context.add_unknown_call(command)


def record_unknown_push(command: Command, context: JobContext) -> None:
    """Record the image of a builder with `--push` after a login at a registry. Other programs may push to Git instead."""
    if command.name == "docker-compose" and not {"push", "--push"}.isdisjoint(command.words):
        docker(replace(command, words=["docker", "compose", *command.words[1:]]), context)
        return
    has_login = any(login.target == "registry" for login in context.actions.logins)
    if has_login and "--push" in command.words and "--dry-run" not in command.words and not context.actions.builds:
        if command.name not in _BUILDERS:
            context.actions.possible_pushes.append(command.at)
            return
        has_commit = command.name == "chartpress" and not any(word.startswith("--tag") for word in command.words)
        record_builds(command, [UNNAMED_IMAGE + ":{{sha}}"] if has_commit else [], context, pushes=True)


def skaffold(command: Command, context: JobContext) -> bool:
    """Record `skaffold build`. Without `--push`, its configuration and the current cluster decide whether it pushes."""
    arguments = options.parse(command.words[1:], frozenset())
    if arguments.is_on("--dry-run") or "--push=false" in command.words:
        return True
    context.actions.may_have_digest |= arguments.has("--file-output", "--quiet", "-q")
    if arguments.is_on("--push"):
        record_unnamed_push(command, context)
    elif not context.actions.has_own_cluster:
        record_possible_push(command, context)
    return True


def list_copied_formats(program: str, arguments: Options) -> list[SignatureFormat] | UnsetType:
    """Return the formats that crane, gcrane, regctl, oras or skopeo copies. Bundles are referrers, and legacy proofs
    are tags."""
    if any(word.startswith("$") and "/" not in word for word in arguments.positional[1:-2]):
        return UNSET  # a variable can contain options
    is_recursive = arguments.is_on("-r", "--recursive")
    formats: list[SignatureFormat] = []
    if (program == "oras" and is_recursive) or arguments.is_on("--referrers"):
        formats += ["bundle", "notation"]
    has_all_tags = arguments.verb == "sync" or arguments.is_on("--digest-tags", "--all-tags")
    has_all_tags |= (program == "gcrane" and is_recursive) or (program == "crane" and arguments.is_on("-a"))
    if has_all_tags or any(word.endswith((".sig", ".att")) or "triangulate" in word for word in arguments.positional):
        formats.append("legacy")
    return formats

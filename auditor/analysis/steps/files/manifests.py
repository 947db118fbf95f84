"""Return the images that a deployment runs according to its manifests, values files and kustomizations."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import image_setting, reference_setting
from auditor.analysis.steps.files import file_text
from auditor.analysis.steps.files.committed_digests import find_pinned_values, mark_committed
from auditor.analysis.steps.files.path_patterns import matches, matches_path
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.images.digest_origin import image_origin, locate_file
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.loading import load_hook
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.kustomization_keys import parse_kustomization_file
from auditor.readers.text.references import split_words
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse

_LISTS = WordLists(__file__, "manifests.yaml")

MAX_FILES = 40
_UNSUPPORTED_FEATURES = _LISTS.words("unsupported_features")
_KUSTOMIZATIONS = ("kustomization.yaml", "kustomization.yml", "Kustomization")
_PATCH_LISTS = ("patches", "patchesJson6902", "patchesStrategicMerge")
_SUFFIXES = (".json", ".yaml", ".yml")
_KUSTOMIZE_OPTIONS = frozenset({"-o", "--output", "--load-restrictor", "--helm-command", "--reorder"})
_REFERENCE = re.compile(r"\$\{\{[^{}\n]{0,500}\}\}|\$\{[^{}\n]{0,500}\}|\$\([^()\n]{0,500}\)")
_HIDDEN = re.compile("\ue004([0-9]{1,9})\ue004")
_PLACEHOLDER = re.compile(r"[<_%{#A-Z][^$:/]*")
_KIND = re.compile(r"""(?m)^kind:[ \t]*["']?([^\s"']*)""")
_KINDS_WITHOUT_PODS = _LISTS.words("kinds_without_pods")
_TEMPLATE_IMAGES = "helm.helm_images.template_images"


class AppliedManifests(Struct):
    """The content of manifests that a command applies."""

    images: list[str] = []
    """The image references as they are written."""
    has_no_pods: bool = True
    """Whether none of the objects runs Pods."""
    built_images: list[str] = []
    """For a kustomization: each of `images` after the changes of the kustomizations."""
    paths: list[str] = []
    """For a kustomization: the files that were read."""


def applied_images(arguments: Options, command: Command, context: JobContext) -> tuple[str, list[ImageSetting]] | None:
    """Return the effect and the images of `kubectl apply`, None if its manifests are unknown.  Raises Unreadable."""
    applied = AppliedManifests()
    if folders := _list_built_folders(arguments, command):
        return _images_from_kustomization(folders, command, context)
    if command.stdin.startswith("$(helm template ") and " | " not in command.stdin:
        return "deploy", load_hook(_TEMPLATE_IMAGES)(split_words(command.stdin[2:-1]), command, context)
    files = context.actions.storage
    paths = [locate_file(name, context) for name in arguments.all("-f", "--filename")]
    rendered = [
        file.images
        for path, file in files.by_path.items()
        if file.images is not None and any(matches_path(pattern, path, below=True) for pattern in paths)
    ]
    if rendered:
        return "deploy", [image for images in rendered for image in images]
    if any(setting.at not in files.edited_kustomizations for setting in context.actions.image_settings):
        return None
    for name in arguments.all("-f", "--filename"):
        text = _manifest_text(name, command, context, is_recursive=_is_recursive(arguments))
        if text is None and _names_kind_without_pods(name):
            continue
        if text is None and name != "-" and files.may_be_downloaded(locate_file(name, context)):
            return "deploy", [unknown_setting(name, command)]
        if text is None or not _read_images(text, applied):
            return None
    if not arguments.has("-f", "--filename"):
        return None
    if applied.has_no_pods and not applied.images:
        return "change", []
    images = [_create_setting(image, "image", command, context) for image in applied.images]
    return "deploy", mark_committed(images, _list_paths(arguments, command, context), context)


def _list_built_folders(arguments: Options, command: Command) -> list[str]:
    """Return the folders whose kustomizations `kubectl` applies."""
    is_piped = command.stdin.startswith(("$(kustomize build", "$(kubectl kustomize")) and " | " not in command.stdin
    piped = kustomize_folder(split_words(command.stdin[2:-1])) if is_piped else []
    return [*arguments.all("-k", "--kustomize"), *piped]


def _is_recursive(arguments: Options) -> bool:
    return arguments.is_on("-R") or arguments.is_on("--recursive")


def list_files(arguments: Options, command: Command, context: JobContext) -> list[At]:
    """Return the files of the repository that `kubectl -f` applies, [] unless all of them are known."""
    names, is_recursive = arguments.all("-f", "--filename"), _is_recursive(arguments)
    try:
        if arguments.has("-l", "--selector") or context.actions.image_settings:
            return []
        if not all(_manifest_text(name, command, context, is_recursive=is_recursive) for name in names):
            return []
        documents = [context.workspace.document(path) for path in _list_paths(arguments, command, context)]
    except Unreadable:  # the deployment has a gap
        return []
    return [At(source=each.source) for each in documents if each] if all(documents) else []


def _list_paths(arguments: Options, command: Command, context: JobContext) -> list[str]:
    """Return the paths of the files that `kubectl -f` names. They need not exist. Raises Unreadable."""
    names, paths = arguments.all("-f", "--filename"), list[str]()
    if names == ["-"] and command.stdin.startswith(("$(cat ", "$(sed ")):
        names = [word for word in split_words(command.stdin[2:-1].partition(" | ")[0]) if word.endswith(_SUFFIXES)]
    for name in names:
        path = file_text.candidate_paths(name, context)[0]
        inner = _select_manifests(context.workspace.files(path), is_recursive=_is_recursive(arguments))
        paths += [join_path(path, file) for file in inner] or [path]
    return paths


def _select_manifests(names: Iterable[str], *, is_recursive: bool) -> list[str]:
    """Return the files below a folder that `kubectl` applies."""
    return [name for name in names if (is_recursive or "/" not in name) and name.endswith(_SUFFIXES)]


def list_kustomizations(arguments: Options, command: Command, context: JobContext) -> list[At]:
    """Return the kustomizations of the repository whose whole output `kubectl` applies."""
    names = [] if arguments.has("-l", "--selector") else _list_built_folders(arguments, command)
    folders = [file_text.candidate_paths(name, context)[0] for name in names]
    try:
        documents = [context.workspace.document(_join_path(each, name)) for each in folders for name in _KUSTOMIZATIONS]
    except Unreadable:  # the deployment has a gap
        return []
    return [At(source=each.source) for each in documents if each]


def unknown_setting(file: str, command: Command) -> ImageSetting:
    """Return the setting for the images in a file whose content is unknown."""
    return ImageSetting(key="image", form="reference", trace=Trace(kind="unknown", text=str(file)[:300]), at=command.at)


def find_images(name: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in the manifest of another platform, such as Cloud Run. They are unknown if it cannot be read."""
    applied = AppliedManifests()
    with suppress(Unreadable):
        is_edited = bool(context.actions.unread_code) and name not in command.files
        if not is_edited and _read_images(_manifest_text(name, command, context) or "", applied) and applied.images:
            return [_create_setting(image, "image", command, context) for image in applied.images]
    return [unknown_setting(name, command)]


def kustomize_folder(words: list[str]) -> list[str]:
    """Return the folder of `kustomize build` or `kubectl kustomize` as a list."""
    return options.parse(words[2:], _KUSTOMIZE_OPTIONS).positional[:1] or ["."]


def rendered_images(command: Command, context: JobContext) -> dict[str, list[ImageSetting]]:
    """Return the files that `kustomize build` or `helm template` writes, with the images in them."""
    tool = (command.name, *command.words[1:2])
    if tool not in {("kustomize", "build"), ("kubectl", "kustomize"), ("helm", "template")}:
        return {}
    targets = [*command.writes, *options.parse(command.words[2:], _KUSTOMIZE_OPTIONS).all("-o", "--output")]
    if not targets:
        return {}
    if command.name == "helm":
        return dict.fromkeys(targets, load_hook(_TEMPLATE_IMAGES)(command.words, command, context))
    try:
        effect_and_images = _images_from_kustomization(kustomize_folder(command.words), command, context)
    except Unreadable:
        return {}
    if effect_and_images is None:
        return {target: [] for target in targets}
    return dict.fromkeys(targets, effect_and_images[1]) if effect_and_images[1] else {}


def _names_kind_without_pods(path: str) -> bool:
    """Return whether the name of an unread file begins with a kind that runs no Pods, such as `ingress-shop.yaml`."""
    first = re.match(r"[a-z]+", path.rpartition("/")[2].lower())
    return first is not None and first[0] in {kind.lower() for kind in _KINDS_WITHOUT_PODS}


def _create_setting(image: str, key: str, command: Command, context: JobContext) -> ImageSetting:
    """Return the setting for an image in a manifest. Without tag and digest, the image has the tag `latest`. After
    a push, a placeholder is unknown: no cluster can run it, so a step that was not evaluated replaces it."""
    if _PLACEHOLDER.fullmatch(image) and any(job.publishes or job.pushed_images for job in context.jobs):
        return unknown_setting(image, command)
    if (setting := reference_setting(command, "", key, image, context)) is not None:
        return setting
    trace = image_origin(f"{split(image)[0] or 'image'}:latest", context, command.files)
    return ImageSetting(key=key, form="reference", trace=trace, at=command.at)


def _manifest_text(name: str, command: Command, context: JobContext, *, is_recursive: bool = False) -> str | None:
    """Return the text of a file, or of all manifests in a folder. `-` is the input of the command."""
    if name == "-":
        return file_text.resolve_output(command.stdin, command, context)
    folder = file_text.candidate_paths(name, context)[0]
    if context.workspace.folder(folder) is None:
        return file_text.read_file(name, command, context)
    prefix = f"{join_path('', name)}/"
    written = [path.removeprefix(prefix) for file in command.files if (path := join_path("", file)).startswith(prefix)]
    paths = dict.fromkeys([*context.workspace.files(folder), *written])
    names = _select_manifests(paths, is_recursive=is_recursive)
    texts = [file_text.read_file(f"{name.rstrip('/')}/{file}", command, context) for file in names[: MAX_FILES + 1]]
    found = [text for text in texts if text is not None]
    return "\n---\n".join(found) if 0 < len(found) == len(texts) <= MAX_FILES else None


def _read_images(text: str, applied: AppliedManifests) -> bool:
    """Add the images of manifests.  Return False if the text contains no manifests."""
    references: list[str] = []

    def hide(match: re.Match[str]) -> str:
        references.append(match[0])
        return f"\ue004{len(references) - 1}\ue004"

    try:  # The shell replaces references first, so their brackets are no YAML.
        documents = parse(_REFERENCE.sub(hide, text.replace("\ue004", "")))
    except TextError:
        return False
    for document in documents:
        if document.is_null:
            continue
        if document.get("kind") is None:
            return False
        for item in _list_objects(document):
            kind = item.get("kind")
            applied.has_no_pods = applied.has_no_pods and kind is not None and kind.text in _KINDS_WITHOUT_PODS
        applied.images += [
            _HIDDEN.sub(lambda match: references[int(match[1])] if int(match[1]) < len(references) else "", image)
            for image in _find_container_images(document)
        ]
    return True


def _list_objects(document: Node) -> list[Node]:
    """Return the objects of a `List` or an OpenShift template. Any other document is one object."""
    kind = document.get("kind")
    objects = document.get({"List": "items", "Template": "objects"}.get(kind.text, "") if kind is not None else "")
    return list(objects.children()) if objects is not None else [document]


def runs_no_pods(name: str, command: Command, context: JobContext) -> bool:
    """Return whether a file can be read and none of its objects runs Pods."""
    text, applied = _manifest_text(name, command, context), AppliedManifests()
    return text is not None and _read_images(text, applied) and applied.has_no_pods


def list_jobs(name: str, command: Command, context: JobContext) -> list[Node]:
    """Return the Jobs in a file or folder. `applied_images` reports the files that cannot be read."""
    try:
        text = _manifest_text(name, command, context) or ""
        lines = (_REFERENCE.sub("$VALUE", line) for line in text.splitlines() if _REFERENCE.sub("", line).strip())
        documents = parse("\n".join(lines)) if "Job" in _KIND.findall(text) else []
    except TextError, Unreadable:
        return []
    return [document for document in documents if document.text_at("kind") == "Job"]


def runs_only(workloads: set[str], names: list[str], command: Command, context: JobContext) -> bool:
    """Return whether files, which need not be valid YAML, can be read and run Pods only with these kinds."""
    try:
        kinds = [set(_KIND.findall(_manifest_text(name, command, context) or "")) for name in names]
    except Unreadable:
        return False
    return bool(kinds) and all(each and each - _KINDS_WITHOUT_PODS <= workloads for each in kinds)


def _find_container_images(node: Node) -> Iterator[str]:
    """Yield the images of all containers."""
    from auditor.analysis.kubernetes.pods import search_containers  # most jobs apply no manifests

    images = (container.get("image") for container in search_containers(node))
    yield from (image.text for image in images if image is not None and image.kind == "scalar")


def _images_from_kustomization(
    folders: list[str], command: Command, context: JobContext
) -> tuple[str, list[ImageSetting]] | None:
    """Return effect and images of kustomizations, None if they are unknown."""
    applied = AppliedManifests()
    edits = _list_applied_edits(folders, command, context)
    for folder in folders:
        if not _read_kustomization(file_text.candidate_paths(folder, context)[0], command, context, applied, 0):
            return ("deploy", edits) if edits else None
    names = {split(image)[0] for image in applied.images}
    settings, covered = list[ImageSetting](), set[str]()
    for setting in {_edited_image(image): image for image in edits}.values():
        image_name = _edited_image(setting)
        matching = {name for name in names if matches(image_name, name)}
        why = "" if matching else f"no manifest uses the image {image_name[:120]}"
        settings.append(replace(setting, why=setting.why or why))
        covered |= matching
    unedited = [
        _create_setting(built, name, command, context)
        for written, built in zip(applied.images, applied.built_images, strict=True)
        if (name := split(written)[0]) not in covered
    ]
    settings += mark_committed(unedited, applied.paths, context)
    if applied.has_no_pods and not settings:
        return "change", []
    return "deploy", settings


def _edited_image(setting: ImageSetting) -> str:
    """Return the name of the image that `kustomize edit set image` replaces."""
    return split(setting.key if setting.key != "image" else setting.trace.text)[0]


def _list_applied_edits(folders: list[str], command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images that `kustomize edit` set in the applied kustomizations. If it edited only other ones, return
    their images with this reason."""
    settings, edited = context.actions.image_settings, context.actions.storage.edited_kustomizations
    pending = [path for folder in folders for path in file_text.candidate_paths(folder, context)]
    if not edited or any("$" in folder for folder in pending):
        return list(settings)
    included = set[str]()
    while pending and len(included) < MAX_FILES:
        folder = join_path("", pending.pop())
        document = parse_kustomization(folder, command, context) if folder not in included else None
        if document is not None:
            included.add(folder)
            lists = [document.get(key) for key in ("bases", "resources", "components")]
            paths = [join_path(folder, item.text) for items in lists if items is not None for item in items.children()]
            pending += [path for path in paths if context.workspace.folder(path) is not None]
    others = {
        at: folder
        for at, folder in edited.items()
        if included and not pending and folder not in included and context.workspace.folder(folder) is not None
        if parse_kustomization(folder, command, context) is not None
    }
    return [setting for setting in settings if setting.at not in others] or [
        replace(setting, why=f"it changes {others[setting.at][:120]}, which is not applied") for setting in settings
    ]


def parse_kustomization(folder: str, command: Command, context: JobContext) -> Node | None:
    """Return the kustomization in a folder, None if there is none or it is invalid."""
    texts = (file_text.read_file(_join_path(folder, name), command, context) for name in _KUSTOMIZATIONS)
    text = next((each for each in texts if each is not None), None)
    try:
        return parse_kustomization_file(text, documents=1)[0] if text else None
    except TextError, IndexError:
        return None


def _read_kustomization(
    folder: str, command: Command, context: JobContext, applied: AppliedManifests, depth: int
) -> bool:
    """Add the manifests and image changes of a kustomization. Returns False if it uses unsupported features or
    unknown files."""
    document = parse_kustomization(folder, command, context)
    if document is None or depth > 4 or any(document.get(key) is not None for key in _UNSUPPORTED_FEATURES):
        return False
    if _may_patch_images(document, folder, command, context):
        return False
    applied.paths += [_join_path(folder, name) for name in _KUSTOMIZATIONS]
    first = len(applied.images)
    for key in ("bases", "resources"):
        for resource in document.children(key):
            path = join_path(folder, resource.text)
            if "://" in resource.text or "?" in resource.text:
                return False
            if context.workspace.folder(path) is not None:
                if not _read_kustomization(path, command, context, applied, depth + 1):
                    return False
                continue
            text = file_text.read_file(path, command, context)
            if text is None or not _read_images(text, applied):
                return False
            applied.paths.append(path)
            applied.built_images += applied.images[len(applied.built_images) :]
    for entry in document.children("images"):
        applied.built_images[first:] = [_replace_image(image, entry) for image in applied.built_images[first:]]
    return True


def _may_patch_images(kustomization: Node, folder: str, command: Command, context: JobContext) -> bool:
    """Return whether a patch mentions an image, or its text is unknown."""
    for entry in (entry for key in _PATCH_LISTS for entry in kustomization.children(key)):
        is_inline = "\n" in entry.text  # an entry of `patchesStrategicMerge` is a path or a patch
        path = entry.text_at("path") or ("" if is_inline else entry.text)
        text = file_text.read_file(join_path(folder, path), command, context) if path else entry.text_at("patch")
        text = entry.text if is_inline else text
        if not text or "image" in text or "$" in text.replace("$patch", ""):
            return True
    return False


# upstream: kubernetes-sigs/kustomize api/filters/imagetag/updater.go, since 5.5
def _replace_image(reference: str, entry: Node) -> str:
    """Return a reference after an entry of `images`. A new tag removes the digest."""
    name = split(reference)[0]
    if entry.raw_text_at("name") != name:
        return reference
    tag, digest, new_name = map(entry.raw_text_at, ("newTag", "digest", "newName"))
    return (new_name or name) + (f"@{digest}" if digest else f":{tag}" if tag else reference.removeprefix(name))


def _join_path(folder: str, name: str) -> str:
    return name if folder in {".", ""} else f"{folder}/{name}"


def images_in_values(files: list[str], chart: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images that the script writes to the values files of a release or chart, or else the committed
    digests in them. Raises Unreadable."""
    images: dict[str, ImageSetting] = {}
    for name in [_join_path(chart.rstrip("/"), "values.yaml"), *files]:
        paths = file_text.candidate_paths(name, context)
        path = next((each for each in paths if each in context.actions.edited_texts or each in command.files), None)
        if path is None:
            is_downloaded = name in files and context.actions.storage.may_be_downloaded(locate_file(name, context))
            if is_downloaded and context.workspace.path(locate_file(name, context)) is None:
                images[name] = unknown_setting(name, command)
            continue
        before = context.workspace.text(path, {})
        old_values, new_values = flatten(before or ""), flatten(file_text.read_file(path, command, context) or "")
        for key, value in new_values.items():
            image = image_setting(command, "", key, value, context) if old_values.get(key) != value else None
            if image is not None:
                images[key] = image
    return list(images.values()) or _committed_values(files, chart, command, context)


def _committed_values(files: list[str], chart: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the digests with which the values files pin all images. Return none if a file is unknown. Raises
    Unreadable."""
    defaults = _join_path(chart.rstrip("/"), "values.yaml")
    names = [defaults, *(name for option in files for name in option.split(","))]
    values: dict[str, str] = {}
    for name in names:
        text = file_text.read_file(name, command, context)
        if text is None and name != defaults:  # a chart from a registry has no file
            return []
        values |= flatten(text or "", with_lists=True)
    paths = [path for name in names for path in file_text.candidate_paths(name, context)]
    return mark_committed(find_pinned_values(values, command, context), paths, context)


def flatten(text: str, *, with_lists: bool = False) -> dict[str, str]:
    """Return the scalars of a YAML text by their dotted paths. The items of a list have their position as a name."""
    try:
        documents = parse(text, documents=1)
    except TextError:
        return {}
    scalars: dict[str, str] = {}
    pending = [("", node, 0) for node in documents]
    while pending and len(scalars) < 2000:
        path, node, depth = pending.pop()
        items = [(str(number), item) for number, item in enumerate(node.children())] if with_lists else []
        for key, value in (*node.pairs(), *items) if depth < 12 else ():
            if value.kind == "scalar":
                scalars[f"{path}{key}"] = value.text
            else:
                pending.append((f"{path}{key}.", value, depth + 1))
    return scalars

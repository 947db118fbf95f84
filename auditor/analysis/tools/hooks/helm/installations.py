"""Record how a job installs a chart: with `helm install` or `upgrade`, or by applying the output of `helm template`."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.inline_values import MASK, build_document
from auditor.analysis.steps.context import JobContext, remove_marks, resolved_name
from auditor.analysis.steps.files import file_text
from auditor.analysis.steps.files.path_patterns import matches_path
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.images.digest_origin import find_origin
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.helm import chart_values, helm_images, helm_settings
from auditor.analysis.tools.hooks.helm.passed_values import describe_value, read_settings
from auditor.model.installation import UNKNOWN, JobInstallation, Layer
from auditor.readers.shell.printed import BLANK
from auditor.readers.shell.state import Command
from auditor.readers.text import redact
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import list_references, mask_references, split_words
from auditor.readers.text.yaml import TextError, parse

_UNCHANGING = frozenset({"cat", "tee"})
"""Commands of a pipe that pass their input on."""


def build_installation(
    release: str, chart: str, arguments: Options, command: Command, context: JobContext
) -> JobInstallation:
    """Return the values that a command passes to a chart, which is written as in the command."""
    reader = _ValuesReader(chart, command, context)
    layers = [*reader.read_edited_defaults()]
    for name in helm_settings.list_files(arguments):
        layers += reader.read_layers(name)
    if helm_images.has_unknown_options(arguments):
        layers.append(UNKNOWN)
    settings = read_settings(arguments, reader.describe, reader.read_text)
    namespace = arguments.last("--namespace") or context.actions.current.get("namespace", "")
    return JobInstallation(
        release=resolved_name(release) or "",
        namespace=resolved_name(namespace) or "",
        values=[*layers, *settings.values],
        set=reader.untraced | settings.set,
        written=remove_marks(helm_settings.locate(chart, context, "Chart.yaml")),
        reuses_values=arguments.is_on("--reuse-values", "--reset-then-reuse-values"),
        is_post_rendered=arguments.has("--post-renderer"),
        at=command.at,
    )


def record_template(command: Command, context: JobContext) -> None:
    """Note the files that `helm template` writes. They are an installation only if a later command applies them."""
    folders = helm_images.parse_options(command.words[1:]).all("--output-dir")
    for path in {*command.writes, *folders} - {"/dev/null"}:
        context.actions.rendered_charts.append((context.resolve_path(path), _read_template(command, context)))


def record_applied_templates(arguments: Options, command: Command, context: JobContext) -> None:
    """Record the charts whose output `kubectl` applies, from its input or from files."""
    for installation in (*_find_piped(command, context), *_find_saved(arguments, command, context)):
        namespace = installation.namespace or resolved_name(arguments.last("--namespace")) or ""
        context.actions.installations.append(replace(installation, namespace=namespace, at=command.at))


def _find_piped(command: Command, context: JobContext) -> Iterator[JobInstallation]:
    """Yield the charts in the input of a command. The input of `cat FILE | kubectl` is what was written to the file."""
    for output in (text[2:-1] for text in command.stdin.splitlines() if text.startswith("$(helm template ")):
        first, *filters = mask_references(output).split(" | ")
        words = [word.replace(BLANK, " ") for word in split_words(output[: len(first)])]
        installation = _read_template(replace(command, words=words, stdin=""), context)
        is_changed = any(text.partition(" ")[0] not in _UNCHANGING for text in filters)
        yield replace(installation, is_post_rendered=True) if is_changed else installation


def _find_saved(arguments: Options, command: Command, context: JobContext) -> Iterator[JobInstallation]:
    applied = [context.resolve_path(name) for name in arguments.all("-f", "--filename") if name != "-"]
    uses_kustomize = arguments.has("-k", "--kustomize") or "kustomize" in command.stdin
    for path, installation in context.actions.rendered_charts:
        is_applied = any(
            name == "." or matches_path(name, path, below=True) or name.startswith(f"{path}/") for name in applied
        )
        is_changed = path in context.actions.edited_texts
        if is_applied:
            yield replace(installation, is_post_rendered=True) if is_changed else installation
        elif uses_kustomize and not path.startswith("/"):  # a kustomization lists no file outside of its repository
            yield replace(installation, is_post_rendered=True)


def _read_template(command: Command, context: JobContext) -> JobInstallation:
    arguments = helm_images.parse_options(command.words[1:])
    release, chart = helm_images.find_template_operands(arguments)
    return build_installation(release, chart, arguments, command, context)


class _ValuesReader:
    """Reads values as they are when a command runs: the job may have written or edited their files."""

    def __init__(self, chart: str, command: Command, context: JobContext) -> None:
        self._chart, self._command, self._context = chart, command, context
        self._image_parts: dict[str, str] | None = None
        self.untraced: dict[str, str] = {}
        """The keys in written files whose values cannot be traced, each with `${UNKNOWN}`."""

    def describe(self, key: str, value: str) -> str:
        """Return what a value stands for."""
        if not list_references(value):
            return MASK if self._is_from_secret_variable(value) else value
        origin = find_origin(value, self._context, self._command.files)
        return describe_value(key, value, self._find_image_part(key), origin)

    def _is_from_secret_variable(self, value: str) -> bool:
        """Return whether a value contains a secret that the pipeline file assigns to a variable."""
        return any(
            text in value and redact.is_distinctive(text) and redact.is_secret_entry(name, text)
            for name, texts in self._command.variables.items()
            for text in texts
        )

    def _find_image_part(self, key: str) -> str:
        if self._image_parts is None:
            try:
                self._image_parts = chart_values.find_image_values(self._chart, self._context)
            except Unreadable:  # the collector of charts reports that
                self._image_parts = {}
        return self._image_parts.get(key, "")

    def read_text(self, name: str) -> str | None:
        """Return the text of a file, None if it is unknown."""
        try:
            if name == "-":
                return file_text.resolve_output(self._command.stdin, self._command, self._context)
            return file_text.read_file(name, self._command, self._context)
        except Unreadable:
            return None

    def read_edited_defaults(self) -> list[Layer]:
        """Return the changes that the job has made to the values.yaml of the chart."""
        name = join_path(self._chart, "values.yaml")
        return self._read_changes(name, self._read_committed(name)) if self._is_changed(name) else []

    def read_layers(self, name: str) -> list[Layer]:
        """Return a values file of the repository, or its values if the job has written or edited it."""
        has_variable = "$" in name[1:] and not name.startswith("$")  # the rest of such a name is relative to the folder
        path = remove_marks(
            self._context.resolve_path(name) if has_variable else helm_settings.locate(name, self._context)
        )
        if name != "-" and not self._is_changed(name):
            return [path]
        return self._read_changes(name, "")  # the new text replaces the file

    def _is_changed(self, name: str) -> bool:
        paths = file_text.candidate_paths(name, self._context)
        return any(path in self._context.actions.edited_texts or path in self._command.files for path in paths)

    def _read_committed(self, name: str) -> str:
        try:
            texts = (self._context.workspace.text(path, {}) for path in file_text.candidate_paths(name, self._context))
            return next(filter(None, texts), "")
        except Unreadable:
            return ""

    def _read_changes(self, name: str, earlier: str) -> list[Layer]:
        """Return the values that change the text `earlier` to the current text of a file."""
        text = self.read_text(name)
        try:
            old, new = _parse_mapping(earlier), _parse_mapping(text or "")
        except TextError:
            return [UNKNOWN]
        return [UNKNOWN] if text is None or new is None else [build_document(self._subtract(new, old or {}, ""))]

    def _subtract(self, new: dict[str, object], old: dict[str, object], prefix: str) -> dict[str, object]:
        """Return the values that differ from the old ones, with their variables described. `null` removes a key."""
        changes: dict[str, object] = dict.fromkeys(name for name in old if name not in new)
        for name, value in new.items():
            key, before = prefix + name.replace(".", "\\."), old.get(name)
            if name in old and value == before:
                continue
            if isinstance(value, dict):
                changes[name] = self._subtract(value, before if isinstance(before, dict) else {}, f"{key}.")
            elif not isinstance(value, str):
                changes[name] = value
            elif (described := self.describe(key, value)) == UNKNOWN and "\n" not in value:
                self.untraced[key] = UNKNOWN
            else:  # the variables in a script belong to the container
                changes[name] = value if described == UNKNOWN else described
        return changes


def _parse_mapping(text: str) -> dict[str, object] | None:
    """Return the values in a text, None if it is no mapping. Raises TextError."""
    documents = [document.plain() for document in parse(text) if not document.is_null] or [{}]
    return documents[0] if len(documents) == 1 and isinstance(documents[0], dict) else None

"""Determine whether a scan cannot find anything, because options, variables or settings files exclude everything.

Sources: Trivy's configuration file and environment (trivy.dev, "Config file", "Filtering"), gitleaks' README
("Configuration"), grype's README ("Configuration"), osv-scanner's documentation ("Configuration").
"""

import re
from collections.abc import Callable, Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any

from msgspec import UNSET, Struct

from auditor.analysis.steps.context import JobContext, UnknownValue
from auditor.analysis.steps.files.workspace import join_path
from auditor.model.facts.actions import ScanCause
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse
from auditor.words import clip

_LISTS = WordLists(__file__, "scan_exclusions.yaml")

_WHOLE = _LISTS.words("all_files")
_IGNORES_ALL = re.compile(
    r"^[ \t]*(?:default[ \t]+ignore[ \t]*:?=[ \t]*true\b|ignore[ \t]*:?=[ \t]*true[ \t]*$"
    r"|ignore[ \t]*(?:if[ \t]*)?(?:\{\s{0,40}true\s{0,40}\}|true\b))",
    re.MULTILINE,
)
_ANCHORS = re.compile(r"\(\?[a-zA-Z]{1,6}\)|\(\?:|[\^$()]")
_ANYTHING = _LISTS.words("any_text")
_ECOSYSTEMS = _LISTS.mapping("ecosystems")
TRIVY_SETTINGS = {name: tuple(paths.split()) for name, paths in _LISTS.mapping("trivy_settings").items()}
_WORKDIR = re.compile(r"^[ \t]*WORKDIR[ \t]+(\S{1,200})", re.IGNORECASE | re.MULTILINE)


def matches_all_files(pattern: str, context: JobContext) -> bool:
    """Return whether a path pattern matches every file."""
    return pattern in _WHOLE or pattern in {context.workspace.mount, f"{context.workspace.mount}/**"}


class Settings(Struct):
    """The settings of a scanner. Options take precedence over environment variables, and these over the settings
    file."""

    flag: Callable[[str], str]
    """Returns the value of an option on the command line."""
    variable: Callable[[str], str]
    """Returns the value of an environment variable."""
    prefix: str
    """The prefix of the scanner's environment variables."""
    file: Node | None = None
    names: Mapping[str, tuple[str, ...]] = {}
    """Option -> its dotted paths in the settings file, if they differ from the name."""

    def value(self, *names: str) -> str:
        """Return the value of an option, "" if it is not set. `names` are its names. The items of a list are
        separated by commas."""
        for read in (self.flag, lambda name: self.variable(self.prefix + name.upper().replace("-", "_"))):
            for name in names:
                if value := read(name):
                    return value
        for name in names:
            for path in self.names.get(name, (name,)):
                node = self.file.get(*path.split(".")) if self.file is not None else None
                if node is not None and not node.is_null:
                    return ",".join(item.text for item in node.children()) if node.kind == "list" else node.text
        return ""

    def parts(self, *names: str) -> list[str]:
        """Return the value of an option as a list."""
        return [part.strip() for part in self.value(*names).split(",") if part.strip()]


def settings_file(context: JobContext, names: Iterable[str], written: Mapping[str, str]) -> Node | None:
    """Return the content of the first YAML file that exists. Raises Unreadable."""
    for name in names:
        text = context.read_text(name, written)
        if text is not None:
            try:
                documents = parse(text, documents=1)
            except TextError as error:
                raise Unreadable(f"{name}: {error.message}") from None
            return documents[0] if documents else None
    return None


def parse_toml(name: str, text: str) -> dict[str, Any]:
    """Parse a settings file in TOML. Raises Unreadable."""
    import tomllib

    try:
        return tomllib.loads(text)
    except ValueError, RecursionError:
        raise Unreadable(f"{name}: invalid TOML") from None


def trivy_cause(settings: Settings) -> ScanCause:
    """Return the type of the reason that `trivy` returns."""
    kinds = settings.parts("pkg-types", "vuln-type")
    return "system_packages" if kinds and "library" not in kinds else UNSET


def trivy(settings: Settings, context: JobContext, written: Mapping[str, str], *, subject: str, target: str) -> str:
    """Return why Trivy cannot find vulnerabilities of the application, "" if it can. Raises Unreadable."""
    kinds = settings.parts("pkg-types", "vuln-type")
    if any("$" in kind for kind in kinds):
        raise Unreadable("the package types to scan are set by a value that the file does not contain")
    if trivy_cause(settings) == "system_packages":
        return f"it scans only packages of the operating system (`{clip(','.join(kinds))}`), not the libraries of the application"
    if "fixed" in settings.parts("ignore-status"):
        return "`ignore-status` excludes findings that have a fix"
    policy = settings.value("ignore-policy")
    text = context.read_text(policy, written) if policy else ""
    if text and _IGNORES_ALL.search(text):
        return f"the policy {policy[:120]} ignores all findings"
    return trivy_skips(settings, context, subject) or (
        missed_dependencies(target, context) if subject in {"filesystem", "repository"} else ""
    )


def trivy_skips(settings: Settings, context: JobContext, subject: str) -> str:
    """Return a message if the skipped folders and files contain the application, otherwise ""."""
    patterns = settings.parts("skip-dirs") + settings.parts("skip-files")
    for pattern in patterns:
        if matches_all_files(pattern, context):
            return f"it skips everything (`{pattern}`)"
    if not patterns:
        return ""
    if subject == "image":
        work_folder = "".join(_WORKDIR.findall(context.workspace.text("Dockerfile", {}) or "")[-1:]).rstrip("/")
        for pattern in patterns if work_folder else ():
            if f"{work_folder}/".startswith(f"/{pattern.strip('/').removesuffix('/**')}/"):
                return f"it skips {clip(pattern)}, which contains the application according to the Dockerfile"
        return ""
    manifests = context.workspace.manifests() or []
    if manifests and all(any(_matches(each, path, context.workspace.mount) for each in patterns) for path in manifests):
        return f"it skips {manifests[0]}, which lists the dependencies"
    return ""


def _matches(pattern: str, path: str, mount: str) -> bool:
    relative = pattern.removeprefix("./").removeprefix(f"{mount}/").rstrip("/")
    if f"{path}/".startswith(f"{relative}/") or fnmatchcase(path, relative):
        return True
    return relative.startswith("**/") and any(
        fnmatchcase(each, relative[3:]) for each in (path, path.rsplit("/", maxsplit=1)[-1])
    )


def missed_dependencies(target: str, context: JobContext) -> str:
    """Return a message if the scanned folder lists no dependencies, but another folder does. Raises Unreadable."""
    folder = context.resolve_path(target)
    if folder == "." or context.workspace.folder(folder) is None:
        return ""
    all_manifests = context.workspace.manifests()
    if all_manifests and context.workspace.manifests(folder) == []:
        return f"it scans only {clip(folder)}, but the dependencies are listed in {all_manifests[0]}"
    return ""


def limited_folder(target: str, context: JobContext) -> str:
    """Return a message if a scan for secrets covers only one folder of the repository."""
    folder = context.resolve_path(target)
    return "" if folder == "." or "$" in folder or folder.startswith(("/", "~")) else f"it scans only {clip(folder)}"


def gitleaks(config: str, command: Command, context: JobContext, source: str = ".") -> str:
    """Return why gitleaks cannot find secrets in `source` with its configuration, "" if it can. `config` is the value
    of `--config`. Raises Unreadable."""
    config = config or command.variable("GITLEAKS_CONFIG")
    inline = "" if config else command.variable("GITLEAKS_CONFIG_TOML")
    name = "`GITLEAKS_CONFIG_TOML`" if inline else config or join_path(source, ".gitleaks.toml")
    if inline.startswith("$"):
        raise UnknownValue(name)
    text = inline or context.read_text(name, command.files)
    if text is None:
        return ""
    settings = parse_toml(name, text)
    extend = settings.get("extend")
    extended = isinstance(extend, dict) and bool(extend.get("useDefault") or extend.get("path") or extend.get("url"))
    if not settings.get("rules") and not extended:
        return f"{name} contains no rules and does not extend the default rules"
    allowlists = [settings.get("allowlist"), *_as_list(settings.get("allowlists"))]
    return f"{name} allows all secrets" if any(_allows_all(allowlist) for allowlist in allowlists) else ""


def osv(config: str, written: Mapping[str, str], context: JobContext) -> str:
    """Return why osv-scanner ignores all packages with this configuration file, "" if it does not. Raises Unreadable."""
    name = config or "osv-scanner.toml"
    settings = parse_toml(name, context.read_text(name, written) or "")
    ignored = {
        str(override.get("ecosystem", "")).partition(":")[0]
        for override in _as_list(settings.get("PackageOverrides"))
        if isinstance(override, dict) and _ignores_all_packages(override, context)
    }
    ecosystems = {_ECOSYSTEMS.get(path.rsplit("/", 1)[-1], "") for path in (context.workspace.manifests() or [])}
    return f"{name} ignores all packages" if "" in ignored or (ignored and ecosystems <= ignored) else ""


def _ignores_all_packages(override: dict[str, Any], context: JobContext) -> bool:
    """Return whether an override ignores all packages, or all of one ecosystem."""
    today = context.workspace.context.as_of[:10]
    context.workspace.depends_on_date |= "effectiveUntil" in override
    vulnerability = override.get("vulnerability")
    is_ignored = override.get("ignore") is True or (
        isinstance(vulnerability, dict) and vulnerability.get("ignore") is True
    )
    return (
        is_ignored
        and not {"name", "version", "group"} & {key for key, value in override.items() if value}
        and str(override.get("effectiveUntil", "9"))[:10] >= today
    )


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []


def _allows_all(allowlist: Any) -> bool:
    """Return whether an allowlist of gitleaks matches every secret."""
    if not isinstance(allowlist, dict) or allowlist.get("targetRules"):
        return False
    fields = [_as_list(allowlist.get(name)) for name in ("paths", "regexes", "commits", "stopwords")]
    matches_all = [
        any(matches_any_text(pattern) for pattern in field if isinstance(pattern, str)) for field in fields[:2]
    ]
    if str(allowlist.get("condition", "OR")).upper() in {"AND", "&&"}:
        return any(matches_all) and matches_all == list(map(bool, fields[:2])) and not any(fields[2:])
    return any(matches_all)


def matches_any_text(pattern: str) -> bool:
    """Return whether a regular expression matches every line."""
    return _ANCHORS.sub("", pattern.strip()) in _ANYTHING


def grype(settings: Settings, context: JobContext) -> str:
    """Return why grype cannot find anything with these settings, "" if it can."""
    for pattern in settings.parts("exclude"):
        if matches_all_files(pattern, context):
            return f"it excludes all files (`{pattern}`)"
    rules = settings.file.get("ignore") if settings.file is not None else None
    for rule in rules.children() if rules is not None else ():
        conditions = dict(rule.pairs())
        package = dict(conditions.pop("package").pairs()) if "package" in conditions else {}
        if [(name, node.text) for name, node in conditions.items()] == [("fix-state", "fixed")] and not package:
            return "its settings ignore all findings that have a fix"
        is_any_file = "location" in package and matches_all_files(package["location"].text, context)
        is_any_name = "name" in package and matches_any_text(package["name"].text)
        if not conditions and len(package) == 1 and (is_any_file or is_any_name):
            return "its settings ignore all packages"
    return ""

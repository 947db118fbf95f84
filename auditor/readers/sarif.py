"""Read findings of other tools from SARIF 2.1.0 files.

Only findings are read: no passed or suppressed results, and none that a tool marks as fixed.
"""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from urllib.parse import unquote, urlsplit

import msgspec
from msgspec import Struct

from auditor.errors import EvidenceError
from auditor.model.report import SARIF_LEVELS, ImportedFinding, ImportedRun, SarifLevel
from auditor.readers.text.redact import remove_secrets
from auditor.words import shorten

MAX_FINDINGS = 25_000
"""Maximum number of findings in a file. Code scanning has the same limit."""
MAX_TEXT = 1_000
"""Maximum number of characters of a message or name. The rest is cut off."""
VERSION = "2.1.0"
HINT = "Create the file again with the option of your tool for SARIF 2.1.0, such as `zizmor --format sarif .`."

_PLACEHOLDER = re.compile(r"\{\{|\}\}|\{(\d{1,3})\}")
_LINK = re.compile(r"\[([^\[\]]*)\]\((?:\d+|https?://[^()\s]*)\)")


class _Text(Struct):
    text: str = ""


class _Message(Struct):
    text: str = ""
    id: str = ""
    arguments: list[str] = []


class _Configuration(Struct):
    level: SarifLevel | None = None


class _Rule(Struct, rename="camel"):
    id: str = ""
    short_description: _Text | None = None
    message_strings: dict[str, _Text] = {}
    default_configuration: _Configuration | None = None


class _Component(Struct, rename="camel"):
    name: str = ""
    version: str = ""
    semantic_version: str = ""
    rules: list[_Rule] = []


class _Tool(Struct):
    driver: _Component
    extensions: list[_Component] = []


class _ComponentReference(Struct):
    index: int = -1


class _RuleReference(Struct, rename="camel"):
    id: str = ""
    index: int = -1
    tool_component: _ComponentReference | None = None


class _Artifact(Struct, rename="camel"):
    uri: str = ""
    uri_base_id: str = ""
    index: int = -1


class _StoredArtifact(Struct):
    location: _Artifact | None = None


class _Region(Struct, rename="camel"):
    start_line: int = 0


class _Physical(Struct, rename="camel"):
    artifact_location: _Artifact | None = None
    region: _Region | None = None


class _Location(Struct, rename="camel"):
    physical_location: _Physical | None = None


class _Suppression(Struct):
    status: str = "accepted"


class _Result(Struct, rename="camel"):
    message: _Message
    rule_id: str = ""
    rule_index: int = -1
    rule: _RuleReference | None = None
    kind: str = "fail"
    level: SarifLevel | None = None
    baseline_state: str = ""
    locations: list[_Location] = []
    suppressions: list[_Suppression] | None = None

    @property
    def is_finding(self) -> bool:
        """Return whether this is a current finding that is not suppressed."""
        is_suppressed = bool(self.suppressions) and all(entry.status == "accepted" for entry in self.suppressions or ())
        return self.kind == "fail" and self.baseline_state != "absent" and not is_suppressed


class _Run(Struct, rename="camel"):
    tool: _Tool
    results: list[_Result] | None = None
    artifacts: list[_StoredArtifact] = []
    original_uri_base_ids: dict[str, _Artifact] = {}


class _Log(Struct):
    runs: list[_Run]


class _VersionHeader(Struct):
    version: str = ""


def parse(data: bytes, root: Path) -> list[ImportedRun]:
    """Return the findings in a SARIF file, one entry for each run of a tool. Locations below `root` become relative.
    Raises EvidenceError without the name of the file."""
    try:
        version = msgspec.json.decode(data, type=_VersionHeader).version
        if version != VERSION:
            raise EvidenceError(
                f"not a SARIF {VERSION} file: `version` is {f'`{version[:20]}`' if version else 'missing'}", HINT
            )
        log = msgspec.json.decode(data, type=_Log)
    except msgspec.ValidationError as error:
        raise EvidenceError(f"not a valid SARIF {VERSION} file: {error}", HINT) from None
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise EvidenceError(f"invalid JSON: {str(error) or 'nested too deeply'}", HINT) from None
    count = sum(result.is_finding for run in log.runs for result in run.results or ())
    if count > MAX_FINDINGS:
        raise EvidenceError(
            f"it contains {count:,} findings, more than the limit of {MAX_FINDINGS:,}",
            "Limit the tool to more severe findings or to fewer folders.",
        )
    return [_imported_run(run, root) for run in log.runs]


def _imported_run(run: _Run, root: Path) -> ImportedRun:
    driver = run.tool.driver
    findings = [_finding(run, result, root) for result in run.results or () if result.is_finding]
    return ImportedRun(
        tool=_cut(driver.name) or "unknown tool",
        version=_cut(driver.semantic_version or driver.version),
        findings=sorted(
            findings,
            key=lambda finding: (
                SARIF_LEVELS.index(finding.level),
                finding.file,
                finding.line,
                finding.rule,
                finding.message,
            ),
        ),
    )


def _finding(run: _Run, result: _Result, root: Path) -> ImportedFinding:
    rule = _find_rule(run.tool, result)
    default = rule.default_configuration.level if rule.default_configuration is not None else None
    file, line = next(_files(run, result.locations, root), ("", 0))
    return ImportedFinding(
        rule=_cut(result.rule_id or rule.id),
        level=result.level or default or "warning",
        message=_cut(remove_secrets(_message(result.message, rule))),
        file=_cut(file),
        line=line,
    )


def _find_rule(tool: _Tool, result: _Result) -> _Rule:
    """Return the description of the rule, or an empty one."""
    reference = result.rule or _RuleReference()
    component = (
        _item_at(tool.extensions, reference.tool_component.index if reference.tool_component else -1) or tool.driver
    )
    rule = _item_at(component.rules, reference.index if reference.index >= 0 else result.rule_index)
    identity = result.rule_id or reference.id
    return rule or next((rule for rule in component.rules if rule.id == identity), None) or _Rule(id=identity)


def _item_at[T](items: Sequence[T], index: int) -> T | None:
    return items[index] if 0 <= index < len(items) else None


def _message(message: _Message, rule: _Rule) -> str:
    """Return the text of a message with its arguments, and without the targets of links."""
    template = message.text or rule.message_strings.get(message.id, _Text()).text
    if not template:
        return rule.short_description.text if rule.short_description is not None else ""

    def insert(match: re.Match[str]) -> str:
        if match[1] is None:
            return match[0][0]
        return _item_at(message.arguments, int(match[1])) or match[0]

    text = _PLACEHOLDER.sub(insert, template) if message.arguments or not message.text else template
    return _LINK.sub(r"\1", text)


def _files(run: _Run, locations: list[_Location], root: Path) -> Iterator[tuple[str, int]]:
    """Yield the file and line of each location."""
    for location in locations:
        physical = location.physical_location
        artifact = physical.artifact_location if physical is not None else None
        if physical is None or artifact is None:
            continue
        if not artifact.uri and (stored := _item_at(run.artifacts, artifact.index)) is not None:
            artifact = stored.location or artifact
        base = run.original_uri_base_ids.get(artifact.uri_base_id, _Artifact()).uri
        uri = artifact.uri if ":" in base + artifact.uri or artifact.uri.startswith("/") else base + artifact.uri
        yield _path(uri, root), max(physical.region.start_line if physical.region is not None else 0, 0)


def _path(uri: str, root: Path) -> str:
    """Return a URI as a path, relative to `root` if possible. Addresses of web pages are not changed."""
    try:
        parts = urlsplit(uri)
    except ValueError:
        return uri
    if parts.scheme not in ("", "file"):
        return uri
    path = unquote(parts.path)
    return path.removeprefix(f"{root.as_posix()}/").removeprefix("./")


def _cut(text: str) -> str:
    return shorten(text, MAX_TEXT, keep_space=True)

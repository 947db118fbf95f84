"""Record the SBOMs that commands create: their subject, format and platform."""

from collections.abc import Mapping

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.storage import Sbom
from auditor.analysis.steps.images.digest_origin import NOTHING, image_origin
from auditor.analysis.tools.hooks.scanners import sbom_exclusions
from auditor.analysis.tools.hooks.scanners.sbom_exclusions import Variable
from auditor.model.facts.actions import Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import split_words
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "sboms.yaml")

SYFT = _LISTS.words("syft_options")
_TRIVY = _LISTS.words("trivy_options")
_SCOUT = frozenset({"--format", "--output", "-o", "--platform"})
_CDXGEN = frozenset({"-o", "--output", "-t", "--type", "--spec-version", "--project-name", *sbom_exclusions.CDXGEN})
_READERS = _LISTS.words("readers")

type CreatedSboms = tuple[list[tuple[str, Sbom]], Sbom]
"""The files that a command writes with their SBOMs, and the SBOM that it prints."""


def parse_format(option: str) -> str:
    """Return `cyclonedx`, `spdx` or `other` for the format option of a tool, such as `cyclonedx-json@1.5`."""
    name = option.split("=", 1)[0].split("@", 1)[0].lower()
    if name in {"cyclonedx", "cyclonedx-json"}:
        return "cyclonedx"
    return "spdx" if name in {"spdx", "spdx-json"} else "other"


def find_created_sboms(
    words: list[str], context: JobContext, files: Mapping[str, str], variable: Variable | None = None
) -> CreatedSboms | None:
    """Return the SBOMs that a command creates, None if it creates none. `variable` returns the variables of the
    command; by default, those of the job are used."""
    read_variable = variable or (lambda name: value if "$" not in (value := context.fill(f"${{{name}}}")) else "")
    name = words[0].rsplit("/", 1)[-1] if words else ""
    if name == "syft":
        return _create_with_syft(words, context, files, read_variable)
    if name == "trivy":
        return _create_with_trivy(words, context, files, read_variable)
    if (name == "docker" and words[1:3] == ["scout", "sbom"]) or words[:2] == ["docker", "sbom"]:
        return _create_with_docker(words, context, files)
    if name == "cdxgen":
        arguments = options.parse(words[1:], _CDXGEN)
        is_image = arguments.last("-t", "--type") in {"docker", "oci", "container", "podman"}
        subject = arguments.positional[-1] if is_image and arguments.positional else "."
        sbom = Sbom(_sbom_subject(subject, context, files), "cyclonedx", omits=sbom_exclusions.cdxgen(arguments))
        return [(file, sbom) for file in arguments.all("-o", "--output") or ["bom.json"]], sbom
    return None


def find_printed_sbom(content: str, context: JobContext, files: Mapping[str, str]) -> Sbom | None:
    """Return the SBOM if the content of a file is the output of a command that creates one. Filters that do not
    change the document are supported."""
    inner = content.strip()
    if not inner.startswith("$("):
        return None
    segments = inner[2:].removesuffix(")").split(" | ")
    if not all(segment.split()[:1] in (["tee"], ["cat"]) or _keeps_document(segment) for segment in segments[1:]):
        return None
    created = find_created_sboms(split_words(segments[0]), context, files)
    return created[1] if created is not None else None


def _keeps_document(segment: str) -> bool:
    """Return whether a filter of jq changes only the layout of a document."""
    name, *arguments = segment.split()
    return name == "jq" and [word for word in arguments if not word.startswith("-")] in ([], ["."])


def _add_platform(previous: Sbom | None, created: Sbom) -> Sbom:
    """Return an SBOM with one more platform.  A command in a loop runs once for each platform."""
    if "$" in created.platform:
        return created._replace(platform="")
    if previous is None or not previous.platform or not created.platform or previous[:2] != created[:2]:
        return created
    return created._replace(
        platform=",".join(dict.fromkeys([*previous.platform.split(","), created.platform])),
        omits=previous.omits or created.omits,
    )


def update_written_sboms(context: JobContext, files: Mapping[str, str]) -> None:
    """Update the SBOMs after the script has written its files: remove those that were overwritten, and add those that
    commands printed into files."""
    actions = context.actions
    for file, content in files.items():
        sbom = find_printed_sbom(content, context, files)
        if sbom is not None:
            actions.sboms[file] = sbom
        elif content != actions.sbom_file_texts.get(file, ""):
            actions.sboms.pop(file, None)
        actions.sbom_file_texts[file] = content


def record_sboms(command: Command, context: JobContext) -> None:
    """Record the SBOMs that a command creates, copies or changes."""
    name = command.name
    sboms = context.actions.sboms
    plain = [word for word in command.words[1:] if not word.startswith("-")] if name in {"cp", "mv", "sed"} else []
    if name == "sed" and any(word.startswith(("-i", "--in-place")) for word in command.words):
        for file in plain:
            sboms.pop(file, None)
    if name in {"cp", "mv"} and len(plain) == 2 and plain[0] in sboms:
        sboms[plain[1] + (plain[0].rsplit("/", 1)[-1] if plain[1].endswith("/") else "")] = sboms[plain[0]]
    elif name in {"cp", "mv"} and len(plain) == 2:
        sboms[plain[1]] = Sbom(NOTHING, "")  # the command replaces the SBOM with another file
    elif (created := find_created_sboms(command.words, context, command.files, command.variable)) is not None:
        written = [(file, sbom, command.files.get(file, "")) for file, sbom in created[0]]
        printed = [(file, created[1], command.output) for file in command.writes]
        for file, sbom, text in written + printed:
            sboms[file] = _add_platform(sboms.get(file), sbom)
            context.actions.sbom_file_texts[file] = text
    elif name not in _READERS:
        context.actions.mentioned_files.update(
            word.rsplit("=", 1)[-1].rsplit("/", 1)[-1] for word in command.words[1:] if "." in word or "/" in word
        )


def _create_with_syft(
    words: list[str], context: JobContext, files: Mapping[str, str], variable: Variable
) -> CreatedSboms | None:
    arguments = options.parse(words[1:], SYFT)
    verbs = 1 if arguments.verb in {"scan", "packages", "attest"} else 0
    arguments.drop_unknown_values(verbs=verbs, operands=1)
    subjects = arguments.positional[verbs:]
    if not subjects or subjects[0] in {"convert", "version", "login", "cataloger", "config"}:
        return None
    source, platform = _sbom_subject(subjects[0], context, files), arguments.last("--platform")
    try:
        omits, is_known = sbom_exclusions.syft(arguments, context, files, variable), True
    except Unreadable:
        omits, is_known = "", False
    outputs = arguments.all("-o", "--output") or ["table"]
    printed = next((parse_format(value) for value in outputs if "=" not in value), "other")

    def create_sbom(kind: str) -> Sbom:
        return Sbom(source, kind if is_known else "", platform, omits)

    written = [(value.partition("=")[2], create_sbom(parse_format(value))) for value in outputs if "=" in value]
    return [*written, *((file, create_sbom(printed)) for file in arguments.all("--file"))], create_sbom(printed)


def _create_with_trivy(
    words: list[str], context: JobContext, files: Mapping[str, str], variable: Variable
) -> CreatedSboms | None:
    arguments = options.parse(words[1:], _TRIVY)
    arguments.drop_unknown_values(verbs=1, operands=1)
    verb, subjects = arguments.verb, arguments.positional[1:]
    if parse_format(arguments.last("--format", "-f")) == "other" or not subjects:
        return None
    trace = (
        image_origin(subjects[0], context, files)
        if verb in {"image", "i"}
        else Trace(kind="other", text=remove_marks(subjects[0])[:300])
    )
    sbom = Sbom(trace, parse_format(arguments.last("--format", "-f")), arguments.last("--platform"))
    try:
        sbom = sbom._replace(omits=sbom_exclusions.trivy(arguments, context, files, variable))
    except Unreadable:
        sbom = sbom._replace(form="")
    return [(file, sbom) for file in arguments.all("--output", "-o")], sbom


def _create_with_docker(words: list[str], context: JobContext, files: Mapping[str, str]) -> CreatedSboms | None:
    arguments = options.parse(words[3 if words[1] == "scout" else 2 :], _SCOUT)
    if not arguments.positional:
        return None
    source = _sbom_subject(arguments.positional[-1], context, files)
    sbom = Sbom(source, parse_format(arguments.last("--format")), arguments.last("--platform"))
    return [(file, sbom) for file in arguments.all("--output", "-o")], sbom


def _sbom_subject(subject: str, context: JobContext, files: Mapping[str, str]) -> Trace:
    """Return the origin of the subject. It can have a scheme, such as `registry:IMAGE` or `dir:PATH`."""
    scheme, colon, name = subject.partition(":")
    if colon and scheme in {"registry", "docker", "podman", "containerd"}:
        return image_origin(name, context, files)
    is_file = colon and scheme in {"dir", "file", "oci-dir", "docker-archive", "oci-archive", "sbom", "singularity"}
    if is_file or subject.startswith((".", "/")) or subject.endswith(("/", ".tar")):
        return Trace(kind="other", text=remove_marks(subject)[:300])
    return image_origin(subject, context, files)

"""Record the downloads that a job runs or applies."""

import posixpath
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.nested import UNREAD
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.files.path_patterns import split_path
from auditor.analysis.steps.inputs.arguments import record_arguments
from auditor.analysis.steps.inputs.fetched import Download, RunArtifact
from auditor.analysis.steps.inputs.pulled_files import note_container_copy
from auditor.analysis.steps.inputs.sources import (
    ADDRESS,
    BUCKETS,
    describe_address,
    describe_excess,
    describe_release,
    name_repository,
)
from auditor.analysis.steps.inputs.stored_results import note_existence_test
from auditor.analysis.steps.inputs.verifications import list_file_verifications
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.shell.state import Command, State
from auditor.readers.text.text_cache import cache_by_arguments
from auditor.readers.text.word_lists import WordLists

MAX_DOWNLOADS = 50
_LISTS = WordLists(__file__, "downloads.yaml")
_CURL, _WGET, _GH = _LISTS.words("curl_options"), _LISTS.words("wget_options"), _LISTS.words("gh_options")
_READERS, _NEUTRAL, _APPLIERS = _LISTS.words("readers"), _LISTS.words("neutral"), _LISTS.words("appliers")
_INTERPRETER = re.compile(r"python[\d.]*|node|ruby|perl|php|pwsh")
_DATA = re.compile(
    r"(?i)\.(?:asc|crt|csv|gpg|html?|json|key|list|log|md|pem|pub|sha\d+\w*|sig|txt|xml)$|sums?$|config$"
)
_PROOF = re.compile(r"(?i)\.(?:asc|pem|sha\d+\w*|sig)$|sums?(?:\.txt)?$")
_LOCAL = re.compile(r"(?:\w+://)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0)\b")
_OF_REQUESTS = ("-d", "--data", "--json", "-F", "--form", "-X", "--request", "-w", "--write-out")
"""Options of curl for requests whose response is usually only a status."""
_SEPARATOR = re.compile(r"""[\s=@<()'"*]+""")
_POWERSHELL = re.compile(r"(?i)\b(?:iex|Invoke-Expression|OutFile|DownloadFile)\b")
_SEARCH = re.compile(r"\$\(gh run list .*")
_BRANCH = re.compile(r"""\s(?:--branch|-b|--commit|-c)[ =]['"]?(\$\{.*?\}\}?|[\w./-]+)""")


def record_downloads(state: State, context: JobContext) -> None:
    """Record the downloads of a script, and which of them its commands verify and use."""
    _record_commands(state.commands, list(state.unread_code), context)


def _record_commands(commands: list[Command], unread_code: list[tuple[int, list[str]]], context: JobContext) -> None:
    fetched = context.actions.fetched
    for position, command in enumerate([*commands, None]):
        while unread_code and unread_code[0][0] <= position:
            texts = unread_code.pop(0)[1]
            _use_downloads(texts, context, is_run=True)
            _run_outputs(texts, context)
        if command is None or not command.words:
            continue
        if fetched.outputs:
            _follow_outputs(command, context)
        note_existence_test(command, context)
        if fetched.downloads and command.name not in {"curl", "wget"}:
            _follow_command(command, context)
        record_arguments(command, context)
        if command.name in {"docker", "nerdctl", "podman"}:
            note_container_copy(command, context)
        if len(fetched.downloads) < MAX_DOWNLOADS:
            fetched.downloads += _list_downloads(command, context)
        elif any(_list_downloads(command, context)):
            context.actions.inputs.append(describe_excess("file", "downloads", MAX_DOWNLOADS, command.at))


def finish_downloads(context: JobContext) -> None:
    """Record the inputs on servers, and the files that no command names. Actions and build tools can still use them."""
    if commands := [each for clues in context.actions.clues.values() for each in clues.server_commands]:
        from auditor.analysis.steps.inputs.server_code import record_server_code

        piped = [(number + 1, [each.output]) for number, each in enumerate(commands) if each.is_output_installed]
        files = [(number, each.words[1:]) for number, each in enumerate(commands) if each.name == UNREAD]
        _record_commands(commands, sorted([*piped, *files]), context)
        record_server_code(commands, context)
    for download in context.actions.fetched.downloads:
        if download.paths and not download.is_data:
            _record(download, context)
    context.actions.fetched.downloads = []


def record_powershell_downloads(script: str, at: At, context: JobContext) -> None:
    """Record the addresses on the lines of a PowerShell script that run or save a download."""
    for line in filter(_POWERSHELL.search, script.splitlines()):
        context.actions.inputs += [describe_address("script", address, at) for address in ADDRESS.findall(line)]


def find_searched_runs(download: RunArtifact, run: str) -> RunArtifact:
    """Return a download with the branch or commit that `gh run list` searches for. `run`: the text of its ID."""
    branch = _BRANCH.search(run) if _SEARCH.fullmatch(run) else None
    return download._replace(branch=branch[1]) if branch else download


def _list_downloads(command: Command, context: JobContext) -> Iterator[Download]:
    words = command.words
    if command.name in {"curl", "wget"}:
        yield from _list_requests(command)
    elif command.name == "gh" and words[1:3] in (["release", "download"], ["run", "download"]):
        arguments = options.parse(words[3:], _GH)
        repository = name_repository(arguments.last("-R", "--repo") or command.variable("GH_REPO"))
        for name in arguments.all("-p", "--pattern", "-n", "--name") or ["*"]:
            if words[1] == "run":
                download = RunArtifact(name, command.at, arguments.verb or "*", repository)
                context.actions.fetched.artifacts.append(find_searched_runs(download, arguments.verb))
            elif not _PROOF.search(name):
                release = describe_release("file", name, repository, arguments.verb, command.at)
                yield Download(release, [arguments.last("-O", "--output") or name])
    elif command.name == "gh" and words[1:2] == ["api"]:
        for path in (word.lstrip("/") for word in words if word.lstrip("/").startswith("repos/")):
            query = "".join(f"?{word}" for word in words if word.startswith("ref="))
            address = f"https://api.github.com/{path}{query}".replace("{owner}/{repo}", "${GITHUB_REPOSITORY}")
            yield _describe_download(address, command.writes, command)
    elif command.name in {"aws", "gcloud", "gsutil"} and "cp" in words[1:3]:
        source, *targets = [word for word in words[words.index("cp") + 1 :] if not word.startswith("--")] or [""]
        if source.startswith(BUCKETS) and targets and not targets[0].startswith(BUCKETS):
            paths = [] if targets[0] == "-" else [source if targets[0].endswith(("/", ".")) else targets[0]]
            yield replace(_describe_download(source, paths, command), is_data=True)


def _list_requests(command: Command) -> Iterator[Download]:
    is_curl = command.name == "curl"
    arguments = options.parse(command.words[1:], _CURL if is_curl else _WGET)
    outputs = arguments.all("-o", "--output") if is_curl else arguments.all("-O", "--output-document")
    keeps_name = arguments.has("-O", "--remote-name") if is_curl else not outputs and not arguments.has("--spider")
    for address in [*_list_addresses(arguments), *arguments.all("--url")]:
        if ("." in address or "$" in address) and not _LOCAL.match(address):
            paths = [*outputs, *command.writes, *([address.partition("?")[0]] if keeps_name else [])]
            download = _describe_download(address, paths, command)
            yield replace(download, is_data=True) if is_curl and arguments.has(*_OF_REQUESTS) else download


def _list_addresses(arguments: options.Options) -> list[str]:
    """Return the operands of a request. Beside a certain address, a word after an unknown option is its value."""
    words = enumerate(arguments.positional)
    certain = [word for index, word in words if "://" in word or index not in arguments.possible_values]
    return certain or arguments.positional


def _describe_download(address: str, paths: list[str], command: Command) -> Download:
    paths = [path for path in paths if path != "-" and not path.startswith(("/dev/", "${GITHUB_"))]
    described = describe_address("script", address, command.at)
    return Download(described, paths, is_data=any(map(_DATA.search, paths)))


def _follow_command(command: Command, context: JobContext) -> None:
    """Record what a command does with earlier downloads."""
    fetched, name = context.actions.fetched, command.name
    if verifications := list_file_verifications(command, context):
        fetched.verifications += verifications
    elif name in _READERS:
        for download in fetched.downloads:
            if _is_named(download, [*command.words[1:], command.stdin], is_applied=True):
                download.paths += [path for path in command.writes if not path.startswith(("/dev/", "${GITHUB_"))]
                download.is_data = download.input.origin != "release"
    elif name == "cd":
        for download in fetched.downloads:
            if download.folder and _is_named(download, command.words[1:], is_applied=True):
                _record(download, context)
    elif name not in _NEUTRAL and not any(word.startswith("verify") for word in command.words[1:3]):
        is_program = bool(_INTERPRETER.fullmatch(name)) and command.words[1:2] in ([], ["-"])
        texts = [*(word for word in command.words if "$(" not in word), command.stdin]
        _use_downloads(texts, context, is_run=is_program, is_applied=name in _APPLIERS)


def _follow_outputs(command: Command, context: JobContext) -> None:
    """Record whether a command runs what a command without a description has fetched."""
    if _INTERPRETER.fullmatch(command.name):
        scripts = [word for word in command.words[1:] if not word.startswith("-")]
        _run_outputs(scripts[:1] or [command.stdin], context)
    elif "/" in command.words[0] or command.words[0].startswith("$("):
        _run_outputs(command.words[:1], context)
    elif command.name in _APPLIERS or command.name in _READERS or command.name in {"cp", "install", "mv"}:
        for download, _, text in context.actions.fetched.outputs:
            if _is_output(download, text, [*command.words[1:], command.stdin]):
                download.paths += [*command.writes, *(command.words[-1:] if command.name not in _READERS else ())]


def _run_outputs(texts: list[str], context: JobContext) -> None:
    """Record the outputs of commands without a description among the files and texts that a job runs."""
    actions = context.actions
    for output in [each for each in actions.fetched.outputs if _is_output(each.download, each.text, texts)]:
        source = output.download.input
        actions.fetched.outputs.remove(output)
        actions.inputs[:] = [each for each in actions.inputs if each != source]
        actions.inputs.append(replace(source, type="script", origin="fetched", source=output.program))


def _is_output(download: Download, printed: str, texts: list[str]) -> bool:
    """Return whether texts contain what a command printed, or a path at or below one of its files."""
    paths = [f"{posixpath.normpath(path)}/" for path in download.paths if path]
    return any(
        (printed.startswith("$(") and printed.removesuffix(")") in text)
        or f"{posixpath.normpath(text)}/".startswith(tuple(paths))
        for text in texts
        if text
    )


@cache_by_arguments
def _split_texts(*texts: str) -> tuple[set[str], set[str]]:
    """Return the file names and the folders in the texts of a command, which is compared with each download."""
    words = {word for word in (*texts, *_SEPARATOR.split(" ".join(texts))) if word.strip("/")}
    return {split_path(word)[-1] for word in words}, {word.removeprefix("./").rstrip("/") for word in words}


def _use_downloads(texts: list[str], context: JobContext, *, is_run: bool, is_applied: bool = False) -> None:
    """Record the downloads in the arguments and input of a command, which may run or apply any such data."""
    downloads = context.actions.fetched.downloads
    for download in [item for item in downloads if _is_named(item, texts, is_applied=is_run or is_applied)]:
        if is_run and not download.paths:
            context.actions.fetched.piped_scripts.append(download.input.at)
        downloads.remove(download)
        _record(download, context)


def _is_named(download: Download, texts: list[str], *, is_applied: bool) -> bool:
    """Return whether texts contain a downloaded file, its folder, or the command that prints it."""
    folder = download.folder.lstrip("/")
    near = (word for text in texts if folder in text for word in _SEPARATOR.split(text))
    if download.folder and any(f"/{folder}/" in f"/{word}" for word in near):
        return True
    if not is_applied and (not download.paths or any(map(_DATA.search, download.paths))):
        return False
    if not download.paths:
        address = download.input.name.partition("?")[0].split("://", 1)[-1].removeprefix("api.github.com/")
        return any("$(" in text and address in remove_marks(text) for text in texts)
    names, folders = _split_texts(*texts)
    return any(
        posixpath.dirname(path.removeprefix("./")) in folders or any(fnmatchcase(name, last) for name in names)
        for path in download.paths
        for last in split_path(path)[-1:]
        if last != "*"
    )


def _record(download: Download, context: JobContext) -> None:
    """Add a download to the inputs, with the origin that an earlier verification proves."""
    found: Input = download.input
    if found.origin == "registry":
        context.actions.fetched.extracted.append((found.name, found.at))
        return
    for verification in context.actions.fetched.verifications:
        if download.paths and _is_named(download, [verification.subject], is_applied=True):
            pinned = replace(found, origin="pinned", ref="", source="")
            ref, repository = verification.ref, verification.repository
            found = replace(pinned, origin="ref", repository=repository, ref=ref) if ref else pinned
    context.actions.inputs.append(found)

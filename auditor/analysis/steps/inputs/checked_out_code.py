"""Track the code that a job checks out in addition to its own commit, and convert it to inputs."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployment_repository import repository_name
from auditor.analysis.steps.scripts.code_arguments import list_used_files
from auditor.analysis.steps.scripts.traced_values import (
    CHOSEN,
    EMPTY,
    FORK_ONLY,
    OWN,
    STORED,
    Traced,
    ValueOrigin,
    chosen,
    either,
    join,
    list_secrets,
    own_ref,
    plain,
)
from auditor.analysis.tools.loading import find_options
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.model.facts.inputs import Input, InputOrigin, InputType
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.readers.text.files import Unreadable

NEWEST_TAG = plain("refs/tags/*")
_COMMIT = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}")
_OWN = re.compile(r"\$\{\{ own:(\S*) \}\}")
_PREFIX = re.compile(r"^\+?(?:refs/remotes/)?(?:origin/)?")
_ANCESTOR = re.compile(r"(?:[~^]\d*|\^\{\w*\})+$")
_FILE = re.compile(r"^(?!refs/)(?:\.|.*(?:/$|\*|\.[a-z]{2,5}$))")
_HOST = re.compile(r"(?:[a-z+]+://(?:[^/]*@)?|[\w-]+@)([\w.-]+)[:/]")
_MAIN_BRANCH = re.compile(r"(?:refs/remotes/)?origin/(?:HEAD|main|master)")
_PATCH = re.compile(r"(?:\.diff|\.patch|\*)$")
_CREATING = ("-b", "-B", "-c", "--create", "--orphan")
_REDIRECTED = "it is unknown whether the values that the step selects for forks lead to production"
OutsiderRuns = dict[int, str]
"""Number of each kind of run in which an outsider takes part -> why it may end earlier, "" if it does not."""
ANY_RUN = -1
"""The number for runs that no outsider starts. They can still search for the artifact of a fork."""


class _Code(Struct):
    """Code that a command or step has put into a folder."""

    folder: str
    inputs: list[Input]
    is_merged: bool = False
    """Whether it was added to the files of another commit."""
    is_available: bool = False
    """Whether a later command can read it."""
    is_used: bool = False
    """Whether a later command runs in its folder or names it."""
    is_artifact: bool = False
    is_replaced: bool = False
    outsider_runs: OutsiderRuns = {}
    """The runs in which an outsider can choose the files."""
    run_by: set[tuple[int, str]] = set()
    """The `outsider_runs` in which a later command runs the files."""
    named_by: set[tuple[int, str]] = set()
    """The `outsider_runs` in which a later command receives the files."""


class Revision(Struct, frozen=True):
    """A change of the commit in a folder."""

    folder: str
    inputs: list[Input]
    """Where the code comes from. Empty for the commit of the run."""
    at: At
    replaces: bool = False
    """Whether it always replaces all files."""
    may_be_own: bool = False
    """Whether one of the possible refs is that of the run."""


class CheckedOutCode(Struct):
    """The checkouts of one variant of a job. Folders are relative to the workspace."""

    context: JobContext
    outsider_runs: OutsiderRuns = {}
    """The runs in which the current step runs."""
    redirected: set[int] = set()
    """The `outsider_runs` in which the current step has other arguments, such as the target of a preview."""
    archive: At | None = None
    """The step that has downloaded an artifact of another run as an archive."""
    _artifacts: list[_Code] = []
    written: dict[str, Traced] = {}
    """Path -> the chosen values that the job has written to the file."""
    _printed: list[list[Input]] = []
    """The origins of the files of other refs that commands have printed."""
    _code: list[_Code] = []
    _repositories: dict[str, Traced] = {}
    """Folder or name of a remote -> its repository."""
    _refs: dict[str, tuple[Traced, Traced] | None] = {}
    """Local name, such as FETCH_HEAD -> its repository and ref. None for a branch that the job has created."""
    _heads: dict[str, Traced] = {}
    """Folder -> its ref."""
    _committed: set[str] = set()
    revisions: list[Revision] = []

    def list_inputs(self) -> Iterator[Input]:
        """Yield the inputs, except for checkouts that only receive a commit."""
        for code in self._code:
            is_target = code.folder in self._committed and not (code.is_used or code.is_merged)
            if code.is_available or code.is_merged:
                yield from (each for each in code.inputs if not is_target or each.origin not in {"ref", "unknown"})
        yield from (each for artifact in self._artifacts for each in artifact.inputs if each.outsiders)

    @property
    def last_checkout(self) -> _Code:
        return self._code[-1]

    def list_foreign(self) -> Iterator[_Code]:
        """Yield the checkouts and artifacts that an outsider can choose."""
        return (code for code in (*self._code, *self._artifacts) if code.outsider_runs)

    def add_artifact(self, name: str, folder: str, at: At, outsider_runs: OutsiderRuns, *, fixed: bool = False) -> None:
        """Record that an artifact is extracted to a folder."""
        item = Input(type="file", name=f"artifact {name}", origin="run", ref="*", fixed=fixed, entered=at, at=at)
        self._artifacts.append(_Code(folder, [item], is_artifact=True, outsider_runs=outsider_runs))

    def note_run(self, program: str, arguments: Sequence[str], folder: str, at: At, *, builds: bool = True) -> None:
        """Record which files of outsiders a command runs or receives. `program` is "" for an action. `builds`: whether
        an unknown program runs the project in its folder."""
        if program in {"cp", "mv", "tar", "unzip"} and (self._artifacts or self.archive):
            self._move_artifacts(program, options.parse(arguments, frozenset({"-C", "-d"})), folder)
        for code in self.list_foreign():
            runs, names = list_used_files(program, arguments, is_project=builds and not code.is_artifact)
            uses = {
                (key, why or self.outsider_runs[key])
                for key, why in code.outsider_runs.items()
                if key in self.outsider_runs
            }
            is_run = any(self._contains(code, self.resolve_path(folder, path)) for path in runs)
            if uses and (is_run or any(self._contains(code, self.resolve_path(folder, path)) for path in names)):
                if code.is_artifact and not code.run_by:
                    code.inputs = [replace(each, at=at) for each in code.inputs]
                if code.is_artifact and not is_run:
                    uses = {(key, _REDIRECTED if key in self.redirected else why) for key, why in uses}
                (code.run_by if is_run else code.named_by).update(uses)

    def _move_artifacts(self, program: str, arguments: options.Options, folder: str) -> None:
        """Record where a command copies or extracts the files of artifacts."""
        paths = [self.resolve_path(folder, path) for path in arguments.positional]
        is_copy, written = program in {"cp", "mv"}, arguments.positional
        target = paths.pop() if is_copy and paths else self.resolve_path(folder, arguments.last("-C", "-d") or ".")
        if program == "unzip" and self.archive is not None:
            self.add_artifact("*", target, self.archive, self._list_visits())
        for code in self._artifacts[:50]:
            for path, text in zip(paths, written, strict=False):
                if self._contains(code, path):
                    is_named = is_copy and target == "." and not text.endswith(("*", "."))
                    self._artifacts.append(
                        replace(
                            code, folder=posixpath.basename(path) if is_named else target, run_by=set(), named_by=set()
                        )
                    )

    def read_foreign(self, path: str) -> Traced | None:
        """Return the content of a file if an outsider can choose it."""
        for code in self.list_foreign():
            if code.inputs and self._contains(code, path) and "$" not in path and ANY_RUN not in code.outsider_runs:
                first = code.inputs[0]
                name, at = f"file {posixpath.basename(path)}", first.entered or first.at
                return chosen(ValueOrigin(name, "event", "", at, fixed=first.fixed, ref=FORK_ONLY))
        return None

    def _contains(self, code: _Code, path: str) -> bool:
        is_below = f"{path}/".startswith(f"{code.folder}/") or (code.folder == "." and not path.startswith(("/", "..")))
        return is_below and not code.is_replaced and self.find_root(path) == self.find_root(code.folder)

    def _list_visits(self) -> OutsiderRuns:
        return {key: why for key, why in self.outsider_runs.items() if key != ANY_RUN}

    def _add(self, folder: str, repository: Traced, ref: Traced, at: At, *, is_certain: bool, is_merged: bool) -> None:
        """Add a checkout. The number of a pull request selects its code only in `refs/pull`."""
        for code in (*self._code, *self._artifacts) if is_certain else ():
            code.is_replaced |= code.folder == folder
        origins = [each for each in (*repository.origins, *ref.origins) if each.origin in {"event", "unknown"}]
        is_foreign = any("pull/" in "".join(ref.texts) or not each.name.endswith(".number") for each in origins)
        inputs = list(self._describe(repository, ref, at))
        self._code.append(_Code(folder, inputs, is_merged, outsider_runs=self._list_visits() if is_foreign else {}))
        may_be_own = any(not text or OWN in text for text in ref.texts)
        self.revisions.append(Revision(folder, inputs, at, is_certain, may_be_own))

    def apply_patch(self, program: str, files: Iterable[str], folder: str, at: At) -> None:
        """Record `git apply`, `git am` or `patch`. Only a patch in the repository was reviewed with the commit."""
        paths = (self.context.find_own_path(self.resolve_path(folder, name)) for name in files if _PATCH.search(name))
        if any(self.context.workspace.contains(path) for path in paths if path):
            return
        inputs = [Input(type="file", name="patch", origin="unknown", source=explain_input("patch"), at=at)]
        if program != "git":  # its unlisted subcommand is an input already
            self._code.append(_Code(self.find_root(folder), inputs, is_merged=True))
        self.revisions.append(Revision(self.find_root(folder), inputs, at))

    def list_stored(self, value: Traced, kind: InputType, at: At) -> Iterator[Input]:
        """Yield the secrets and the files of other refs in a value."""
        for name in list_secrets(value):
            yield Input(type=kind, name=f"secrets.{name}", origin="secret", source=name, at=at)
        for mark, number in (match for text in value.texts for match in STORED.findall(text)):
            for inputs in self._printed[int(number[:6]) :][:1] if mark == "FILE" and number.isdecimal() else ():
                yield from (replace(each, type="code" if kind == "text" else kind) for each in inputs)

    def print_file(self, name: str, words: Sequence[Traced], folder: str, at: At) -> Traced:
        """Return the file of another ref that `git show` or `git cat-file` prints."""
        texts = [word.text for word in words]
        if name != "git" or not {"show", "cat-file"} & set(texts) or texts[-1][:1] in "-:":
            return EMPTY
        root = self.find_root(self.resolve_path(folder, texts[1]) if texts[0] == "-C" else folder)
        ref = words[-1].part(*(_split_refspec(text)[0] for text in words[-1].texts))
        if not _split_refspec(texts[-1])[1] or (found := self._find_ref(root, ref)) is None:
            return EMPTY
        self._printed.append(list(self._describe(*found, at)))
        return plain(f"${{FILE__{len(self._printed) - 1}}}")

    def check_out(self, folder: str, repository: Traced, ref: Traced, at: At, *, is_certain: bool = True) -> None:
        """Record that a folder gets the files of a ref. `is_certain`: whether they always replace the earlier files."""
        self._code = [
            code for code in self._code if code.folder != folder or code.is_available or not is_certain
        ]  # fmt: skip
        self._repositories[folder], self._heads[folder] = repository, ref
        self._add(folder, repository, ref, at, is_certain=is_certain, is_merged=False)

    def note_command(self, folder: str | None, paths: Iterable[str] = ()) -> None:
        """Record a later command. `folder`: where it runs, None if it only edits files. `paths`: those that it names."""
        unused = [code for code in self._code if not (code.is_used and code.is_available)]
        used = {self.find_root(path) for path in (*paths, folder) if path is not None} if unused else ()
        for code in unused:
            code.is_available, code.is_used = True, code.is_used or code.folder in used

    def note_commit(self, folder: str) -> None:
        """Record that the job commits the files of a folder."""
        self._committed.add(self.find_root(folder))

    def find_head(self, folder: str) -> Traced:
        """Return the commit in a folder."""
        head = self._heads.get(self.find_root(folder), EMPTY)
        return own_ref() if head == EMPTY else head.limit("word")

    def find_root(self, path: str) -> str:
        """Return the folder of the innermost checkout that contains a path."""
        return max((name for name in self._repositories if f"{path}/".startswith(f"{name}/")), key=len, default=".")

    def resolve_path(self, folder: str, name: str) -> str:
        """Return a path relative to the workspace."""
        inside = name.removeprefix(self.context.workspace.mount)
        return posixpath.normpath(posixpath.join(folder, name) if inside == name else f".{inside}")

    def run_git(self, words: Sequence[Traced], folder: str, at: At, *, is_certain: bool) -> None:
        """Record a command of `git`. `words`: its arguments."""
        while words and words[0].text.startswith("-"):
            folder = self.resolve_path(folder, words[1].text) if words[0].text == "-C" and words[1:] else folder
            words = words[2:] if words[0].text in {"-C", "-c"} else words[1:]
        verb, by_text = words[0].text if words else "", {word.text: word for word in words}
        texts = [word.text for word in words[1:]]
        has_paths = "--" in texts and verb != "clone"
        arguments = options.parse(texts[: texts.index("--")] if has_paths else texts, find_options("git", "checkout"))
        operands, root = [by_text[text] for text in arguments.positional], self.find_root(folder)
        named = arguments.last("-b", "--branch", "--source")
        option = by_text.get(named) or join(words).part(named)
        if verb == "clone" and operands:
            name = arguments.positional[1:2] or [posixpath.basename(operands[0].text.rstrip("/")).removesuffix(".git")]
            ref = option if named else plain("HEAD")
            self.check_out(self.resolve_path(folder, name[0]), operands[0], ref, at, is_certain=is_certain)
        elif verb == "remote" and arguments.verb in {"add", "set-url"} and len(operands) > 2:
            self._repositories[f"{root} {operands[1].text}"] = operands[2]
        elif verb in {"fetch", "pull"}:
            self._fetch(operands, root)
            if verb == "pull" and operands[1:]:
                self._switch(root, plain("FETCH_HEAD"), at, is_certain=False)
        elif verb == "worktree" and arguments.verb == "add" and operands[2:]:
            tree = self.resolve_path(folder, operands[1].text)
            self._repositories[tree] = self._repositories.get(root, EMPTY)
            self._refs |= {
                key.replace(root, tree, 1): ref for key, ref in self._refs.items() if key.startswith(f"{root} ")
            }
            self._switch(tree, operands[2], at, is_certain=is_certain)
        elif verb in {"checkout", "switch", "reset", "rebase"}:
            has_paths |= len(operands) > 1
            changes_files = verb != "reset" or arguments.has("--hard", "--merge", "--keep")
            if operands and changes_files and not self._is_path(operands[0].text, folder):
                is_whole = is_certain and not has_paths and verb != "rebase"
                self._switch(root, operands[0], at, is_certain=is_whole, is_merged=has_paths)
            self._refs |= {f"{root} {name}": None for name in arguments.all(*_CREATING)}
        elif verb in {"merge", "cherry-pick", "restore"}:
            for ref in operands if verb != "restore" else [option] if named else []:
                self._switch(root, ref, at, is_certain=False, is_merged=True)
        elif verb == "archive" and operands:
            self._switch(root, operands[0], at, is_certain=False, is_merged=True)
        elif verb == "submodule" and arguments.has("--remote"):
            reason = explain_input("submodules")
            unknown = Input(type="code", name="submodules", origin="unknown", source=reason, at=at)
            self._code.append(_Code(root, list(self._list_submodules(root, at)) or [unknown]))
        elif verb == "merge-base" and arguments.has("--is-ancestor") and _MAIN_BRANCH.fullmatch(texts[-1]):
            self._doubt_chosen_refs(root)
        elif verb == "commit":
            self.note_commit(folder)
        elif verb == "push":
            self.note_command(None if arguments.verb in {"", "origin"} or root in self._committed else folder)

    def _doubt_chosen_refs(self, root: str) -> None:
        """Record that a job may reject the ref that a person has entered. The choices of outsiders stay findings."""
        reason = explain_input("merge-base")
        for code in self._code:
            if code.folder == root and not code.outsider_runs:
                code.inputs = [
                    replace(each, origin="unknown", source=reason) if each.origin == "starter" else each
                    for each in code.inputs
                ]

    def download_run(self, arguments: Sequence[str], folder: str, at: At) -> None:
        """Record `gh run download`."""
        parsed = options.parse(arguments, frozenset({"-D", "--dir", "-n", "--name"}))
        target = self.resolve_path(folder, parsed.last("-D", "--dir") or ".")
        self.add_artifact(parsed.last("-n", "--name") or "*", target, at, self._list_visits())

    def _is_path(self, name: str, folder: str) -> bool:
        path = None if "$" in name else self.context.find_own_path(self.resolve_path(folder, name))
        return bool(_FILE.search(name)) or (
            path is not None and "/" in name and self.context.workspace.list_folders(path) is not None
        )

    def _fetch(self, operands: Sequence[Traced], root: str) -> None:
        remote = operands[0] if operands else plain("origin")
        repository = self._find_remote(root, remote.text) or remote
        sources = []
        for spec in operands[1:]:
            sources.append(spec.part(*(_split_refspec(text)[0] for text in spec.texts)))
            if (name := _split_refspec(spec.text)[1]) and "*" not in name:
                self._refs[f"{root} {_PREFIX.sub('', name).removeprefix('refs/heads/')}"] = (repository, sources[-1])
        self._refs[f"{root} FETCH_HEAD"] = (repository, either(sources) if sources else own_ref())

    def _find_remote(self, root: str, name: str) -> Traced | None:
        default = self._repositories.get(root, EMPTY) if name == "origin" else None
        return self._repositories.get(f"{root} {name}", default)

    def _find_ref(self, root: str, ref: Traced) -> tuple[Traced, Traced] | None:
        """Return the repository and ref for a local name, None for the current commit."""
        name, (remote, _, branch) = _ANCESTOR.sub("", _PREFIX.sub("", ref.text)), ref.text.partition("/")
        other = self._find_remote(root, remote) if branch and remote != "origin" else None
        default = (other, ref.part(branch)) if other else (self._find_remote(root, "origin") or EMPTY, ref)
        is_current = name in {"HEAD", "-", "@", "@{u}"} and len(ref.texts) == 1
        return None if is_current else self._refs.get(f"{root} {name}", default)

    def _switch(self, root: str, ref: Traced, at: At, *, is_certain: bool, is_merged: bool = False) -> None:
        if (found := self._find_ref(root, ref)) is None:
            return
        if is_certain:
            self._code = [code for code in self._code if code.folder != root or code.is_available]
        self._heads |= {} if is_merged else {root: found[1] if is_certain else either([self.find_head(root), found[1]])}
        self._add(root, *found, at, is_certain=is_certain, is_merged=is_merged)

    def _list_submodules(self, root: str, at: At) -> Iterator[Input]:
        try:
            text = self.context.workspace.text(".gitmodules", {}) if root == "." else None
        except Unreadable:
            return
        for section in (text or "").split("[submodule")[1:]:
            keys = {
                key.strip(): value.strip() for key, _, value in (line.partition("=") for line in section.split("\n"))
            }
            url, branch = keys.get("url", "$"), keys.get("branch", "HEAD")
            url = posixpath.normpath(f"{repository_of(self.context.identity)}/{url}") if url[:1] == "." else url
            yield from self._describe(plain(url), own_ref() if branch == "." else plain(branch), at)

    def _describe(self, repository: Traced, ref: Traced, at: At) -> Iterator[Input]:
        """Yield the inputs for a ref in a repository. A pinned commit is the same in every repository."""
        is_pinned = all(map(_COMMIT.fullmatch, ref.texts))
        is_fixed = any(origin.is_commit for origin in ref.origins)
        is_request = any(text.lstrip("+").removeprefix("refs/").startswith("pull/") for text in ref.texts)
        yield from (origin.as_input("code", at) for origin in (() if is_pinned or is_fixed else repository.origins))
        for address in repository.texts:
            name = repository_name(address, self.context) if address and OWN not in address else ""
            for origin in ref.origins:
                item = origin.as_input("code", at)
                yield replace(item, selects_request=True) if is_request and item.origin == "starter" else item
            for text in ref.texts if is_pinned or CHOSEN not in address else ():
                if CHOSEN not in text and (described := _describe_ref(name, address, text, at)) is not None:
                    yield described


def _split_refspec(text: str) -> tuple[str, str]:
    source, _, target = text.replace(OWN, "\0").partition(":")
    return source.replace("\0", OWN), target.replace("\0", OWN)


def _describe_ref(repository: str, address: str, written: str, at: At) -> Input | None:
    """Return the input for a ref that the files name, None for the run's own commit."""
    ref = _ANCESTOR.sub("", _PREFIX.sub("", written))
    if own := _OWN.fullmatch(ref.removeprefix("refs/heads/").removeprefix("refs/").removeprefix("tags/")):
        ref = (own[1] or "*") if repository else ""
    if not repository and (not ref or (OWN in ref and "pull/" in ref)):
        return None
    ref = _OWN.sub(lambda match: match[1] or "*", ref)
    ref = "" if ref == "HEAD" else ref
    name = STORED.sub("*", "@".join(filter(None, (repository, ref)))).replace("${}", "*") or "HEAD"

    def create(origin: InputOrigin, ref: str = "", source: str = "") -> Input:
        known = "" if "$" in repository else repository
        return Input(type="code", name=name, origin=origin, repository=known, ref=ref, source=source, at=at)

    if _COMMIT.fullmatch(ref):
        return create("pinned")
    if (host := _HOST.match(address)) is not None and "github" not in host[1] and "." in host[1]:
        return Input(type="code", name=f"{host[1]}/{repository}", origin="download", at=at)
    if ref.removeprefix("refs/").startswith("pull/"):
        return create("ref", "*")
    if "$" in repository or "$" in ref:
        return create("unknown", source=explain_input("commit"))
    kind, _, short = ref.removeprefix("refs/").partition("/")
    return create("ref", {"heads": f"branch {short}", "tags": f"tag {short}"}.get(kind, ref))

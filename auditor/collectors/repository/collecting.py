"""Collect the facts of each repository."""

import os
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from itertools import filterfalse
from pathlib import Path

from msgspec import UNSET, Struct, UnsetType, structs

from auditor.analysis.migrations import MADE, Declaration
from auditor.analysis.migrations.presence import is_home, may_document_policies, needs_search
from auditor.analysis.questions.identities import build_product_id
from auditor.analysis.scope.services import get_entry, names_system
from auditor.collectors import list_missing_path_gaps, pipeline_folders
from auditor.collectors.repository import KINDS, Config, Part
from auditor.collectors.repository.app_files import find_app_files, find_automerge
from auditor.collectors.repository.build_tools import find_build_tools
from auditor.collectors.repository.content import find_by_content
from auditor.collectors.repository.dividing import divide
from auditor.collectors.repository.locations import PATHS
from auditor.collectors.repository.owners import RepositoryOwners, read_owners
from auditor.collectors.repository.patterns import PatternError
from auditor.collectors.repository.releases import list_borrowed, list_dockerfiles, search_automation
from auditor.collectors.repository.risk_paths import Hit, find_hits
from auditor.config.schedules import AUDIT_STEP, github_check, github_workflow
from auditor.discovery import unsupported_ci
from auditor.discovery.platforms import PLATFORMS
from auditor.evidence.collected import Search, gaps_of_searches
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import At, Fact, Gap
from auditor.model.evidence import Assumed
from auditor.model.facts.migrations import Migration
from auditor.model.facts.repository import Ownership, Repository, RiskPath, RuleFile
from auditor.model.question import AnswerType, Topic
from auditor.readers.folders import walk_names
from auditor.readers.git import placeholders
from auditor.readers.git.missing import EMPTY_SUBMODULE, submodules
from auditor.readers.text import memo
from auditor.readers.text.files import Unreadable
from auditor.words import list_cited, sentence

_HINT_READABLE = "Make it readable for the user who runs the audit."
_NOT_DEPLOYED = re.compile(
    r"^(?:docs?|\.github)/|^auditor\.yaml$|(?:^|/)(?:CODEOWNERS|LICENSE|NOTICE|\.gitignore)$|\.(?:md|rst)$"
)
_RENOVATE_FILES = (
    "renovate.json", "renovate.jsonc", "renovate.json5", ".github/renovate.json", ".github/renovate.jsonc",
    ".github/renovate.json5", ".renovaterc", ".renovaterc.json", ".renovaterc.jsonc", ".renovaterc.json5",
    "package.json",
)  # fmt: skip
"""Renovate uses the first one that exists."""
_NEW_FILE = "new.yaml"
"""Stands for a file that a change adds."""
_HINT_DECLARED = "Review these pipelines manually."
_HINT_SOURCE = "Add `github_actions: {{path: {}}}` to `sources` in auditor.yaml."
_HINT_REVIEW = "Review these pipelines manually. To accept the unknown results, use `allow_unknown` in auditor.yaml."


class _RepositoryFiles(Struct):
    """The files of a repository, relative to its root."""

    repository: RepositoryRoot
    files: list[str] = []
    unreadable: dict[str, str] = {}
    """Folders that could not be listed -> reason."""
    folder_links: dict[str, str] = {}
    """Symbolic links to folders, with the path of each target from the root."""
    submodules: dict[str, list[str]] = {}
    """Submodule -> its files. They have their own history, and the rules for code owners do not apply to them."""
    empty_submodules: dict[str, str] = {}
    """Submodules that are not checked out -> reason."""

    @property
    def prefix(self) -> str:
        """Return the prefix that makes a path relative to the root of the git repository."""
        if self.repository.root == self.repository.codeowners_root:
            return ""
        inner = Path(os.path.relpath(self.repository.root, self.repository.codeowners_root)).as_posix()
        return "" if inner == "." else inner + "/"

    def files_below(self, folder: str) -> list[str]:
        return [path for path in self.files if path.startswith(folder + "/") or path == folder]

    def find_error(self, path: str) -> str:
        """Return why the files of a folder are not completely known, or ""."""
        for folder, reason in self.unreadable.items():
            if folder in {"", path} or folder.startswith(path + "/") or path.startswith(folder + "/"):
                return f"{folder or 'the repository'} could not be read: {reason}"
        return ""


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed | Search]:
    """Yield the facts of all repositories below `config.path`, or those of one part."""
    if isinstance(config, Part):
        yield from _collect_part(config, context)
        return
    searches = []
    for part in divide(config, context):
        for item in _collect_part(part, context):
            if isinstance(item, Search):
                searches.append(item)
            else:
                yield item
    yield from gaps_of_searches(searches)


def _collect_part(part: Part, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed | Search]:
    for name, path in part.absent:
        hint = "Correct `sources.repository.path`, or remove the source."
        yield from list_missing_path_gaps(KINDS, name, f"There is no folder at {path}.", path, hint)
    repository = part.repository
    if repository is None:
        return
    tree = _list_files(repository, part.nested)
    owned = read_owners(repository, context)
    if not part.only_rule_files:
        yield from _repository_facts(tree, context)
        yield from _code_owners_facts(tree, owned)
        yield from _risk_path_facts(tree, owned, context)
        yield from _migration_facts(tree, part.entries, context)
    yield from _rule_file_facts(tree, owned, context)


def _migration_facts(
    tree: _RepositoryFiles, entries: Mapping[str, list[Declaration]], context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap | Assumed | Search]:
    """Yield the migrations of a repository and its migration policy, which can exist without migrations."""
    has_other_files = (
        tree.unreadable or tree.submodules or tree.empty_submodules or any(map(is_home, tree.folder_links))
    )
    if has_other_files or any(entries.values()) or any(map(needs_search, tree.files)):
        yield from _search_migrations(tree, entries, context)
    elif documents := list(filter(may_document_policies, tree.files)):
        from auditor.analysis.migrations.documents import read_contracts
        from auditor.analysis.migrations.repository_reader import RepositoryReader

        yield from read_contracts(RepositoryReader(tree.repository, context), documents)


def _search_migrations(
    tree: _RepositoryFiles, entries: Mapping[str, list[Declaration]], context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap | Assumed | Search]:
    """Yield the migrations of a repository, and whether it contains those that the entries configure."""
    from auditor.analysis.migrations.collecting import facts
    from auditor.analysis.migrations.declared import resolve

    declarations = [declaration for entry in entries.values() for declaration in entry]
    declared = resolve(declarations, tree.files)
    unreadable = dict(tree.unreadable)
    if missing := tree.empty_submodules:
        from auditor.analysis.migrations.submodules import select_possible

        unreadable |= select_possible(missing, tree.repository.root, tree.files, is_declared=bool(declarations))
    is_deployed = partial(context.deploys_each_merge, tree.repository.name)
    found = list(facts(tree.repository, tree.files, unreadable, tree.folder_links, context, declared, is_deployed))
    yield from found
    if folders := {item[1].folder for item in found if isinstance(item, tuple) and isinstance(item[1], Migration)}:
        from auditor.analysis.reconciliation.image_sources import list_source_items

        yield from list_source_items(tree.repository, tree.files, sorted(folders), context)
    for path in tree.submodules:
        yield from _submodule_migrations(tree, path, declarations, declared.met, context)
    for number, entry in entries.items():
        for position, declaration in enumerate(entry):
            if declaration.tool != "none":
                gaps = [] if declaration in declared.met else _missing_migration_gaps(declaration, tree.repository)
                yield Search(f"migrations {number}.{position}", gaps)


def _missing_migration_gaps(declaration: Declaration, repository: RepositoryRoot) -> list[Gap]:
    """Return the gaps of a repository if no repository contains the configured migrations."""
    tool = f"{declaration.tool} " if declaration.tool not in {None, "sql", "code"} else ""
    path = posixpath.normpath(f"{repository.name}/{declaration.path}")
    reason = f"There is no {tool}migration at {declaration.path}."
    hint = "Correct `sources.repository.migrations`, or remove the entry."
    gap = Gap("", path, reason, "migration.missing", values=(declaration.path,), hint=hint, hint_type="source")
    return [structs.replace(gap, kind=kind) for kind in MADE]


def _list_files(repository: RepositoryRoot, nested_roots: Collection[Path]) -> _RepositoryFiles:
    tree = _RepositoryFiles(repository)
    skipped = {Path(os.path.relpath(root, repository.root)).as_posix() for root in nested_roots}
    for entry in walk_names(repository.root):
        if isinstance(entry, tuple):
            folder = _decode_name(Path(os.path.relpath(entry[0], repository.root)).as_posix())
            errors = tree.empty_submodules if entry[1] == EMPTY_SUBMODULE else tree.unreadable
            errors["" if folder == "." else folder] = entry[1]
            continue
        path = _decode_name(entry.name)
        if path.endswith("/.git"):
            skipped.add(path.removesuffix("/.git"))
        tree.files.append(path)
        if entry.entry.is_symlink() and (entry.folder / entry.entry.name).is_dir():
            target = os.path.relpath((entry.folder / entry.entry.name).resolve(), repository.root.resolve())
            tree.folder_links[path] = _decode_name(Path(target).as_posix())
    if skipped:  # other repositories and submodules: not this repository's files
        inside = _files_in(tree.files, skipped)
        tree.files = [path for path in tree.files if path not in inside]
        for submodule in submodules(repository.root):
            name = submodule.relative_to(repository.root).as_posix()
            if name in skipped and submodule not in nested_roots:
                own = _files_in(inside, {name}) - _files_in(inside, {other for other in skipped if other != name})
                tree.submodules[name] = sorted(file.removeprefix(f"{name}/") for file in own)
    return tree


def _submodule_migrations(
    tree: _RepositoryFiles,
    path: str,
    declarations: Iterable[Declaration],
    met: set[Declaration],
    context: CollectContext,
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the migrations of a submodule, which has a history of its own. `met`: gets the declarations that apply
    to the submodule."""
    from auditor.analysis.migrations.collecting import facts
    from auditor.analysis.migrations.declared import resolve

    root = tree.repository.root / path
    submodule = structs.replace(tree.repository, name=f"{tree.repository.name}/{path}", root=root, codeowners_root=root)
    inner = {
        structs.replace(declaration, path=posixpath.relpath(declaration.path, path)): declaration
        for declaration in declarations
        if f"{posixpath.normpath(declaration.path)}/".startswith(f"{path}/")
    }
    used_outside = Declaration(path=".", shared=True)  # the code of the repository also uses the database
    resolved = resolve([*inner, used_outside], tree.submodules[path])
    yield from facts(submodule, tree.submodules[path], {}, {}, context, resolved)
    met.update(inner[declaration] for declaration in resolved.met & inner.keys())


def _files_in(paths: Iterable[str], folders: Collection[str]) -> set[str]:
    """Return the paths that are in one of the folders."""
    return {
        path
        for path in paths
        if any(path[:index] in folders for index, character in enumerate(path) if character == "/")
    }


def _decode_name(path: str) -> str:
    """Return a file name as text. Names that are not UTF-8 stay recognizable and can be written to a report."""
    return path if path.isascii() else os.fsencode(path).decode("utf-8", "replace")


def _repository_facts(tree: _RepositoryFiles, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    repository, files = tree.repository, tree.files
    remote: str | None = repository.remote
    branch: str | None = repository.default_branch
    if repository.git_error:
        remote, branch = remote or None, branch or None
        for value, kind in ((remote, "repository.remote"), (branch, "repository.default_branch")):
            if value is None:
                hint = repository.git_hint or _HINT_READABLE
                reason = sentence(repository.git_error)
                hint_type: AnswerType | UnsetType = "declaration" if repository.git_hint else UNSET
                yield Gap(kind, repository.name, reason, "git.unreadable", hint=hint, hint_type=hint_type)
    deployed_by = get_entry(context.scope, repository.name).deployed_by
    others = list(_unsupported_pipeline_gaps(repository, files, context, deployed_by))
    other_scans: bool | UnsetType = UNSET
    if others and all(gap.unsupported for gap in others) and repository.root == repository.codeowners_root:
        from auditor.collectors.repository.other_scans import may_scan

        other_scans = may_scan(repository.root, files, context.products)
    unread = list[Gap]()
    renovate_file = next((repository.root / name for name in _RENOVATE_FILES if name in files), None)
    automerge = find_automerge(repository, context, renovate_file, unread) if renovate_file else UNSET
    yield from (*others, *unread)
    only_audits = _has_only_audits(repository.root, files, context)
    dockerfiles = list_dockerfiles(files)
    with placeholders.mark_searches("releases"):  # only marks depend on them, so a partial clone can lack these files
        mentions = search_automation(repository.root, files)
        borrowed = list_borrowed(repository.root, dockerfiles, tree.folder_links)
    yield (
        repository.name,
        Repository(
            at=context.mention(repository.root),
            path=context.uri(repository.root),
            remote=remote,
            default_branch=branch,
            named=repository.named and not (only_audits or _has_only_actions(files)),
            has_pipelines=not only_audits and any((repository.root / folder).is_dir() for folder in pipeline_folders()),
            other_pipelines=None if others else [],
            other_pipelines_may_scan=other_scans,
            deployed_by=deployed_by or UNSET,
            renovate_merges=automerge,
            build_tools=find_build_tools(files) or UNSET,
            dockerfiles=dockerfiles or UNSET,
            borrowed=borrowed or UNSET,
            without_tools=mentions.without_tools or UNSET,
            deployment_files=mentions.deployment_files or UNSET,
            app_files=list(find_app_files(repository.codeowners_root, context)) or UNSET,
        ),
    )


def _unsupported_pipeline_gaps(
    repository: RepositoryRoot, paths: list[str], context: CollectContext, deployed_by: str
) -> Iterator[Gap]:
    """Yield the gaps of pipelines that auditor cannot read. Those of the declared system do not affect the exit code."""
    kind = "repository.other_pipelines"
    for root in dict.fromkeys((repository.root, repository.codeowners_root)):
        unreadable: dict[str, str] = {}
        own_paths = paths if root == repository.root else []
        for product, names in unsupported_ci.find(root, "", unreadable, context.products, paths=own_paths).items():
            system, files = product.removesuffix(" Pipelines"), ", ".join(names)
            reason, source = f"{system} pipelines are not supported: {files}.", context.mention(root / names[0]).source
            topic = Topic(id=build_product_id(product), known=files, is_hidden=True)
            gap = Gap(
                kind, repository.name, reason, "pipeline.unsupported", source=source, unsupported=True, topic=topic
            )
            is_declared = product in PLATFORMS and names_system(deployed_by, product)
            if product == "GitHub Actions":
                reason = f"No source reads these workflows of GitHub Actions: {', '.join(names)}."
                hint = _HINT_SOURCE.format(context.uri(root / ".github/workflows"))
                yield structs.replace(gap, reason=reason, code="pipeline.no-source", hint=hint, hint_type="source")
            elif is_declared:
                yield structs.replace(gap, hint=_HINT_DECLARED, unconfigured=True)
            else:
                yield structs.replace(gap, hint=_HINT_REVIEW, hint_type="declaration")
        for folder, reason in unreadable.items():
            message = sentence(f"{folder or 'the repository'} could not be read: {reason}")
            yield Gap(kind, repository.name, message, "file.unreadable", values=(folder,), hint=_HINT_READABLE)


def _code_owners_facts(tree: _RepositoryFiles, owned: RepositoryOwners) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the files named CODEOWNERS, with the owners of the content and of the pipelines for the one that applies."""
    for item in owned.facts:
        if isinstance(item, Gap) or item[1].at != owned.location or owned.lookup is None:
            yield item
            continue
        folders = [folder for folder in pipeline_folders() if tree.files_below(folder)]
        try:
            if reason := next(iter(tree.unreadable), None):
                raise Unreadable(tree.find_error(reason))
            content = [path for path in tree.files if not _NOT_DEPLOYED.search(path)]
            content = [path for path in content if not path.startswith(tuple(f"{folder}/" for folder in folders))]
            fields: dict[str, list[Ownership] | bool | None] = {
                "content": [  # without an example, so that a new file such as a report does not change the evidence
                    structs.replace(ownership, example="")
                    for ownership in owned.ownerships(tree.prefix + path for path in content or [_NEW_FILE])
                ],
                "pipelines": [
                    ownership
                    for folder in folders
                    for files in [[*tree.files_below(folder), f"{folder}/{_NEW_FILE}"]]
                    for ownership in owned.ownerships(tree.prefix + path for path in files)
                ],
            }
            if not all(ownership.owners for ownership in owned.ownerships(owned.deciding_paths)):
                fields["replaceable"] = True
        except Unreadable as error:
            fields = {"content": None, "pipelines": None}
            yield from (_unknown_owners_gap(f"code_owners.{name}", item[0], error, owned) for name in fields)
        yield item[0], structs.replace(item[1], **fields)


def _unknown_owners_gap(kind: str, path: str, error: Unreadable, owned: RepositoryOwners) -> Gap:
    reason = sentence(error.reason)
    return Gap(kind, path, reason, "code-owners.unknown", values=list_cited(reason), source=owned.location.source)


def _find_hits_once(globs: list[str], paths: list[str]) -> list[Hit]:
    """Return `find_hits`, computed once for both sides of a comparison if they have the same files."""
    return memo.remember(
        ("risk paths", "\0".join(globs), "\0".join(paths)),
        lambda: find_hits(globs, paths),
        lambda hits: sum(len(path) + 100 for hit in hits for path in hit.files),
    )


def _risk_path_facts(
    tree: _RepositoryFiles, owned: RepositoryOwners, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap]:
    name = tree.repository.name
    for folder, reason in tree.unreadable.items():
        path = f"{name}/{folder}" if folder else name
        message = f"{path} could not be read: {reason}."
        yield Gap("risk_path", path, message, "file.unreadable", values=(path,), hint=_HINT_READABLE)
    try:
        path_hits = _find_hits_once(context.risk_paths, tree.files)
        link_hits = (
            find_hits(context.risk_paths, [f"{link}/" for link in tree.folder_links]) if tree.folder_links else []
        )
        by_content = find_by_content(context.risk_paths, tree.files, path_hits, tree.repository.root)
    except PatternError as error:
        values = list_cited(error.reason)
        yield Gap("risk_path", name, f"A risk path is invalid: {error.reason}.", "risk-path.invalid", values=values)
        return
    for hit in (hit for hit in link_hits if hit.path in tree.folder_links):
        link, target = hit.path, tree.folder_links[hit.path]
        files = sorted(tree.files_below(target))
        if files and not tree.find_error(target):  # the owners of the link can select another target
            path_hits = [*path_hits, structs.replace(hit, files=[link, *files])]
        else:
            at = context.mention(tree.repository.root / link, "a link")
            message = "This is a symbolic link to a folder, whose owners are unknown."
            yield Gap("risk_path", f"{name}/{link}/", message, "risk-path.link", source=at.source)
    for path, reason in by_content.unreadable.items():
        source = context.mention(tree.repository.root / path, reason).source
        message = f"{path} could not be read: {reason}."
        yield Gap("risk_path", f"{name}/{path}", message, "file.unreadable", hint=_HINT_READABLE, source=source)
    for path in (path for hit in by_content.hits for path in hit.files):
        with suppress(Unreadable):
            # Record its hash, because its text made it a risk path.
            context.document(tree.repository.root / path, within=tree.repository.root)
    for hit in filterfalse(_has_no_migrations, (*path_hits, *by_content.hits)):
        at = context.mention(tree.repository.root / hit.path)
        identity = f"{name}/{hit.name}"
        ownerships: list[Ownership] | None = None
        try:
            ownerships = _find_ownerships(tree, owned, hit)
        except Unreadable as error:
            yield _unknown_owners_gap("risk_path.ownerships", identity, error, owned)
        yield identity, RiskPath(at=at, patterns=hit.patterns, ownerships=ownerships)


def _has_no_migrations(hit: Hit) -> bool:
    """Return whether a general glob matches a folder for migrations that is only an empty Python package."""
    is_general = all(pattern.startswith("**/") for pattern in hit.patterns)
    return is_general and is_home(hit.path) and hit.files == [f"{hit.path}/__init__.py"]


def _find_ownerships(tree: _RepositoryFiles, owned: RepositoryOwners, hit: Hit) -> list[Ownership]:
    if hit.folder and (reason := tree.find_error(hit.path)):
        raise Unreadable(reason)
    if tree.prefix + hit.path in owned.deciding_paths[:1]:
        return owned.ownerships(owned.deciding_paths)
    return owned.ownerships(tree.prefix + path for path in hit.files)


def _rule_file_facts(
    tree: _RepositoryFiles, owned: RepositoryOwners, context: CollectContext
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the configuration files of the audit in this repository, and the CODEOWNERS that applies to them, with the
    owners of the pipeline definitions."""
    rule_files = [
        (role, path.absolute())
        for role, paths in sorted(context.rule_paths.items())
        for path in paths
        if context.place_of(path) == tree.repository
    ]
    if rule_files and not tree.prefix:
        rule_files += [("owners", tree.repository.root / path) for path in PATHS if path in tree.files][:1]
    for path, role in sorted({path: role for role, path in reversed(rule_files)}.items()):
        relative = Path(os.path.relpath(path, tree.repository.root)).as_posix()
        identity = f"{tree.repository.name}/{relative}"
        at: At = context.mention(path)
        values: dict[str, list[Ownership] | None] = {}
        for field_, folders in (("ownerships", [relative]), ("judged", pipeline_folders())):
            try:
                values[field_] = [
                    ownership
                    for folder in folders
                    for files in [tree.files if folder == "." else tree.files_below(folder)]
                    for ownership in _find_ownerships(tree, owned, Hit(folder, folder=True, files=files))
                ]
            except Unreadable as error:
                values[field_] = None
                yield _unknown_owners_gap(f"rule_file.{field_}", identity, error, owned)
        judged = (
            None if values["judged"] is None else sorted({name for each in values["judged"] for name in each.owners})
        )
        yield identity, RuleFile(at=at, role=role, ownerships=values["ownerships"], judged=judged)  # type: ignore[arg-type]


def _has_only_actions(files: Iterable[str]) -> bool:
    """Return whether a repository contains actions for GitHub Actions, and otherwise only documentation and settings."""
    visible = [path for path in files if not path.startswith(".")]
    actions = {posixpath.dirname(path) for path in visible if posixpath.basename(path) in {"action.yml", "action.yaml"}}
    if not actions:
        return False
    others = set(visible) - _files_in(visible, actions)
    if "" in actions:  # the folders beside an action in the root can contain a service
        others = {path for path in others if "/" in path}
    return all(path.endswith(".md") or path.startswith(("LICENSE", "NOTICE", "CODEOWNERS")) for path in others)


def _has_only_audits(root: Path, files: Iterable[str], context: CollectContext) -> bool:
    """Return whether the workflows of `auditor init` are the only pipelines. They are no part of the delivery."""
    folders = tuple(f"{folder}/" for folder in pipeline_folders())
    found = {path for path in files if path.startswith(folders)}
    if found and found <= {github_check.PATH, github_workflow.PATH}:
        with suppress(Unreadable):
            return all(AUDIT_STEP.encode() in context.document(root / path).data for path in sorted(found))
    return False

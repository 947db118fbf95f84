"""Collect the facts about the migrations that were found in a repository: folders, migrations and schema changes."""

import hashlib
import os
from collections import Counter
from collections.abc import Callable, Collection, Generator, Iterator
from pathlib import Path

from auditor.analysis.migrations import assumptions, scripts
from auditor.analysis.migrations.actions import TAKES
from auditor.analysis.migrations.code_markers import BUILDER_SUFFIXES
from auditor.analysis.migrations.contract_facts import Contracts, is_recent, may_be_unused
from auditor.analysis.migrations.declared import Declarations
from auditor.analysis.migrations.liquibase.liquibase import ChangelogCache, Changelogs
from auditor.analysis.migrations.migration_files import MigrationFiles
from auditor.analysis.migrations.other_mentions import UnparsedMigrations, collect_unparsed
from auditor.analysis.migrations.presence import HOMES
from auditor.analysis.migrations.releases.history import FolderHistories, History
from auditor.analysis.migrations.releases.release_losses import (
    databases,
    is_schema_dump,
    losses_by_release,
    may_take,
    replay,
)
from auditor.analysis.migrations.releases.releases import COMPONENT_TAGS, OLDER, TAG_HINT, Releases
from auditor.analysis.migrations.releases.usage import ReleaseCode
from auditor.analysis.migrations.repository_reader import RepositoryReader, describe_read_error
from auditor.analysis.migrations.sql.locking import locks, may_lock
from auditor.analysis.migrations.sql.reading import Readings
from auditor.analysis.migrations.sql.timeouts import find_disabled_timeout, find_unread_part
from auditor.analysis.migrations.steps import INVALID_CODE, Folder, Step
from auditor.analysis.scope.services import get_entry
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Fact, Gap
from auditor.model.evidence import Assumed
from auditor.model.facts.migrations import Migration, MigrationFolder, SchemaChange
from auditor.model.record import Remark
from auditor.readers.git.repository import git_root
from auditor.readers.git.tags import ShallowClone
from auditor.readers.text.files import Unreadable
from auditor.words import and_more, list_cited, sentence

MAX_OLDER_MERGES = 2000
"""Commits before the audit period that are evaluated with the parameter `older`, if each merge is deployed."""
_HINT = "Audit a clone that contains the tags and their history (`git fetch --tags --unshallow`)."
_ERROR_HINTS = {
    scripts.NO_GOOSE_UP: "Add `-- +goose Up` before the first statement.",
    INVALID_CODE: "Correct the syntax in this line.",
}


def folder_facts(
    locations: MigrationFiles,
    paths: list[str],
    reader: RepositoryReader,
    declared: Declarations,
    *,
    all_listed: bool,
    is_deployed: Callable[[str], bool | None],
) -> Generator[tuple[str, Fact] | Gap | Assumed, None, set[str]]:
    """Yield the facts about the migrations in `locations`. Return the files that are dumps of a schema, not migrations.

    `all_listed`: whether all folders of the repository could be listed. `is_deployed`: returns whether each merge to a
    branch is deployed.
    """
    place, context = reader.place, reader.context
    changelog_cache = ChangelogCache(declared_dialect=declared.dialect)
    folders = list(_folders(locations, paths, reader, declared, changelog_cache))
    readings = Readings()
    since = context.period_start()
    releases = _releases(place, context, since, is_deployed)
    pasts = FolderHistories(History(releases, readings, since, changelog_cache), [folder.path for folder in folders])
    for folder in folders:
        readings.take_in(folder.steps, folder.dialect)
    schema_dumps = [
        folder for folder in folders if folder.path in locations.guessed and is_schema_dump(folder, folders)
    ]
    folders = [folder for folder in folders if folder not in schema_dumps]
    for folder in folders:
        for step in folder.steps:
            step.timeouts = [
                (name, statement.line)
                for statement in step.statements
                if (name := find_disabled_timeout(statement.text))
            ]
        yield from _folder(
            folder, reader, pasts.hashes_before_period(folder, older=context.older) if _is_unclear(folder) else set()
        )
    whole = not (
        locations.unread
        or locations.code
        or not all_listed
        or any(folder.unread or step.errors for folder in folders for step in folder.steps)
    )
    searched = ReleaseCode(releases, _migration_paths(folders + schema_dumps))
    parts = [part for folder in folders for part in databases(folder)]
    other_mentions = collect_unparsed(folders, locations, paths, reader.peek, releases)
    yield from _changes(parts, reader, pasts, searched, since, other_mentions, whole=whole)
    yield from _code(locations, reader, other_mentions, 0 if context.older else since)
    has_history = pasts.has_history()
    if releases.untagged and has_history:
        yield assumptions.assume_branch_released(place, releases.tags[-1].tag, has_old_tags=len(releases.tags) > 1)
    if releases.deployed_branch:
        yield assumptions.assume_merges_released(place, releases.deployed_branch, get_entry(context.scope, place.name))
    if has_history and (tag := releases.find_outdated_tag()) and not _find_release_doubt(releases, reader):
        yield assumptions.assume_tag_running(place, tag)
    releases.close()
    return {step.file for folder in schema_dumps for step in folder.steps}


def _migration_paths(folders: list[Folder]) -> frozenset[str]:
    """Return the files and folders of migrations, which do not count as code that uses the schema. For Liquibase,
    and for source code beside the code of the application, only the files are included."""
    files = {step.file for folder in folders for step in folder.steps}
    return frozenset(files | {folder.path for folder in folders if _has_only_migrations(folder)})


def _has_only_migrations(folder: Folder) -> bool:
    if any(step.converted for step in folder.steps):
        return any(name.lower().endswith(tuple(HOMES)) for name in folder.path.split("/")[-2:])
    return folder.tool != "liquibase"


def _changes(
    folders: list[Folder],
    reader: RepositoryReader,
    pasts: FolderHistories,
    searched: ReleaseCode,
    since: int,
    other_mentions: UnparsedMigrations,
    *,
    whole: bool,
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Return the schema changes that can break the previous release, and the locks that can block it."""
    if not any(_needs_releases(folder, folder.steps) or _is_unclear(folder) for folder in folders):
        return
    schemas = [replay(folder) for folder in folders]
    for past in map(pasts.read_history, folders):
        if not isinstance(past, Unreadable):
            searched.tables |= set(past.schema.tables)
            searched.models |= {model.table: model.name for model in past.schema.models.by_key.values()}
    older, unused, counts = 0, list[SchemaChange](), dict[str, int]()
    doubt = _find_release_doubt(pasts.history.releases, reader)
    for folder, current in zip(folders, schemas, strict=True):
        past = pasts.read_history(folder)
        if doubt and not isinstance(past, Unreadable):
            released = Counter(step.content for step in past.old if not reader.context.older)
            new = Counter(step.content for step in folder.steps) - released
            if _needs_releases(folder, [step for step in folder.steps if step.content in new]):
                past = doubt
        if isinstance(past, Unreadable):
            if _needs_releases(folder, folder.steps) or (isinstance(past, ShallowClone) and _is_unclear(folder)):
                at = reader.context.mention(reader.place.root / folder.path)
                yield Gap(
                    "schema_change",
                    _identity(folder.path, reader),
                    sentence(past.reason),
                    "migration.unknown-releases",
                    values=list_cited(past.reason),
                    source=at.source,
                    hint=past.hint or _HINT,
                    hint_type=past.hint_type,
                )
            continue
        other_schemas = [
            (other_past.schema, schema)
            for other_folder, schema in zip(folders, schemas, strict=True)
            if other_folder.path != folder.path and other_folder.dialect == folder.dialect
            if not isinstance(other_past := pasts.read_history(other_folder), Unreadable)
        ]
        changes = losses_by_release(folder, current, past, other_schemas, other_mentions, whole=whole)
        older += sum(not is_recent(change, since) and not change.only_if_used for change in changes)
        if pasts.history.releases.deployed_branch:  # only the last merges before the audit period are compared
            counted = {change.step.content for change in changes}
            earlier = (step for step in past.old if step.content not in counted)
            older += sum(any(action.verb in TAKES for action in step.actions) for step in earlier)
        evaluated = [change for change in changes if reader.context.older or is_recent(change, since)]
        if not reader.context.older:  # uncertain changes from before the audit period are not reported
            changes = [change for change in changes if is_recent(change, since) or not change.loss.unsure]
        searched.look(
            (change.before, change.loss, change.step) for change in evaluated if change.before and may_be_unused(change)
        )
        changes = [
            change
            for change in changes
            if not change.only_if_used or (change.before and searched.uses(change.before, change.loss).by)
        ]
        counts |= {
            change.before.tag: searched.counts.get(change.before.tree, 0) for change in evaluated if change.before
        }
        for item in Contracts(folder, past.releases, since, searched.uses).facts(changes):
            yield item
            if isinstance(item, tuple) and isinstance(item[1], SchemaChange) and item[1].unused:
                unused.append(item[1])
        yield from locks(folder, past.releases, since)
    context, place = reader.context, reader.place
    yield from assumptions.assume_objects_unused(place, context, unused, counts)
    if older and not context.older:
        yield assumptions.assume_older_irrelevant(place, older)


def _find_release_doubt(releases: Releases, reader: RepositoryReader) -> Unreadable | None:
    """Return why it is unknown which migrations production has run since the last release before the audit period."""
    if releases.of_components:
        return Unreadable(COMPONENT_TAGS, TAG_HINT)
    context, tag = reader.context, releases.find_outdated_tag()
    if (
        tag is None
        or context.older
        or tag.time >= releases.since
        or not context.has_unread_deployment(reader.place.name)
    ):
        return None
    return Unreadable(
        f"it is unknown which release production runs: tag `{tag.tag}` is months behind the default branch, and the "
        "deployment was not read",
        "Tag the last two commits that you deployed: `git tag VERSION COMMIT`.",
    )


def _needs_releases(folder: Folder, steps: list[Step]) -> bool:
    """Return whether previous releases are needed to evaluate migrations."""
    return may_take(steps) or may_lock(folder, steps)


def _is_unclear(folder: Folder) -> bool:
    return any(step.errors for step in folder.steps)


def _releases(
    place: RepositoryRoot, context: CollectContext, since: int, is_deployed: Callable[[str], bool | None]
) -> Releases:
    root = git_root(place.root)
    inner = "" if root is None else Path(os.path.relpath(place.root.resolve(), root)).as_posix()
    names = frozenset(
        name.lower() for name in (*place.name.split("/"), *(inner.split("/") if inner != "." else ())) if name
    )
    prefix, older = "" if inner in {"", "."} else inner + "/", MAX_OLDER_MERGES if context.older else OLDER
    entry = get_entry(context.scope, place.name)
    return Releases(
        root,
        prefix,
        names,
        context.time(),
        since,
        is_deployed=is_deployed,
        declared_branch=entry.branch if entry.deployed_by and (entry.branch or not entry.tags) else None,
        tag_filters=[*context.list_tag_filters(place.name), *filter(None, [entry.tag_patterns])],
        older=older,
    )


def _folders(
    locations: MigrationFiles,
    paths: list[str],
    reader: RepositoryReader,
    declared: Declarations,
    changelog_cache: ChangelogCache,
) -> Iterator[Folder]:
    changelogs = Changelogs(set(paths), reader.open, reader.identify, reader.object, changelog_cache)
    folders = changelogs.folders(sorted(locations.changelogs)) if locations.changelogs else []
    for home, folder_files in sorted(locations.folders.items()):
        unused = [file for file in folder_files if file not in changelogs.used]
        if unused:
            folders.append(scripts.folder(home, unused, reader.open, reader.identify, locations))
    for folder in folders:
        folder.shared = declared.shares(folder.path, [step.file for step in folder.steps])
        yield folder


def _identity(path: str, reader: RepositoryReader) -> str:
    return f"{reader.identify(path)}/" if path else f"{reader.place.name}/"


def _folder(
    folder: Folder, reader: RepositoryReader, known_contents: Collection[int]
) -> Iterator[tuple[str, Fact] | Gap]:
    place, context = reader.place, reader.context
    identity = _identity(folder.path, reader)
    yield identity, MigrationFolder(at=context.mention(place.root / folder.path), tool=folder.tool)
    for file, reason, line in folder.unread:
        source = context.mention(place.root / file).source
        for kind in ("migration", "schema_change"):
            unread = reader.identify(file)
            yield Gap(kind, unread, describe_read_error(unread, reason), "file.unreadable", source=source, line=line)
    for order, step in enumerate(folder.steps):
        yield from _migration(identity, order, step, known=step.content in known_contents)


def _migration(folder: str, order: int, step: Step, *, known: bool) -> Iterator[tuple[str, Fact] | Gap]:
    """Return the facts and gaps of a migration. If it is `known` from a release before the audit period, statements
    that could not be read are not reported as missing schema changes."""
    at = step.document.at(line=step.line, column=1)
    if step.key is None:
        reason = "The migration has no number, or the same number as another one."
        hint = "Give each migration its own number."
        yield Gap("migration.order", step.identity, reason, "migration.unknown-order", source=at.source, hint=hint)

    def explain(kind: str, reason: str, line: int, hint: str = "") -> Gap:
        content = hashlib.sha256(step.document.data).hexdigest()  # each edit of a migration ends its confirmation
        code = "migration.unread-statement"
        return Gap(kind, step.identity, sentence(reason), code, (content,), source=at.source, line=line, hint=hint)

    if step.errors and not known:
        reason, line = step.errors[0]
        others = f" ({and_more(len(step.errors) - 1, '', commas=False)})" if len(step.errors) > 1 else ""
        hint = _ERROR_HINTS.get(reason, "Write the statements explicitly.")
        yield explain("schema_change", reason + others, line, hint)
    disabled = [
        Remark(message=f"`{name}` is disabled.", at=step.document.at(line=line, column=1))
        for name, line in step.timeouts[:50]
    ]
    if unread := None if disabled else find_unread_part(step):
        yield explain("migration.disabled_timeouts", *unread)
    yield (
        step.identity,
        Migration(
            at=at,
            folder=folder,
            version=step.version,
            order=None if step.key is None else order,
            disabled_timeouts=None if unread else disabled,
        ),
    )


def _code(
    locations: MigrationFiles, reader: RepositoryReader, other_mentions: UnparsedMigrations, since: int
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Return folders and gaps for migrations in unsupported languages and frameworks. Schema changes are
    reported as missing only if no release before `since` contained the migration."""
    place = reader.place
    reported = {home.path for home in locations.folders}
    older: list[str] = []
    for folder, (language, file) in sorted(locations.code.items()):
        identity = _identity(folder, reader)
        at = reader.context.mention(place.root / file)
        if folder not in reported:
            yield identity, MigrationFolder(at=at, tool="code")
        newer = (
            other_mentions.find_changed_file(folder, locations.marked[folder], since)
            if folder in locations.marked
            else other_mentions.find_newer_file(folder, file, since)
        )
        older += [] if newer else [folder or "."]
        framework = " with this framework" if file.endswith(BUILDER_SUFFIXES) else ""
        framework = " beside other migrations" if framework and folder in reported else framework
        written = f"{'for' if language == 'pgroll' else 'in'} {language}{framework}"
        for kind, unread in (("migration", file), ("schema_change", newer)):
            if unread:
                path, source = reader.identify(unread), reader.context.mention(place.root / unread).source
                reason, code = f"Migrations written {written} are not supported.", "migration.unsupported-language"
                yield Gap(kind, path, reason, code, values=(language,), source=source, unsupported=True)
    if older:
        yield assumptions.assume_older_code_irrelevant(place, older)

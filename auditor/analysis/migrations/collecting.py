"""Collect the facts about the migrations of a repository."""

from collections.abc import Callable, Iterator, Mapping

from auditor.analysis.migrations import KINDS, MADE
from auditor.analysis.migrations.declared import Declarations
from auditor.analysis.migrations.documents import read_contracts
from auditor.analysis.migrations.presence import is_home, needs_search
from auditor.analysis.migrations.repository_reader import HINT_READABLE, RepositoryReader, describe_read_error
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Fact, Gap
from auditor.model.evidence import Assumed


def facts(
    place: RepositoryRoot,
    paths: list[str],
    unlisted: Mapping[str, str],
    links: Mapping[str, str],
    context: CollectContext,
    declared: Declarations | None = None,
    is_deployed: Callable[[str], bool | None] = lambda _: False,
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Return the facts of KINDS, with gaps and assumptions. Each fact and gap is returned once.

    `paths`: files below the repository's root. `unlisted`: folders that could not be listed, with the reason.
    `links`: symbolic links to folders, with their targets.
    `is_deployed`: returns whether each merge to a branch is deployed.
    """
    seen: set[tuple[str, str]] = set()
    for item in _collect_repository(
        place, paths, unlisted, links, context, declared or Declarations(), is_deployed
    ):  # a file may be for several databases
        if isinstance(item, Assumed):
            yield item
            continue
        identity = (item.kind, item.path) if isinstance(item, Gap) else ("", item[0])
        if identity not in seen:
            seen.add(identity)
            yield item


def _collect_repository(
    place: RepositoryRoot,
    paths: list[str],
    unlisted: Mapping[str, str],
    links: Mapping[str, str],
    context: CollectContext,
    declared: Declarations,
    is_deployed: Callable[[str], bool | None],
) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    reader = RepositoryReader(place, context)
    linked = {link: "it is a symbolic link to a folder, which is not followed" for link in links if is_home(link)}
    yield from _list_folder_gaps(place, unlisted)
    yield from read_contracts(reader, paths)
    if not (declared.places or linked) and not any(map(needs_search, paths)):
        return
    from auditor.analysis.migrations import assumptions
    from auditor.analysis.migrations.finding import find

    locations = find(paths, reader.peek, declared)
    if (remaining := declared.for_second_search(locations)) is not None:
        locations.join(find(filter(remaining.is_open, paths), reader.peek, remaining))
    declared.record_matches(locations)
    found = {home.path for home in locations.folders}
    linked = {link: reason for link, reason in linked.items() if links[link] not in found}
    yield from _list_folder_gaps(place, linked)
    for path, reason in locations.unread.items():
        source = context.mention(place.root / path, status=reason).source
        for kind in MADE:
            identity = reader.identify(path)
            message = describe_read_error(identity, reason)
            yield Gap(kind, identity, message, "file.unreadable", source=source, hint=HINT_READABLE)
    schema_dumps: set[str] = set()
    if locations.folders or locations.changelogs or locations.code:
        from auditor.analysis.migrations.folder_facts import folder_facts  # with the parsers, which are slow to import

        schema_dumps = yield from folder_facts(
            locations, paths, reader, declared, all_listed=not (unlisted or linked), is_deployed=is_deployed
        )
    read = reader.documents.keys() - schema_dumps
    code = {file for _, file in locations.code.values()}
    yield from assumptions.assume_not_migrations(place, context, paths, {*read, *locations.unread, *code})


def _list_folder_gaps(place: RepositoryRoot, reasons: Mapping[str, str]) -> Iterator[Gap]:
    for folder, reason in reasons.items():
        path = f"{place.name}/{folder}" if folder else place.name
        for kind in KINDS:
            yield Gap(
                kind, path, describe_read_error(path, reason), "file.unreadable", values=(path,), hint=HINT_READABLE
            )

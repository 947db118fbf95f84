"""Derive the fact `leaver`: follow the accounts of each person who has left through the stored runs."""

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.collect.access.removals import UNREAD_HINT
from auditor.collect.access.reviews import STORE_HINT
from auditor.collect.access.secrets import GOCDNEXT_HINT, ProductionSecrets, follow_secret_access
from auditor.collect.access.snapshots import Snapshot, StoredRuns, count_days, list_systems
from auditor.collect.runner import EvidenceBuilder
from auditor.config import Configuration
from auditor.errors import StoreError
from auditor.evidence.context import CollectContext
from auditor.model.accounts import AccountIndex
from auditor.model.approvals import person
from auditor.model.configuration import LeaversFile, Scope
from auditor.model.evidence import Assumed
from auditor.model.facts.reviews import HeldAccount, Leaver
from auditor.model.gap import Gap, gap_at, inherit_cause
from auditor.model.place import At
from auditor.model.question import Topic
from auditor.readers.text.files import Unreadable
from auditor.readers.text.leavers import Row, read_leavers
from auditor.words import clip, list_cited, shorten_list

PREFIX = "organization/leaver"
RETIRED_DAYS = 30
"""A service that is missing in a run this many days before a person's last day needs no proof of the removal."""
MOST_DAYS_AHEAD = 275
"""Nine months. A last day that is further ahead, and not in this year, probably has a mistyped year."""
_FILE = f"{PREFIX}s-file"
_ALWAYS = frozenset({"github", "key"})
"""Systems in which each leaver is searched."""
_OTHER_LISTS = frozenset({"cluster_access", "ci_server", "server_group", "server_group.complete", "server_project"})
"""Types of gaps that hide the accounts of a cluster or of the gocdnext server."""


def describe_leavers(
    configuration: Configuration,
    context: CollectContext,
    gathered: EvidenceBuilder,
    current: Snapshot,
    runs: StoredRuns,
) -> Iterator[tuple[str, Leaver] | Gap]:
    """Yield each person whose last day has passed, and gaps for what prevents a result. Add an assumption about the
    other people to `gathered`."""
    assert configuration.leavers is not None
    listed, leavers = list(configuration.leavers.declared), dict[str, Leaver]()
    for item in _read_file(configuration.leavers.file, context) if configuration.leavers.file else ():
        if isinstance(item, Gap):
            yield item
        else:
            listed.append(item)
    for leaver in sorted(listed, key=lambda leaver: leaver.left_on):
        if leaver.left_on < context.as_of[:10]:  # of two dates that have passed, the later one counts
            identity = f"{PREFIX}/{leaver.name.lower()}"
            leavers[identity] = replace(leaver, names=[*leaver.names, *leavers.get(identity, leaver).names])
    for entry in _describe_future([one for one in listed if one.left_on > context.as_of[:10]], configuration, context):
        if isinstance(entry, Gap):
            yield entry
        else:
            gathered.assumed.append(entry)
    names = _index_names(context.scope)
    leavers = {
        identity: replace(leaver, names=sorted({one for name in leaver.names for one in names.get(name, [name])}))
        for identity, leaver in leavers.items()
    }
    renamed, failure = configuration.resolved.renamed or {}, runs.error
    try:
        if leavers and not failure:
            leavers = _follow_stored_runs(leavers, runs, renamed)
    except StoreError as error:
        failure = str(error)
    secrets = ProductionSecrets(gathered.facts, context.scope, gathered.gaps)
    similar = _index_undeclared(current, names)
    hidden = next((gap for gap in gathered.gaps if gap.kind in _OTHER_LISTS and not gap.unconfigured), None)
    for identity, earlier in leavers.items():
        leaver, unread = _observe(earlier, current, renamed)
        leaver, unread_secrets = secrets.check(leaver)
        doubts = {
            "leaver.unsearched-runs": (
                f"Earlier runs were not searched for leavers. {failure}" if failure else "",
                STORE_HINT,
            ),
            "leaver.unknown-accounts": _doubt_identity(
                leaver, current, similar, is_declared=not names.keys().isdisjoint(leaver.names)
            ),
            "leaver.unread-access": (unread, UNREAD_HINT),
            "leaver.unread-secrets": unread_secrets,
            "leaver.unread-list": _doubt_other_lists(leaver, hidden),
        }
        code, (reason, hint) = next((doubt for doubt in doubts.items() if doubt[1][0]), ("", ("", "")))
        yield identity, replace(leaver, complete=None if reason else True)
        if reason:
            hint_type = {STORE_HINT: "declaration", GOCDNEXT_HINT: "source"}.get(hint, "edit")
            cause: dict[str, Any] = {"code": code, "values": list_cited(reason), "hint_type": hint_type}
            if hidden and code == "leaver.unread-list":
                cause = inherit_cause(hidden, leaver.name)
            gap = gap_at(
                leaver.at, "leaver.complete", identity, reason, hint=hint, unconfigured=runs.is_optional, **cause
            )
            # Without a topic, a gap in auditor.yaml counts as a mistake in this file, which no one can confirm.
            yield replace(gap, topic=_ask_about_runs(failure, runs, configuration) if failure else Topic(id=""))


def _ask_about_runs(error: str, runs: StoredRuns, configuration: Configuration) -> Topic:
    """Return the question about the runs that were not searched. Its confirmation lapses with another store, or
    if a run in the store has another fault."""
    place = configuration.store.place if configuration.store else ""
    known = f"{place} {runs.is_optional}" if runs.error else " ".join([place, *list_cited(error)])
    return Topic(id="#leavers/earlier-runs", known=known, is_hidden=True)


def _describe_future(
    leavers: list[Leaver], configuration: Configuration, context: CollectContext
) -> Iterator[Gap | Assumed]:
    """Yield a gap for each unlikely last day, and one assumption for the others. They contain no names, because a
    departure can be confidential."""
    assert configuration.leavers is not None
    own = configuration.path.name if configuration.path else ""
    files, likely, values = {one.at.source: own for one in configuration.leavers.declared}, [], []
    for leaver in sorted(leavers, key=lambda leaver: leaver.left_on):
        at, day = leaver.at, leaver.left_on
        file = files[at.source] if at.source in files else context.sources[at.source].uri
        location = f"{file}:{at.line}"
        if day[:4] > context.as_of[:4] and count_days(context.as_of, day) > MOST_DAYS_AHEAD:
            reason = f"{location}: the last day {day} is more than nine months ahead."
            hint = "Correct the year, or remove the entry."
            yield gap_at(at, "leaver", f"{PREFIX}s", reason, "leaver.distant-day", hint=hint, values=(day,))
        else:
            likely.append(f"{day} ({location})")
            values.append(f"{day} ({file})")
    if likely:
        value = f"not evaluated until after {shorten_list(likely[::-1])}"
        line = "if a person has already left, correct their last day"
        what = "future leavers"
        yield Assumed(what=what, value=value, line=line, code="leavers.future", values=tuple(values), line_type="edit")


def is_list_unread(gap: Gap) -> bool:
    """Return whether a gap hides the whole CSV file, and not only a row."""
    return gap.path == PREFIX or (gap.path, gap.line) == (_FILE, 1)


def _doubt_other_lists(leaver: Leaver, gap: Gap | None) -> tuple[str, str]:
    """Return a reason and a hint if the accounts of a configured system were not read."""
    if gap is None:
        return "", ""
    return f"`{clip(leaver.name)}` can have an account in a list that was not read. {gap.reason}", gap.hint


def _read_file(file: LeaversFile, context: CollectContext) -> Iterator[Leaver | Gap]:
    """Yield the people in a CSV file. Its lines are never quoted, because other columns can be confidential."""
    path = context.root / file.path
    try:
        document = context.document(path)
    except Unreadable as error:
        hint = error.hint or "Correct `scope.leavers_file`. The path is relative to auditor.yaml."
        at, uri = context.mention(path), context.uri(path)
        gap = gap_at(at, "leaver", PREFIX, f"{uri}: {error.reason}.", "file.unreadable", values=(uri,), hint=hint)
        yield replace(gap, hint_type=error.hint_type if error.hint else "declaration")
        return
    rows, problems = read_leavers(document.data, file)
    for line, message, hint in problems:
        reason = f"{document.uri}:{line}: {message}."
        values = (document.uri, *list_cited(message))
        yield gap_at(document.at(line=line), "leaver", _FILE, reason, "leaver.invalid-row", hint=hint, values=values)
    declared = {name.lower() for name in context.scope.people}
    shared = _find_shared(rows)
    for row in rows:
        # Beside a login, a name such as `Ben` must not match the login of another person.
        has_login = any(login.lower() not in shared for login in row.logins)
        names = [
            *row.logins,
            *(name for name in row.names if not has_login or name.lower() in declared),
            *row.addresses,
        ]
        at = At(source=document.source, line=row.line)
        title = min((*row.logins, *row.addresses, *row.names), key=lambda name: name.lower() in shared)
        yield Leaver(at=at, name=title, left_on=row.left_on, names=[name.lower() for name in names])


def _find_shared(rows: list[Row]) -> set[str]:
    """Return the values that rows of different people have in common, such as `ask IT`. They must not merge these
    people, because the removed account of one would then count for all."""
    first: dict[tuple[str, int], str] = {}
    shared = set()
    for row in rows:
        values = [name.lower() for name in (*row.logins, *row.addresses, *row.names)]
        for kind, names in enumerate((row.logins, row.addresses, row.names)):
            if text := " ".join(names).lower():
                shared |= {value for value in values if first.setdefault((value, kind), text) != text}
    return shared


def _index_names(scope: Scope) -> dict[str, list[str]]:
    """Return all names and personal accounts of a person in `scope.people`, for each of them."""
    accounts = AccountIndex.of(scope)
    index: dict[str, list[str]] = {}
    for name in scope.people:
        own = accounts.list_personal_accounts(name)
        index.update(dict.fromkeys([name.lower(), *own], [name.lower(), *own]))  # noqa: RUF024 - the list never changes
    return index


def _follow_stored_runs(leavers: dict[str, Leaver], runs: StoredRuns, renamed: Mapping[str, str]) -> dict[str, Leaver]:
    """Return the leavers as of the previous run. Only those that it does not contain need all runs, so that a leaver
    stays known after the runs with their accounts are pruned. Raises StoreError."""
    previous, known, new = runs.read_previous().leavers, {}, {}
    for identity, leaver in leavers.items():
        old = previous.get(identity)
        if old is not None and old.searched and old.left_on == leaver.left_on and set(leaver.names) <= set(old.names):
            known[identity] = replace(old, at=leaver.at, name=leaver.name, names=leaver.names)
        else:
            new[identity] = replace(leaver, searched=True)
    for snapshot in runs.snapshots() if new else ():
        new = {identity: _observe(leaver, snapshot, renamed)[0] for identity, leaver in new.items()}
    return known | new


def _observe(leaver: Leaver, run: Snapshot, renamed: Mapping[str, str]) -> tuple[Leaver, str]:
    """Return a leaver with their state in the next run, and the reason if this run does not show the complete state."""
    days_left = count_days(run.as_of, leaver.left_on)
    held = run.list_permissions(run.find_accounts(leaver.names, leaver.accounts))
    if days_left >= 0:  # until the last day, the login identifies the person, even if its numeric ID changed
        held |= run.list_permissions(run.find_accounts(leaver.names, ()))
    if not (held or leaver.accounts):
        return leaver, ""
    accounts = {one.account: one for one in leaver.accounts}
    for key in held:
        old = accounts.get(key, HeldAccount(account=key, services=[]))
        accounts[key] = replace(old, number=run.record.accounts[key].number or old.number)
    for key, one in accounts.items():
        unproven = {renamed.get(name, name) for name in one.services}
        unproven &= run.record.services.keys() if days_left >= RETIRED_DAYS else unproven
        unproven = {name for name in unproven if run.explain_unread(name, list_systems([one]))}
        accounts[key] = replace(one, services=sorted(unproven.union(name for name, _ in held.get(key, ()))))
    services = {*run.record.services, *run.unlisted, *(name for one in accounts.values() for name in one.services)}
    doubt = run.find_doubt(held, _ALWAYS | list_systems(accounts.values()), services)
    doubt = doubt or ("" if services else "No service was read.")
    remaining, secrets = run.describe(held), follow_secret_access(leaver.secret_access, held, run, renamed)
    return replace(
        leaver,
        accounts=[accounts[key] for key in sorted(accounts)],
        secret_access=[one for one in secrets if days_left < RETIRED_DAYS or one.service in run.record.services],
        remaining=remaining,
        last_seen=run.as_of if remaining else leaver.last_seen,
        gone_at="" if remaining else leaver.gone_at or ("" if doubt else run.as_of),
    ), doubt


def _comparable(name: str) -> str:
    """Return the same text for `oidc:ben.ott`, `ben-ott`, `Ben Ott` and `ben.ott@example.com`."""
    return person(name.rpartition(":")[2])[0]


def _index_undeclared(run: Snapshot, declared: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """Return the personal accounts that `scope.people` does not list, by their comparable names."""
    index: dict[str, list[str]] = {}
    for key, account in run.record.accounts.items():
        if account.type == "person" and account.name.lower() not in declared:
            index.setdefault(_comparable(account.name), []).append(key)
    return index


def _doubt_identity(
    leaver: Leaver, run: Snapshot, undeclared: Mapping[str, list[str]], *, is_declared: bool
) -> tuple[str, str]:
    """Return why a leaver can have other accounts than the known ones, and a hint. Both are empty if nothing suggests it."""
    name, own = f"`{clip(leaver.name)}`", {one.account for one in leaver.accounts}
    hint = "List all accounts of the person under one name in `scope.people`."
    if not own:
        guess = run.names.suggest(leaver.name) or "Check the spelling."
        removal = "A removal before the first run needs a confirmation."
        return f"{name} matches no account in any stored run.", f"{guess} {hint} {removal}"
    for key in (key for alias in leaver.names for key in undeclared.get(_comparable(alias), ()) if key not in own):
        return f"The account `{run.record.accounts[key].name}` can belong to {name}.", hint
    if not is_declared and _ALWAYS.isdisjoint(list_systems(leaver.accounts)):
        return f"The login of {name} on GitHub is unknown.", hint
    return "", ""

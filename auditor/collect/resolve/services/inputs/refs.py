"""The writers of what a repository provides: its branches and tags, the artifacts of its runs, and its releases."""

import re
from collections.abc import Iterator

from auditor.analysis.people.permissions import Fix
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs import third_parties
from auditor.collect.resolve.services.inputs.writes import Use, Write, ask_about_input, by_any_writer, describe, name_of
from auditor.collect.resolve.services.repository import Repository

_VERSION = re.compile(r"v?\d[\w.+-]*")


def list_ref_writers(use: Use) -> Iterator[Write]:
    """Yield the writers of a branch or tag."""
    if use.input.type == "image":
        fix = use.fix(f"Verify that a protected branch built `{name_of(use)}`.")
    elif use.input.type == "code" and not use.input.repository:
        fix = use.fix(f"Do not check out `{name_of(use)}`, so that the job runs only its own commit.")
    else:
        fix = use.fix(f"Pin `{name_of(use)}` to a full commit SHA.")
    return _list_writers(use, fix)


def list_run_writers(use: Use) -> Iterator[Write]:
    """Yield the writers of the runs that can upload an artifact."""
    if use.input.type == "cache":
        return _list_writers(use, use.fix(f"Use another key than `{name_of(use)}`, or no cache."))
    return _list_writers(use, use.fix(f"Create `{name_of(use)}` in the same run that uses it."))


def list_release_writers(use: Use) -> Iterator[Write]:
    """Yield the people who can replace the files of a release. Rules for tags do not protect these files."""
    if third_parties.is_third_party(use, use.input.repository):
        yield from third_parties.list_owners(use, use.input.repository)
        return
    repository = use.find_repository(use.input.repository)
    text = f"Verify the checksum or provenance of `{name_of(use)}`, or build it in the same run."
    reason = f"Every writer of {repository.name} can replace {describe(use)}, unless its release is immutable."
    unread = (
        doubt(reason, text, use.input.at, topic=ask_about_input(use, hidden=True))
        if use.input.ref not in {"", "*"}
        else ()
    )
    unread = (repository is not use.repository and repository.branches.unhosted) or unread
    yield by_any_writer(use, repository, f"upload{{s}} `{name_of(use)}` to a release", use.fix(text), unread)


def _list_writers(use: Use, fix: Fix) -> Iterator[Write]:
    if third_parties.is_third_party(use, use.input.repository):
        yield from () if use.input.type == "package" else third_parties.list_owners(use, use.input.repository)
        return
    repository = use.find_repository(use.input.repository)
    unread = repository.branches.unhosted if repository is not use.repository else ()
    if "$" in use.input.ref + use.input.repository:
        reason = f"The files do not show which version of {describe(use)} the job uses."
        unread = doubt(reason, fix.text, use.input.at, topic=ask_about_input(use, hidden=True))
        yield by_any_writer(use, use.repository, f"change{{s}} `{name_of(use)}`", fix, unread)
        return
    for branch in repository.branches.resolve(_complete(use.input.ref, repository)):
        yield Write(use=use, branch=branch, owner=repository, is_visible=use.input.fixed, fix=fix, unread=unread)


def _complete(ref: str, repository: Repository) -> str:
    """Return a ref with its type. A name that is no production branch is a tag if it exists as one, or looks like a
    version."""
    if not ref:
        return repository.branches.default_ref
    if ref == "*" or " " in ref:
        return ref
    is_tag = f"branch {ref}" not in repository.branches.production_refs and (
        _VERSION.fullmatch(ref) or repository.branches.refs.find("tag", ref).exists
    )
    return f"tag {ref}" if is_tag else f"branch {ref}"

"""Find the files named CODEOWNERS in a repository."""

from auditor.collectors.repository import locations, owner_file
from auditor.collectors.repository.ownerships import HINT_READABLE, RepositoryOwners
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.readers.text.files import Unreadable
from auditor.words import sentence


def read_owners(repository: RepositoryRoot, context: CollectContext) -> RepositoryOwners:
    """Find and read the CODEOWNERS that applies to a repository."""
    root = repository.codeowners_root
    host = repository.remote.partition("/")[0]
    if locations.is_unsupported_host(host):
        reason = f"the rules for code owners of {host} are not supported"
        hint = "To exclude these controls, add `controls: {ignore: [duties.code_owners_*]}` to auditor.yaml."
        code = "code-owners.unsupported-host"
        gap = Gap("code_owners", repository.name, sentence(reason), code, (host,), hint=hint, hint_type="declaration")
        return RepositoryOwners(context.mention(repository.root), error=reason, facts=[gap])
    try:
        candidates = locations.classify_candidates(locations.list_candidates(root))
    except Unreadable as error:
        reason = f"The folders that can contain CODEOWNERS could not be read: {error.reason}."
        gap = Gap("code_owners", repository.name, reason, "code-owners.unreadable-folders", hint=HINT_READABLE)
        return RepositoryOwners(
            context.mention(root), error="the folders that can contain CODEOWNERS could not be read", facts=[gap]
        )
    owned = RepositoryOwners(context.mention(repository.root))
    for path, standing in candidates:
        identity = f"{repository.name}/{path}"
        try:
            owned.facts.append((identity, owner_file.read_file(owned, repository, path, standing, context)))
        except Unreadable as error:
            source = context.mention(root / path, status=error.reason).source
            reason = f"{identity} could not be read: {error.reason}."
            owned.facts.append(
                Gap("code_owners", identity, reason, "file.unreadable", source=source, hint=HINT_READABLE)
            )
            if standing == "in force":
                owned.error = f"{path} could not be read: {error.reason}"
    return owned

"""Read the errors that GitHub finds in CODEOWNERS (GitHub Docs, REST, "List CODEOWNERS errors")."""

from collections.abc import Iterator

from msgspec import UNSET

from auditor.collectors.github.repository import GithubRepository, Item
from auditor.model.facts.hosting import HostedCodeOwners
from auditor.model.record import Remark
from auditor.readers.http.errors import RequestError

_MAX_ERRORS = 200
"""Maximum number of errors that are recorded individually."""


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield CODEOWNERS with its errors, if the file exists. Raises RequestError."""
    match repository.shortcuts:
        case {"codeowners": None}:
            return
        case {"codeowners": {"errors": []}}:
            at = repository.overview.at("data", "repository", "codeowners")
            yield f"{repository.name}/CODEOWNERS", HostedCodeOwners(at=at, origin="live", errors=[])
            return
    try:
        response = repository.get(
            "/codeowners/errors", needs="Contents: read", page=f"/blob/{repository.default_branch}/.github/CODEOWNERS"
        )
    except RequestError as error_:
        # GitHub also returns 404 without the permission.
        if error_.status == 404 and repository.overview.value["data"]["repository"].get("codeowners") is None:
            return
        raise
    listed, errors = list(response.each("errors", show="line")), []
    for at, error in listed[:_MAX_ERRORS]:
        detail = error.get("suggestion") or error.get("source")
        errors.append(Remark(message=f"line {error.get('line')}: {error.get('kind')}, {detail}", at=at))
    if len(listed) > _MAX_ERRORS:
        errors.append(Remark(message=f"{len(listed) - _MAX_ERRORS} more errors", at=listed[_MAX_ERRORS][0]))
    invalid = [int(line) for _, error in listed[:_MAX_ERRORS] if (line := str(error.get("line"))).isdecimal()]
    owners = HostedCodeOwners(at=response.at(), origin="live", errors=errors, invalid_lines=invalid or UNSET)
    yield f"{repository.name}/CODEOWNERS", owners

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
        if (
            error_.status == 404 and repository.overview.value["data"]["repository"].get("codeowners") is None
        ):  # GitHub also returns 404 without the permission
            return
        raise
    errors = [
        Remark(
            message=f"line {error.get('line')}: {error.get('kind')}, {error.get('suggestion') or error.get('source')}",
            at=at,
        )
        for at, error in response.each("errors", show="line")
    ]
    lines = [str(error.get("line")) for _, error in response.each("errors", show="line")][:_MAX_ERRORS]
    invalid = [int(line) for line in lines if line.isdecimal()]
    more = (
        [Remark(message=f"{len(errors) - _MAX_ERRORS} more errors", at=errors[_MAX_ERRORS].at)]
        if len(errors) > _MAX_ERRORS
        else []
    )
    yield (
        f"{repository.name}/CODEOWNERS",
        HostedCodeOwners(
            at=response.at(), origin="live", errors=errors[:_MAX_ERRORS] + more, invalid_lines=invalid or UNSET
        ),
    )

"""Tell how long GitHub keeps checks, which the register of changes needs as evidence of tests (GitHub Docs, REST, "Get
artifact and log retention settings for a repository")."""

from collections.abc import Iterator
from urllib.parse import urlsplit

from auditor.collectors import Notice
from auditor.collectors.github.api import Api
from auditor.readers.http.errors import RequestError
from auditor.words import inflect

DEFAULT_DAYS = 90
"""The default, which is also the maximum for public repositories."""
MAX_DAYS = 400
_PERMISSIONS = (
    "To read earlier versions of rulesets, `auditor changes` needs the permission Administration: write. It is optional "
    "and also allows changes. Only administrators and Apps can use it."
)


def describe(api: Api, repositories: list[str]) -> Iterator[Notice]:
    """Yield the shortest retention among these repositories, and the permissions that the register needs."""
    settings = [(*_read_setting(api, name), name) for name in repositories]
    if not settings:
        return
    days, maximum, is_public, name = min(settings, key=lambda setting: (setting[0] or DEFAULT_DAYS, setting[2]))
    place = "here" if len({setting[0] for setting in settings}) == 1 else f"in {name}"
    link = f"{urlsplit(api.url).scheme}://{api.host}/{name}/settings/actions"
    if days is None:
        fact = f"GitHub deletes checks after {DEFAULT_DAYS} days by default. The setting of {name} could not be read."
    else:
        fact = f"GitHub deletes checks {place} after {days} {inflect(days, 'day')}."
    if (days or DEFAULT_DAYS) < maximum:
        kind = "public" if is_public else "private"
        advice = f"For {kind} repositories, you can keep new checks for up to {maximum} days: {link}"
    elif is_public:
        advice = "Public repositories cannot keep them longer."
    elif maximum < MAX_DAYS:
        advice = (
            f"The organization or enterprise allows no more, but its owners can allow up to {MAX_DAYS} days: {link}"
        )
    else:
        advice = "This is the maximum. It applies only to checks that ran after it was set."
    step = "To store the evidence that still exists, run `auditor changes --since 365d`."
    yield Notice("note", f"{fact} {advice}", is_urgent=True)
    yield Notice("note", step, is_urgent=True)
    yield Notice("note", _PERMISSIONS)


def _read_setting(api: Api, name: str) -> tuple[int | None, int, bool]:
    """Return the retention in days or None if it is unreadable, its maximum, and whether the repository is public."""
    is_public, setting = False, None
    try:
        is_public = api.get(f"/repos/{name}").value.get("private") is False
        setting = api.get(f"/repos/{name}/actions/permissions/artifact-and-log-retention").value
    except RequestError:
        pass
    maximum = DEFAULT_DAYS if is_public else MAX_DAYS
    match setting:
        case {"days": int(days), "maximum_allowed_days": int(allowed)}:
            return days, allowed, is_public
        case _:
            return None, maximum, is_public

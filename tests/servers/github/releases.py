"""Releases: the action that publishes one, and their list."""

from typing import Any

from tests.servers.github import views
from tests.servers.github.access import Call, need, pushes
from tests.servers.github.rest import REPO, route
from tests.servers.github.world import Release, Repository


def publish(made: Repository, tag: str, author: str | None, time: str, *, commit: str = "", body: str = "") -> Release:
    """Create a tag and its release, by default for the head of the default branch. As on GitHub, `created_at` is the
    date of the commit."""
    made.tags[tag] = commit or made.branches[made.default_branch]
    made.published.append(Release(tag, author, made.commits[made.tags[tag]].date, time, body))
    return made.published[-1]


def listed(call: Call, made: Repository) -> list[Release]:
    """Return the releases, newest first. Drafts require write access."""
    shown = [one for one in made.published if one.published_at or pushes(call.world, call.token, made)]
    return sorted(shown, key=lambda one: one.created_at)[::-1]


@route(f"GET {REPO}/releases")
def _releases(call: Call) -> Any:
    """Return the releases. `target_commitish` is a branch, so the response does not contain the released commit."""
    made = call.repository()
    need(call, made, "contents")
    return [
        {
            "id": 3000 + made.published.index(one),
            "tag_name": one.tag,
            "name": one.tag,
            "target_commitish": made.default_branch,
            "body": one.body,
            "draft": one.published_at is None,
            "prerelease": one.prerelease,
            "created_at": one.created_at,
            "published_at": one.published_at,
            "author": views.user(call.world, one.author) or views.GHOST,
            "html_url": f"https://github.com/{made.full_name}/releases/tag/{one.tag}",
            "assets": [],
        }
        for one in call.page(listed(call, made))
    ]

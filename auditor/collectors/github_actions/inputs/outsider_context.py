"""Look up the values of the context `github` in runs in which a person without write access takes part."""

from msgspec import Struct

from auditor.readers.github_expressions import Values, known

_ASSOCIATIONS = known("NONE", "CONTRIBUTOR", "FIRST_TIMER", "FIRST_TIME_CONTRIBUTOR")
_BOTS = {"dependabot[bot]": "49699333", "renovate[bot]": "29139614"}
"""Login -> ID of the bots that the owner of a fork can have push to a pull request."""
_AUTHORS = frozenset({"discussion", "issue", "pull_request"})


class Outsider(Struct, frozen=True):
    """The part that an outsider has in a run."""

    is_author: bool = True
    """Whether the outsider has opened the pull request, from a fork, or the issue or discussion."""
    is_actor: bool = True
    """Whether the outsider causes the event, for example with a comment. If not, a member does."""
    logins: tuple[str, ...] = ()
    """Further logins that anyone can register."""
    has_labels: bool = True
    """Whether the pull request may have labels."""

    def look_up(self, path: tuple[str, ...], *, is_push: bool) -> Values | None:
        """Return a value that depends on the outsider, otherwise None. `is_push`: whether a push can cause the event."""
        bots = _BOTS if is_push else {}
        match [part.lower() for part in path]:
            case (
                ["actor" | "triggering_actor"]
                | ["event", "sender", "login"]
                | ["event", "workflow_run", "actor" | "triggering_actor", "login"]
            ) if self.is_actor:
                return known("an-outsider", *self.logins, *bots)
            case ["actor_id"] | ["event", "sender", "id"] if self.is_actor:
                return known("2", *bots.values())
            case ["event", "label", *_] if self.is_actor:
                return known(None)
            case ["event", "pull_request", "labels", *_] if not self.has_labels:
                return known(None)
            case ["event", "comment" | "review", *rest] if self.is_actor:
                return self._describe_author(rest)
            case ["event", "pull_request", "head", "repo", *rest] | [
                "event", "workflow_run", "head_repository", *rest
            ] if self.is_author:  # fmt: skip
                fork = {"fork": known(True), "full_name": known("an-outsider/fork"), "id": known(2.0)}
                return self._describe_author(["user", *rest[1:]]) if rest[:1] == ["owner"] else fork.get(".".join(rest))
            case ["event", "workflow_run", "pull_requests", _, *_]:  # the list is empty for forks
                return known(None)
            case ["repository_id"] | ["event", "repository", "id"] | ["event", *_, "repo" | "repository", "id"]:
                return known(1.0)
            case ["event", subject, *rest] if subject in _AUTHORS and self.is_author:
                return self._describe_author(rest[1:] if rest[:1] == ["head"] else rest)
        return None

    def _describe_author(self, path: list[str]) -> Values | None:
        return {
            "author_association": _ASSOCIATIONS,
            "user.id": known(2.0),
            "user.login": known("an-outsider", *self.logins),
            "user.type": known("User"),
        }.get(".".join(path))

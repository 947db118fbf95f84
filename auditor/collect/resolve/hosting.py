"""Explain why the settings of environments on GitHub are unknown, and how to read them."""

from collections.abc import Collection, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions.commands import AUDIT
from auditor.analysis.questions.identities import build_source_id
from auditor.model.gap import Gap, inherit_cause
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION
from auditor.readers.github_servers import format_source

ENVIRONMENTS = "#environments/"
"""Part of the ID of an environment between its repository and its name."""
PULL_REQUEST = "#pull-request"
"""End of the ID of the gate that is the review of a pull request, after the ID of its job."""


class Hosting(Struct, frozen=True):
    """The repositories whose settings were read from GitHub, and how to read others."""

    hosted: Collection[str]
    """Names of the repositories that were read."""
    remotes: Mapping[str, str]
    """Name of a checked-out repository -> its remote, such as `github.com/my-org/shop`."""
    declared: bool
    """Whether `auditor.yaml` must list GitHub as a source. Otherwise, a token is enough."""

    def explain_unread(self, repository: str, name: str, gaps: Mapping[str, Gap]) -> Gap:
        """Return why it is unknown whether an environment requires an approval, as a gap without kind and path.
        `gaps`: lower-case ID of what could not be read -> gap."""
        gap = gaps.get(f"{repository}{ENVIRONMENTS}{name}".lower()) or gaps.get(repository.lower())
        if gap is not None:
            reason = (
                f"It is unknown whether environment `{name}` requires an approval, "
                f"because its settings on GitHub could not be read: {gap.reason}"
            )
            repeated = Gap("", "", reason, hint=gap.hint, derived=True, **inherit_cause(gap, name))
            return replace(repeated, unconfigured=gap.unconfigured, topic=gap.topic)
        reason = (
            f"The settings of environment `{name}` on GitHub were not read, so it is unknown whether it requires an "
            "approval. By default, it requires none."
        )
        hint = self.how_to_read(repository)
        gap = Gap("", "", reason, "environment.unread", values=(name,), hint=hint, hint_type="source")
        return replace(gap, unconfigured=True, topic=self.build_topic(repository))

    def build_topic(self, repository: str) -> Topic:
        """Return the question about a repository that was not read from GitHub. If none was read, all have the same."""
        return Topic(
            id=build_source_id("github", repository if self.hosted else ORGANIZATION),
            can_confirm=False,
            answers=(Answer(type="source", text=self.how_to_read(repository)),),
            text=f"The rules and permissions{f' of {repository}' * bool(self.hosted)} on GitHub were not read.",
        )

    def how_to_read(self, repository: str) -> str:
        """Return the command or setting that reads the settings of a repository."""
        host, _, path = self.remotes.get(repository, f"github.com/{repository}").partition("/")
        if not path:
            return f"Run `{AUDIT}` in a clone of the repository from GitHub."
        if self.hosted and repository not in self.remotes:  # GitHub is a source, but only for other repositories
            step = "Add" if self.declared else "Run `auditor init`, and add"
            return f"{step} `{path}` to `sources.github.repositories` in auditor.yaml."
        if host == "github.com" and not self.declared:
            return f"Run `{AUDIT}`."
        source = format_source(f"{host}/{path}")
        file = "auditor.yaml" if self.declared else "a new auditor.yaml (`auditor init`)"
        return f"Add `{source}` to `sources` in {file}, and set GITHUB_TOKEN."

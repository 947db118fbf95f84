"""The text of a new auditor.yaml. Values that were not found in the repository appear only in comments."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from auditor import collectors
from auditor.collect.discover import DiscoveryResult
from auditor.model.configuration import Production, Scope, Stage
from auditor.readers.text.flow_style import flow_style

_HEAD = """\
# To list the missing sources and permissions, run `auditor doctor`.
# To enable completion in your editor, run: auditor schema config > auditor.schema.json
# yaml-language-server: $schema=auditor.schema.json"""
_BUILDERS = {
    "github_actions": "https://github.com/my-org/my-app/.github/workflows/release.yml@refs/heads/main",
    "gocdnext": "https://gocdnext.example.com/builders/gocdnext-agent",
}
"""Examples of `builder.id` by source."""
_PEOPLE = "  # people: {dana: [dana@example.com, dana-gh]}  # all accounts of a person in Git, gocdnext and GitHub"
_CHOICE = """\
# Every finding with severity high or critical fails the audit. Your team may need time to set up signatures,
# digests, migrations, rollouts and attestations. To report these findings without failing, uncomment the next two lines.
# controls:
#   advise: ["signatures.*", "digests.*", "migrations.*", "rollouts.*", "attestations.*"]"""
_WAIVERS = """\
# To accept a finding temporarily, run `auditor explain NUMBER --waiver`, and paste its output below.
waivers:"""


def format_sources(discovered: DiscoveryResult, remotes: Collection[str]) -> dict[str, list[str]]:
    """Return the lines below `sources:` for the files in a folder and the servers of its remotes, by source."""
    lines: dict[str, list[str]] = {}
    for name, discovery in discovered.by_collector.items():
        if options := discovery.initial_sources():
            lines[name] = [*(f"  # {comment}" for comment in discovery.comments), *_format_source(name, options)]
            if re.search(r"\$\{(TAG|DIGEST)}", "".join(lines[name])):
                lines[name].insert(0, "  # ${TAG} and ${DIGEST} stand for values that a pipeline sets. Keep them.")
        if discovery.left_out:
            kinds = f"{discovered.tree.name_dependencies(discovery.left_out)}examples, tests or archives"
            lines[f"ignored {name}"] = [
                f"  # {name}: these paths are ignored, because they look like {kinds}:",
                *[f"  #   {flow_style(discovered.tree.relative_path(path))}" for path in discovery.left_out],
            ]
    servers = {name: list(collector.source_lines(remotes)) for name, collector in collectors.load_all().items()}
    return lines | {name: server for name, server in servers.items() if server}


def _format_source(name: str, options: object) -> list[str]:
    if isinstance(options, list):
        return [f"  {name}:", *[f"    - {flow_style(item)}" for item in options]]
    if name == "github_actions" and isinstance(options, dict):  # reports suggest lines to add below it
        return [f"  {name}:", *[f"    {key}: {flow_style(value)}" for key, value in options.items()]]
    return [f"  {name}: {flow_style(options)}"]


def format_hosted(repositories: str, store: str = "") -> str:
    """Return an auditor.yaml for the files and settings of repositories on GitHub, such as `my-org/*`. Raises ValueError
    for an invalid name."""
    template = collectors.load("github").template(repositories)
    return format_configuration(template.organization, None, {"github": template.lines}, store)


def format_configuration(organization: str, scope: Scope | None, sources: Mapping[str, list[str]], store: str) -> str:
    """Return an auditor.yaml. `scope` is None if the files are read only later. `waivers` is the last key, so that
    entries can be appended to the file."""
    builder = _BUILDERS["gocdnext" if "gocdnext" in sources else "github_actions"]
    lines = [
        _HEAD,
        f"organization: {flow_style(organization)}",
        "scope:",
        "  production:",
        *_format_production(scope.production if scope else None),
        *_format_stage(scope.stage if scope else Stage()),
        "  # signers: [{name: release, public_key: keys/cosign.pub}]  # trusted signers of images",
        f"  # builders: [{builder}]  # trusted builders",
        "  # machine_accounts: [my-org-bot]  # GitHub accounts used by programs: their approvals do not count",
        *([_PEOPLE] if "gocdnext" in sources else []),
        "sources:",
        *(line for source in sources.values() for line in source),
        *store.splitlines(),
        *_format_unanswered(sources, is_hosted=scope is None),
        "fail_on: high",
        _CHOICE,
        _WAIVERS,
    ]
    return "\n".join(lines) + "\n"


def _format_production(production: Production | None) -> Iterator[str]:
    defaults = Production()
    if production is None:
        yield "    # auditor detects your production namespaces and environments from the files in your repositories."
        yield "    # To set them yourself, run an audit, and copy the settings from the assumptions in its report."
    for key in ("namespaces", "environments") if production is not None else ():
        names = getattr(production, key)
        if names == getattr(defaults, key):
            yield f"    # {key}: {flow_style(names)}  # the default; list yours if they have other names"
        else:
            yield f"    {key}: {flow_style(names)}  # found in your files; keep only those of production"
    if production is not None and production.images:
        yield f"    images: {flow_style(production.images)}  # your pipelines release these images"
    else:
        yield "    # images: [ghcr.io/my-org/*]  # first-party images that production can run; [] if there are none"
    yield f"    # secrets: {flow_style(defaults.secrets)}  # the default; you need not list the secrets that production jobs use"


def _format_stage(stage: Stage) -> Iterator[str]:
    found = {
        key: getattr(stage, key) for key in stage.__struct_fields__ if getattr(stage, key) != getattr(Stage(), key)
    }
    if found:
        yield f"  stage: {flow_style(found)}"


def _format_unanswered(sources: Collection[str], *, is_hosted: bool) -> Iterator[str]:
    """Yield `allow_unknown` with its reasons. For hosted repositories it is a comment, because their CI is unknown."""
    used = [collector for name, collector in collectors.load_all().items() if is_hosted or name in sources]
    reasons = {control: reason for collector in used for control, reason in collector.UNANSWERED.items()}
    if reasons:
        yield from (f"# {line}" for reason in reasons.values() for line in reason.splitlines())
        line = f"allow_unknown: {flow_style(list(reasons))}"
        yield f"# {line}  # uncomment this line only if you use this CI system" if is_hosted else line

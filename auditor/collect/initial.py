"""The text of a new auditor.yaml. Values that were not found in the repository appear only in comments."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from auditor import collectors
from auditor.analysis.scope.declared import matches_images
from auditor.analysis.scope.entry_lines import format_entry, select_set_keys
from auditor.collect.change_proposals import ChangeProposal
from auditor.collect.clusters.initial import format_other_publishers, format_servers, format_trust
from auditor.collect.clusters.proposals import ClusterProposal
from auditor.collect.discover import DiscoveryResult
from auditor.collect.proposals import Answers, Candidate, Proposal, fits_reviewed
from auditor.config.names import correct_names
from auditor.model.configuration import Production, Scope, Stage
from auditor.readers.text.flow_style import flow_style

_HEAD = "# To list the missing sources and permissions, run `auditor doctor`."
_PEOPLE = "  # people: {dana: [dana@example.com, dana-gh]}  # all accounts of a person in Git, gocdnext and GitHub"
_CHOICE = (
    "# Every finding with severity high or critical fails the audit. Your team may need time to set up signatures,",
    "# digests, migrations, rollouts and attestations. To report these findings without failing, uncomment the next {}.",
)
_POSTPONED = "# The five prerequisites are postponed. When your team has set them up, remove the next line."
_LEAVERS = "  # leavers: {dana: 2026-01-31}  # people who have left, with their last day"
_REGRESSIONS = "fail_for: regressions  # the nightly audit fails only for what is new or worse; later, use `problems`"
_ADVISE = 'advise: ["signatures.*", "digests.*", "migrations.*", "rollouts.*", "attestations.*"]'
_IGNORE = "ignore: [branches.conventional_titles]  # remove this line if your titles follow Conventional Commits"
_SERVICES = "# An entry lists everything that deploys a repository to production. `auditor` then stops guessing."
_UNDECIDED = "# Entries in comments need your decision: delete the lines that do not apply, and uncomment the rest."
_EXAMPLE = """\
# To get proposals, run `auditor init --services`.
# services: {my-org/shop: {jobs: [deploy.yml/deploy]}, my-org/site: {deployed_by: Vercel}}"""
_PROCESS = {
    True: "# Your merges are deployed without an approval gate. If the review is your approval, uncomment the next line.",
    None: "# Your merges may be deployed without an approval gate. If the review is your approval, uncomment the next line.",
    False: "# By default, production requires an approval gate. If the review is your approval, uncomment the next line.",
}
"""Result of `fits_reviewed` -> the comment above the process."""
_WAIVERS = """\
# To accept a finding temporarily, run `auditor waive NUMBER`, which adds an entry below.
waivers:"""


def format_sources(discovered: DiscoveryResult, remotes: Collection[str], api_url: str = "") -> dict[str, list[str]]:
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
    servers = {
        name: list(collector.source_lines(remotes, api_url)) for name, collector in collectors.load_all().items()
    }
    return lines | {name: server for name, server in servers.items() if server}


def _format_source(name: str, options: object) -> list[str]:
    if isinstance(options, list):
        return [f"  {name}:", *[f"    - {flow_style(item)}" for item in options]]
    if name == "github_actions" and isinstance(options, dict):  # reports suggest lines to add below it
        return [f"  {name}:", *[f"    {key}: {flow_style(value)}" for key, value in options.items()]]
    return [f"  {name}: {flow_style(options)}"]


def format_hosted(repositories: str, store: str = "", answers: Answers | None = None) -> str:
    """Return an auditor.yaml for the files and settings of repositories on GitHub, such as `my-org/*`. Raises ValueError
    for an invalid name."""
    template = collectors.load("github").template(repositories, answers.api_url if answers else "")
    answers = answers or Answers()
    sources = {"github": template.lines} | format_servers(answers.cluster, None)
    return format_configuration(template.organization, None, sources, store, answers)


def format_configuration(
    organization: str, scope: Scope | None, sources: Mapping[str, list[str]], store: str, answers: Answers
) -> str:
    """Return an auditor.yaml. `scope` is None if the files are read only later. `waivers` is the last key, so that
    entries can be appended to the file."""
    used = {*sources, *answers.products}
    lines = [
        _HEAD,
        f"organization: {flow_style(organization)}",
        *format_declarations(answers),
        "scope:",
        *_format_production(scope.production if scope else Production(), answers.cluster),
        *_format_stage(scope.stage if scope else Stage()),
        *format_trust(answers.cluster),
        *_format_leavers(answers.leavers),
        *[_PEOPLE] * ("gocdnext" in used),
        *_format_changes(answers.changes, starts_register=answers.is_nightly and "github" in sources),
        "sources:",
        *(line for source in sources.values() for line in source),
        *store.splitlines(),
        *[_REGRESSIONS] * answers.is_nightly,
        *_format_unanswered(used),
        *_format_controls(answers),
        _WAIVERS,
    ]
    return "\n".join(lines) + "\n"


def _format_leavers(leavers: Mapping[str, str]) -> Iterator[str]:
    yield "  leavers:  # people who have left, with their last day" if leavers else _LEAVERS
    yield from (f"    {flow_style(name)}: {day}" for name, day in leavers.items())


def _format_changes(found: ChangeProposal, *, starts_register: bool) -> Iterator[str]:
    """Yield `changes`. Even without settings, this key lets an audit with a run store keep the register."""
    if found.ticket or found.bots:
        yield "changes:"
    elif starts_register:
        yield r"changes: {}  # keeps the register of changes; to test for tickets, add `ticket: 'PAY-\d+'`"
    if found.ticket:
        yield f"  ticket: '{found.ticket}'  # in the titles of {found.with_ticket} of {found.by_people} recent changes"
    for bot, count in found.promotions.items():
        yield f"  # `{bot}` changed only versions of images or charts in {count} recent pull requests."
    if found.bots:
        yield f"  standard: {flow_style(list(found.bots))}  # update and release bots: no ticket, and one approval"


def _format_controls(answers: Answers) -> Iterator[str]:
    """Yield `controls`. A team that deploys each reviewed merge derives no releases from the titles of commits."""
    ignored = [f"  {_IGNORE}"] * (answers.process == "reviewed")
    if answers.postpones_prerequisites:
        yield from ("controls:", *ignored, f"  {_POSTPONED}", f"  {_ADVISE}")
    elif ignored:
        yield from ("controls:", *ignored, *(f"  {line.format('line')}" for line in _CHOICE), f"  # {_ADVISE}")
    else:
        yield from (*(line.format("two lines") for line in _CHOICE), "# controls:", f"#   {_ADVISE}")


def format_declarations(answers: Answers, existing: Scope | None = None) -> Iterator[str]:
    """Yield the lines for `process` and `services`. `existing`: the scope of an auditor.yaml whose entries are kept."""
    if process := answers.process or (existing and existing.process):
        yield f"process: {process}  # who approves production: people at a gate (gated), or the reviewer (reviewed)"
    else:
        yield from (_PROCESS[fits_reviewed(answers.proposals)], "# process: reviewed")
    declared = dict((existing and existing.services) or {})
    for repository, own in ((existing and existing.named_services) or {}).items():
        declared |= {f"{repository}:{name}": entry for name, entry in own.items()}
    written = [f"  {format_entry(name, entry)}" for name, entry in declared.items()]
    undecided: list[str] = []
    for proposal in answers.proposals:
        if (entry := proposal.entry) is not None:
            written += [f"  {line}" for line in _format_entry(proposal, entry)]
        elif proposal.has_content:
            undecided += _format_entry(proposal, proposal.candidates)
        undecided += proposal.services
    yield _SERVICES
    yield from [_UNDECIDED] if undecided else []
    if written:
        yield from ("services:", *written, *(f"  # {line}" for line in undecided))
    elif undecided:
        yield from ("# services:", *(f"#   {line}" for line in undecided))
    else:
        yield _EXAMPLE.splitlines()[-1] if any(each.jobs is not None for each in answers.proposals) else _EXAMPLE


def _format_entry(proposal: Proposal, candidates: Sequence[Candidate]) -> Iterator[str]:
    """Yield an entry with the evidence for each line. Systems after the first one are alternatives in comments."""

    def explain(line: str, candidate: Candidate) -> str:
        return f"{line}  # {candidate.evidence}" if candidate.reason else line

    if (found := proposal.without_deployment) and not candidates:
        yield f"{format_entry(proposal.key, found.entry)}  # {proposal.doubt or found.evidence}"
        return
    yield f"{flow_style(proposal.key)}:" + (f"  # {proposal.doubt}" if proposal.doubt else "")
    systems = [(each, each.system) for each in candidates if each.system]
    for number, (candidate, system) in enumerate(systems):
        for key, value in select_set_keys(system).items():
            line = f"  {'# ' * bool(number)}{key}: {flow_style(value)}"
            yield explain(line, candidate) if key == "deployed_by" else line
        if not (number or system.branch or system.tags):
            yield "  # branch: main  # the branch that it deploys, if this is not the default branch"
    if jobs := [each for each in candidates if not each.system]:
        yield from ("  jobs:", *(explain(f"    - {flow_style(job.pattern)}", job) for job in jobs))
    elif not systems:
        yield "  jobs: []"


def _format_production(production: Production, cluster: ClusterProposal) -> Iterator[str]:
    """Yield the settings that differ from the defaults, and those that running clusters show."""
    running, usual, images = cluster.running, Production(), correct_names(production.images, "images")
    names = {key: correct_names(getattr(production, key), key) for key in ("namespaces", "environments")}
    names = {key: values for key, values in names.items() if values != getattr(usual, key)}
    origins = dict.fromkeys(names, "found in your files")
    if running.namespaces:
        origins["namespaces"] = (
            "found in your files and clusters" if "namespaces" in names else "found in your clusters"
        )
        names["namespaces"] = sorted({*names.get("namespaces", ()), *running.namespaces})
    lines = [f"    {key}: {flow_style(names[key])}  # {origins[key]}; keep only those of production" for key in names]
    if running.images:
        released = (image for image in images if not matches_images(running.images, image))
        lines.append(f"    images: {flow_style([*running.images, *released])}  # keep only those that you build")
    elif images:
        lines.append(f"    images: {flow_style(images)}  # your pipelines release these images")
    comments = list(format_other_publishers(cluster, has_images=bool(running.images or production.images)))
    yield from ["  production:", *lines, *comments] if lines or comments else []


def _format_stage(stage: Stage) -> Iterator[str]:
    found = {
        key: correct_names(getattr(stage, key), key)
        for key in stage.__struct_fields__
        if getattr(stage, key) != getattr(Stage(), key)
    }
    if found:
        yield f"  stage: {flow_style(found)}"


def _format_unanswered(used: Collection[str]) -> Iterator[str]:
    """Yield `allow_unknown` with its reasons, for the sources that are used."""
    found = (collector for name, collector in collectors.load_all().items() if name in used)
    if reasons := {control: reason for collector in found for control, reason in collector.UNANSWERED.items()}:
        yield from (f"# {line}" for reason in reasons.values() for line in reason.splitlines())
        yield f"allow_unknown: {flow_style(list(reasons))}"

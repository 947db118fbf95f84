"""Write the proposals for clusters as lines of a new auditor.yaml."""

from collections.abc import Iterator, Sequence

from auditor.collect.clusters.proposals import ClusterProposal
from auditor.model.configuration import SignerSpec
from auditor.readers.text.flow_style import flow_style

COMMENTS = "#"
"""Key for the lines below `sources:` that belong to no source."""
_ACCEPT = "  # Your admission policies trust these {}. Check each one, and uncomment those that are yours."
_MOST_PUBLISHERS = 10


def format_trust(proposal: ClusterProposal) -> Iterator[str]:
    """Yield the lines for `signers` and `builders` below `scope`."""
    signers = [
        (f"{flow_style(_list_keys(it.signer))}  # {_one_line(it.origin)}", it.is_accepted) for it in proposal.signers
    ]
    yield from _format_list("signers", signers)
    yield from _format_list("builders", [(flow_style(each.id), each.is_accepted) for each in proposal.builders])


def _list_keys(signer: SignerSpec) -> dict[str, str]:
    return {key: value for key in signer.__struct_fields__ if (value := getattr(signer, key))}


def _one_line(text: str) -> str:
    return "".join(character if character.isprintable() else " " for character in text)


def _format_list(key: str, entries: Sequence[tuple[str, bool]]) -> Iterator[str]:
    """Yield a key with its entries. Those that are not accepted are comments."""
    accepted = [is_accepted for _, is_accepted in entries]
    yield from [] if all(accepted) else [_ACCEPT.format(key)]
    yield from [f"  {'' if any(accepted) else '# '}{key}:"] if entries else []
    yield from (f"  {'' if is_accepted else '# '}  - {text}" for text, is_accepted in entries)


def format_other_publishers(proposal: ClusterProposal, *, has_images: bool) -> Iterator[str]:
    """Yield the comment that lists the images of unknown publishers below `scope.production`."""
    patterns = flow_style(proposal.running.other_publishers[:_MOST_PUBLISHERS])
    if proposal.running.other_publishers and has_images:
        yield f"    # These also run. Add those that you build to `images`: {patterns}"
    elif proposal.running.other_publishers:
        yield f"    # images: {patterns}  # these run, the most used first; uncomment, and keep those that you build"


def format_servers(proposal: ClusterProposal, of_files: object) -> dict[str, list[str]]:
    """Return the lines below `sources:` for the clusters and registries, by source. `of_files`: the options for the
    manifests in the folder, or None."""
    entries = {of_files["cluster"]: dict(of_files)} if isinstance(of_files, dict) else {}
    for cluster, context in proposal.clusters:
        entries.setdefault(cluster, {"cluster": cluster})["context"] = context
    lines = {"kubernetes": ["  kubernetes:", *(f"    - {flow_style(each)}" for each in entries.values())]}
    lines = lines if proposal.clusters else {}
    hosts = {host: dict[str, str]() for host in proposal.registries or proposal.running.registries}
    if proposal.registries:
        lines["registry"] = [f"  registry: {flow_style({'hosts': hosts})}"]
    elif hosts:
        lines[COMMENTS] = [f"  # registry: {flow_style({'hosts': hosts})}  # to verify signatures, uncomment this"]
    return lines

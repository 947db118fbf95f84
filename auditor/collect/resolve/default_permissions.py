"""Find the workflows that GitHub rejects because the repository gives them only a read-only token."""

from collections.abc import Iterator, Mapping

from msgspec.structs import replace

from auditor.evidence.compressed import with_entries
from auditor.model.facts.hosting import Branch
from auditor.model.facts.pipelines import PipelineFile
from auditor.model.ids import prefixes, repository_of_branch


def reject_calls(
    files: Mapping[str, PipelineFile], branches: Mapping[str, Branch]
) -> Iterator[tuple[str, PipelineFile]]:
    """Yield the files with a call that needs more than the default permissions of their repository."""
    callers = [(identity, file) for identity, file in with_entries(files, "refused_if_read_only") if file.refused == []]
    read_only = {repository_of_branch(name) for name in branches if callers and branches[name].read_only_token is True}
    for identity, file in callers:
        if file.refused_if_read_only and not read_only.isdisjoint(prefixes(identity)):
            yield identity, replace(file, refused=file.refused_if_read_only)

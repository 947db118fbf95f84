"""Collect and evaluate the evidence of both sides of a change."""

from collections.abc import Callable, Iterable
from pathlib import Path

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor import evidence as documents
from auditor.collect.cache import CollectorCache
from auditor.collect.defaults import assume, keep_admission, with_checkout
from auditor.compare.check import entries, missing_files, rules
from auditor.compare.check.renames import Moves
from auditor.compare.check.rules import Rules, Side
from auditor.compare.check.servers import TargetServers
from auditor.config import Configuration, from_sources
from auditor.config.scope_merging import merge_production
from auditor.errors import ConfigurationError, PolicyError
from auditor.model.configuration import Resolved, Scope
from auditor.model.evidence import Assumed, Evidence
from auditor.model.place import Source
from auditor.model.report import Report
from auditor.policy.library import Library
from auditor.readers.folders import list_once
from auditor.readers.git import trees
from auditor.readers.git.checkout import find_checkout
from auditor.readers.text import files

_WORKFLOWS = ".github/workflows"
NO_RULES = Configuration(None, Path(), Scope(), Resolved())
type LoadedConfiguration = tuple[Configuration, list[Assumed]]
"""A configuration, and the assumptions that replace missing settings."""


class Evaluation(Struct, frozen=True):
    """Evidence and results of one side."""

    evidence: Evidence
    report: Report

    def in_folder(self, root: Path) -> Evaluation:
        """Return the same evaluation for another folder with the same content."""
        evidence = replace(self.evidence, checkout=find_checkout(root))
        return self.with_evidence(evidence, documents.sha256(evidence))

    def with_evidence(self, evidence: Evidence, digest: str) -> Evaluation:
        """Return the same results for evidence in which only the commit differs."""
        return Evaluation(evidence, replace(self.report, checkout=evidence.checkout, evidence_sha256=digest))


class Evaluator(Struct, frozen=True):
    """The steps of an evaluation, which the command line provides."""

    library: Callable[[Configuration], Library]
    """Returns the policies of a configuration."""
    override: Callable[[Configuration, Library], Configuration]
    """Applies the options of the command line to a configuration."""
    collect: Callable[[Configuration, Library, list[Assumed]], Evidence]
    """Collects the evidence."""
    evaluate_evidence: Callable[[Evidence, Library], Report]
    """Evaluates the evidence."""
    cache: CollectorCache
    """Cache with the output of collectors for the older side."""
    servers: TargetServers = TargetServers(None)
    """The only servers that any evaluation may read."""

    def without_exceptions(self) -> Evaluator:
        """Return an evaluator that applies no waivers, confirmations or baseline, for rules that the change itself has
        written."""

        def override(configuration: Configuration, library: Library) -> Configuration:
            settings = replace(configuration.resolved, waivers=[], confirmations=UNSET)
            return self.override(replace(configuration, resolved=settings, known=[]), library)

        return replace(self, override=override)

    def evaluate(self, loaded: LoadedConfiguration, library: Library, other: Evaluation | None = None) -> Evaluation:
        """Evaluate one side. If the evidence is the same as that of the other side, reuse its results.

        Both sides must have the same policies.
        """
        evidence = self.collect(self.override(self.servers.apply(loaded[0]), library), library, loaded[1])
        if other is not None:
            digest = documents.sha256(replace(evidence, checkout=other.evidence.checkout))
            if digest == other.report.evidence_sha256:
                missing_files.require_for_results(evidence, other.report)
                return other.with_evidence(evidence, documents.sha256(evidence))
        report = self.evaluate_evidence(evidence, library)
        missing_files.require_for_results(evidence, report)
        return Evaluation(evidence, report)


class CheckedSides(Struct, frozen=True):
    old: Side
    new: Side
    moves: Moves


def evaluate_sides(
    sides: CheckedSides,
    evaluator: Evaluator,
    library: Library,
    *,
    same_rules: bool = False,
    variant: entries.Variant = entries.UNCHANGED,
) -> tuple[Configuration, Evaluation, Evaluation]:
    """Return the older configuration and both evaluations. Evidence that the change cannot affect is reused."""
    evaluator.cache.begin()
    with (
        trees.borrow_folders(sides.moves.old, sides.moves.new),
        list_once(sides.old.root),
        files.track_opened_files() as opened,
    ):
        old = _load_configuration(sides.old, evaluator.cache)
        old_evaluation = evaluator.evaluate((variant[0].apply(old[0]), old[1]), library)
    subfolder = old[0].root.relative_to(sides.old.top)

    def may_be_affected(inodes: files.Opened, sources: Iterable[Source]) -> bool:
        return sides.moves.may_affect_evidence(inodes, sources, subfolder)

    if same_rules and not may_be_affected(opened, old_evaluation.evidence.sources.values()):
        return old[0], old_evaluation, old_evaluation.in_folder(sides.new.root)
    evaluator.cache.touched = may_be_affected
    with list_once(sides.new.root):
        new = _keep_production(old, _load_configuration(sides.new, evaluator.cache))
        new = variant[1].apply(_with_first_workflows(old[0], keep_admission(old[0], new[0]))), new[1]
        return old[0], old_evaluation, evaluator.evaluate(new, library, old_evaluation)


def load_deciding_policies(before: Rules, after: Rules, evaluator: Evaluator) -> tuple[str, Library]:
    """Return the policies of the older side. If its rules are invalid, return those of the newer side, and the reason.
    Raises ConfigurationError or PolicyError if both are invalid."""
    try:
        return "", _load_policies(before, evaluator)
    except (ConfigurationError, PolicyError) as error:
        try:
            return str(error), _load_policies(after, evaluator)
        except ConfigurationError, PolicyError:
            raise error from None


def _load_policies(side_rules: Rules, evaluator: Evaluator) -> Library:
    if side_rules.error is not None:
        raise side_rules.error
    return evaluator.library(side_rules.configuration or NO_RULES)


def evaluate_by_own_rules(new: Side, evaluator: Evaluator) -> Evaluation | str:
    """Evaluate the newer side with its own rules. Return the error if they are invalid."""
    try:
        own_rules = rules.read_rules(new)
        library = _load_policies(own_rules, evaluator)
        return evaluator.evaluate(_load_configuration(new), library)
    except (ConfigurationError, PolicyError) as error:
        return str(error)


def _load_configuration(side: Side, cache: CollectorCache | None = None) -> LoadedConfiguration:
    """Return the configuration of one side, with the sources that are found there if `auditor.yaml` names no files."""
    configuration = rules.read_rules(side).configuration
    return with_checkout(configuration) if configuration is not None else assume(side.root, cache=cache)


def _with_first_workflows(old: Configuration, new: Configuration) -> Configuration:
    """Return the new configuration with a source for the first workflows of a repository. `sources` could not name
    them before."""
    is_first = (new.root / _WORKFLOWS).is_dir() and not (old.root / _WORKFLOWS).exists()
    if not is_first or any(entry.collector == "github_actions" for entry in new.sources):
        return new
    added = from_sources(new.root, {"github_actions": {"path": _WORKFLOWS}}, new.scope)
    return replace(new, sources=[*new.sources, *added.sources])


def _keep_production(old: LoadedConfiguration, new: LoadedConfiguration) -> LoadedConfiguration:
    """Return the new configuration. If the scope of a side is inferred, add the old production scope to it."""
    if not (old[0].infers_scope or new[0].infers_scope):
        return new
    return replace(new[0], scope=merge_production(old[0].scope, new[0].scope)), new[1]

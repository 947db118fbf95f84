"""Find the page on which two people can check a statement before they confirm it."""

from fnmatch import fnmatchcase
from urllib.parse import quote

from auditor.model.gap import Gap
from auditor.model.ids import split_id
from auditor.model.place import At
from auditor.model.record import ORGANIZATION
from auditor.model.report import Report
from auditor.readers.github_servers import find_github_site
from auditor.reports.common import shared

_ORGANIZATION_SETTINGS = "organizations/{owner}/settings"
_PAGES = {
    ("ruleset/*", "ref/*", "tag/*"): "{settings}/rules",
    ("branch/*/protection", "branch/*/bypass"): "{settings}/branches",
    ("environment/*", "variable/*/environment"): "{settings}/environments",
    ("secret/*", "secrets"): "{settings}/secrets/actions",
    ("actions/*", "forks/*"): "{settings}/actions",
    ("runner/*",): "{settings}/actions/runners",
    ("deploy-keys/*",): "{settings}/keys",
    ("collaborators", "actor/*"): "{settings}/access",
    ("apps", "app/*", "agent/*", "bypass/app/*", "hidden-settings/app/*"): "{settings}/installations",
    ("hidden-settings", "permission/*"): "{settings}",
    ("runner-group/*",): _ORGANIZATION_SETTINGS + "/actions/runner-groups",
    ("teams/*",): "orgs/{owner}/teams",
    ("leaver*",): "orgs/{owner}/people",
}
"""Globs for the part of an ID after `#` -> the page on GitHub. `settings`: those of the repository or organization."""


def find_answer_page(report: Report, identity: str) -> str:
    """Return the page, file or command that shows the answer to the question with this ID. Empty if there is none."""
    container, name = split_id(identity)
    gap = next((each for each in report.gaps if _raises(each, identity)), None)
    site, page = find_github_site(report.sources.values()), _choose_page(name, gap)
    if site and page and report.containers.get(container) != "cluster":
        owner = quote(report.organization if container == ORGANIZATION else container.partition("/")[0])
        settings = f"{quote(container)}/settings" if "/" in container else _ORGANIZATION_SETTINGS.format(owner=owner)
        return shared.web_url(f"{site}/{page.format(settings=settings, owner=owner)}")

    # Other questions are about a file or an object, such as the line of a job.
    at = next((each.at for each in report.questions if each.id == identity), None)
    if at is None and gap is not None and gap.source in report.sources:
        at = At(source=gap.source, line=gap.line)
    return shared.evidence_location(report, at) if at is not None else ""


def _raises(gap: Gap, identity: str) -> bool:
    """Return whether a gap belongs to a question, or to a narrower statement that settles it."""
    if not gap.topic:
        return False
    return gap.topic.id == identity or any(each.id == identity for each in gap.topic.settled_by or ())


def _choose_page(name: str, gap: Gap | None) -> str:
    """Return the template of the page for a question about a setting on GitHub. Empty for other questions."""
    if gap is not None and gap.topic and gap.code == "bypass.hidden-list":
        # Only the list of a repository's own ruleset is a part of the question for its administrators.
        settings = "{settings}" if gap.topic.part_of else _ORGANIZATION_SETTINGS
        return f"{settings}/rules/{name.split('/')[1]}"
    return next((page for globs, page in _PAGES.items() if any(fnmatchcase(name, glob) for glob in globs)), "")

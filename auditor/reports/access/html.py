"""The list as one HTML file. It loads nothing and has no script."""

from importlib.resources import files

from markupsafe import Markup

from auditor.model.access import AccessList
from auditor.model.record import group_by
from auditor.reports.access import wording
from auditor.reports.access.members import Members
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import encode_text
from auditor.reports.html import templates
from auditor.reports.html.pages import mark_code
from auditor.words import shorten_list

MOST_OPEN = 5
"""With more services, their permissions are collapsed."""
MOST_LIMITS = 5
"""With more limits, the others are collapsed."""


def render(access: AccessList) -> bytes:
    """Return the page in UTF-8."""
    style = files(__package__).joinpath("page.css").read_text(encoding="utf-8")
    environment = templates.environment(__package__)
    environment.filters.update(code=mark_code, url=web_url, shorten_list=shorten_list)
    page = environment.get_template("page.html.j2").render(
        access=access,
        style=Markup(style),  # noqa: S704 - ours
        policy=templates.content_security_policy(style, ""),
        wording=wording,
        members=Members(access),
        grants=group_by(access.grants, lambda grant: grant.service),
        is_open=len(access.services) <= MOST_OPEN,
        MOST_LIMITS=MOST_LIMITS,
    )
    return encode_text(page)

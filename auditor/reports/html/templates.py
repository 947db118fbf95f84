"""Templates of pages, with all values escaped."""

import base64
import hashlib
import re

import jinja2

from auditor.model.layout import THIS_BUILD, Layout
from auditor.reports.common.words import escape_controls


def environment(package: str, layout: Layout = THIS_BUILD) -> jinja2.Environment:
    """Return the templates of a package. Values are escaped, and control characters such as direction overrides are
    written as escape sequences."""
    return jinja2.Environment(
        loader=jinja2.FunctionLoader(lambda name: read_file(package, name, layout)),
        autoescape=True,
        extensions=["jinja2.ext.do"],
        trim_blocks=True,
        lstrip_blocks=True,
        undefined=jinja2.StrictUndefined,
        finalize=lambda value: escape_controls(value) if type(value) is str else value,
    )


def read_file(package: str, name: str, layout: Layout) -> str:
    """Return a template, style or script of a package, as it is in a layout."""
    return layout.find_file("/".join([*package.split(".")[1:], name])).read_text(encoding="utf-8")


def css_string(text: str) -> str:
    """Return a text as a CSS string. All characters that could end it are escaped."""
    return '"' + re.sub(r"[^\w ,.:-]", lambda match: f"\\{ord(match[0]):x} ", escape_controls(text)) + '"'


def content_security_policy(style: str, script: str) -> str:
    """Return the policy of a page that loads nothing and allows only this style and this script."""
    return (
        f"default-src 'none'; style-src {_source_expression(style)}; script-src {_source_expression(script)}; "
        "base-uri 'none'; form-action 'none'"
    )


def _source_expression(text: str) -> str:
    """Return the CSP source expression that allows exactly this script or style."""
    return f"'sha256-{base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()}'"

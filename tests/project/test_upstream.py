"""Rules that other products make, marked where our code follows them: which file of theirs says so, and for which versions."""

import re

from tests import auditing

MARK = re.compile(r"#\s*upstream\b(.*)", re.IGNORECASE)
VERSION = r"v?\d+(?:\.\d+){0,2}"
FORM = re.compile(rf": [\w.-]+/[\w.-]+ [\w./*{{}},-]+, (?:(?:since|until|up to) {VERSION}|{VERSION} to {VERSION})")


def test_a_rule_of_another_product_names_its_file_and_its_versions():
    """`# upstream: OWNER/NAME PATH, VERSIONS` on a line of its own, so that one search lists what a new release may change."""
    marks = [
        (f"{path.relative_to(auditing.ROOT)}:{number}", line)
        for path in sorted((auditing.ROOT / "auditor").rglob("*.py"))
        for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1)
        if MARK.search(line)
    ]
    assert [
        f"{place} {line.strip()}"
        for place, line in marks
        if not (line.strip().startswith("#") and FORM.fullmatch(MARK.search(line)[1]))
    ] == []

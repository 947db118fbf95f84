"""A control with one aspect that sees the facts of that aspect alone."""

import pytest

from auditor.errors import AnnotationError
from auditor.policy.metadata.annotations import control_of
from auditor.policy.shards import origin_for
from tests.policy.sources import SOURCE

APART = SOURCE.replace("#   per:", "#   apart: true\n#   per:")


def test_it_sees_its_own_half():
    """Without it, a live system takes the place of files."""
    assert origin_for(control_of("named.rego", SOURCE), "design") == ""
    assert origin_for(control_of("named.rego", APART), "design") == "file"


def test_it_has_one_aspect():
    """With several each has facts of its own anyway."""
    with pytest.raises(AnnotationError, match="`apart` is only allowed for a control with one aspect"):
        control_of("named.rego", APART.replace("[design]", "[design, implementation]"))

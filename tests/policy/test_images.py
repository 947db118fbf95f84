"""What a result says of an image beside its digest."""

from auditor.model.facts.images import Image
from auditor.model.place import At
from auditor.policy.texts.image_text import describe_image


def image(**fields):
    common = {
        "at": At(source="s1"),
        "repository": "ghcr.io/my-org/pay",
        "digest": None,
        "tagged": None,
        "own": True,
        "used_by": [],
        "platforms": [],
    }
    return Image(**common, **fields)


def test_what_is_only_declared_is_marked():
    """An answer about an image that nobody saw run says so, with its tag if it has one."""
    assert describe_image(image(tag="v1", observed=False)) == "v1, not seen in a running cluster"
    assert describe_image(image(tag="", observed=False)) == "not seen in a running cluster"
    assert describe_image(image(tag="v1", observed=True)) == "v1, running"

"""Image references, taken apart."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from auditor.readers.text.images import NotAnImage, is_digest, is_first_party, parse, split, tag_and_digest

D = "sha256:" + "a" * 64


@pytest.mark.parametrize(
    ("text", "parts"),
    [
        ("nginx", ("docker.io", "library/nginx", "", "")),
        ("nginx:1.2", ("docker.io", "library/nginx", "1.2", "")),
        ("my-org/app", ("docker.io", "my-org/app", "", "")),
        (f"ghcr.io/my-org/app:v1@{D}", ("ghcr.io", "my-org/app", "v1", D)),
        (f"ghcr.io/my-org/app@{D}", ("ghcr.io", "my-org/app", "", D)),
        ("host:5000/app", ("host:5000", "app", "", "")),
        ("host:5000/app:1", ("host:5000", "app", "1", "")),
        ("localhost/app", ("localhost", "app", "", "")),
        ("index.docker.io/nginx", ("docker.io", "library/nginx", "", "")),
        ("registry-1.docker.io/library/nginx", ("docker.io", "library/nginx", "", "")),
        ("mirror.gcr.io/library/nginx", ("mirror.gcr.io", "library/nginx", "", "")),
        ("a/b__c/d-----e.f", ("docker.io", "a/b__c/d-----e.f", "", "")),
    ],
)
def test_parts(text: str, parts: tuple[str, str, str, str]) -> None:
    """Registry, repository, tag and digest of each form, Docker Hub's defaults filled in."""
    image = parse(text)
    assert (image.registry, image.repository, image.tag, image.digest) == parts


@pytest.mark.parametrize(
    "text",
    [
        "",
        "/",
        ":",
        "@",
        "a@",
        f"a@{D}x",
        "a@sha256:abc",
        "a@md5:" + "a" * 32,
        "a@sha256:" + "A" * 64,
        "A/b",
        "a:",
        "a:-x",
        "a//b",
        "a/",
        "/a",
        "a b",
        "a@sha256:" + D,
        "a:b:c",
        "h:x/a",
        "a..b",
        "a___b",
        "-a",
        "a" * 2000,
        "${IMAGE}",
        "{{ .Values.image }}",
        "a:" + "t" * 129,
    ],
)
def test_refused(text: str) -> None:
    """What no runtime runs is no image, and has neither tag nor digest."""
    with pytest.raises(NotAnImage):
        parse(text)
    assert tag_and_digest(text) == ("", "")


@pytest.mark.slow
@given(st.text(max_size=60))
def test_any_text(text: str) -> None:
    """Any text is an image or is refused; what is parsed parses again to the same."""
    try:
        image = parse(text)
    except NotAnImage:
        return
    assert parse(str(image)) == image


def test_digests() -> None:
    """sha256 and sha512 of their length are digests."""
    assert is_digest(D)
    assert is_digest("sha512:" + "0" * 128)
    assert not is_digest("sha512:" + "0" * 64)


@pytest.mark.parametrize(
    ("text", "parts"),
    [
        ("r.io:5000/a/b:1", ("r.io:5000/a/b", "1", "")),
        ("r.io:5000/a/b", ("r.io:5000/a/b", "", "")),
        (f"a:1@{D}", ("a", "1", D)),
        ("docker://a:1", ("a", "1", "")),
        ("${REGISTRY:-r.io}/a:${TAG:-v1}", ("${REGISTRY:-r.io}/a", "${TAG:-v1}", "")),
        ("a@$(crane digest a:1)", ("a", "", "$(crane digest a:1)")),
        ("a@${{ needs.b.outputs.d }}", ("a", "", "${{ needs.b.outputs.d }}")),
        ("r.io/*:*", ("r.io/*", "*", "")),
        ("a:@", ("a", "", "")),
        ("", ("", "", "")),
    ],
)
def test_split_as_written(text: str, parts: tuple[str, str, str]) -> None:
    """References of pipelines hold variables and commands, whose own marks separate nothing; nothing is refused."""
    assert split(text) == parts


@pytest.mark.parametrize(
    ("image", "own"),
    [
        ("ghcr.io/my-org/web", True),
        ("ghcr.io/other/web", False),
        ("nginx", False),
        ("123456789012.dkr.ecr.eu-central-1.amazonaws.com/web", True),
        ("europe-docker.pkg.dev/shop/web", True),
        ("shop.azurecr.io/web", True),
        ("us-ashburn-1.ocir.io/tenancy/web", True),
    ],
)
def test_whose_image_it_is(image, own):
    """The owner's name is in it, or it lies in a cloud account's own registry."""
    assert is_first_party(image, "my-org") is own

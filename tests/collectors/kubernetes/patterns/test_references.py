import pytest

from auditor.collectors.kubernetes.patterns.automata import Patterns, search, wildcard
from auditor.collectors.kubernetes.patterns.references import TAPES, WRITTEN, language

ZEROS = "0" * 64


def escape(form, pattern, kyverno=(), as_written=(), resolved=(), named=(), **settings):
    tapes = [Patterns() for _ in range(TAPES)]
    finals = [
        sum(tape.add(wildcard(p)) for p in patterns)
        for tape, patterns in zip(tapes, (kyverno, as_written, resolved, named), strict=True)
    ]
    spoken = language(pattern, form, **settings)
    return search(
        spoken.starts(),
        spoken.moves,
        spoken.is_accepting,
        tapes,
        lambda states: not any(map(int.__and__, states, finals)),
        shown=WRITTEN,
    )


@pytest.mark.parametrize(
    ("declared", "policy", "by_tag", "by_digest"),
    [
        ("ghcr.io/o/*", "*", None, None),
        ("ghcr.io/o/*", "ghcr.io/o/*", None, None),
        ("ghcr.io/o/*", "ghcr.io/o/?*", None, None),
        ("ghcr.io/o/*", "ghcr.io/o/*:*", None, None),
        ("ghcr.io/o/*", "*/o/*", None, None),
        ("ghcr.io/o/*", "ghcr.io/o/a*", "ghcr.io/o/b:a", f"ghcr.io/o/b@sha256:{ZEROS}"),
        ("ghcr.io/o/a", "ghcr.io/o/a:*", None, f"ghcr.io/o/a@sha256:{ZEROS}"),
        ("ghcr.io/o/a", "ghcr.io/o/a@*", "ghcr.io/o/a:a", None),
        ("ghcr.io/o/a:v1", "ghcr.io/o/a*", None, None),
        ("host:5000/a", "host:5000/a*", None, None),
        ("nginx", "docker.io/nginx*", "docker.io/library/nginx:a", f"docker.io/library/nginx@sha256:{ZEROS}"),
        ("nginx", "docker.io/*", None, None),
        ("*", "*.*/*", "a:0/a:a", f"a:0/a@sha256:{ZEROS}"),
    ],
)
def test_a_policy_pattern_covers_or_a_reference_escapes(declared, policy, by_tag, by_digest):
    """Both forms of what is declared are compared with the policy's pattern, and an escape is an example."""
    assert escape("tag", declared, [policy]) == by_tag
    assert escape("digest", declared, [policy]) == by_digest


def test_an_image_policy_sees_references_as_written():
    """A reference without a tag has no colon for it; one of Docker Hub may have no registry."""
    assert escape("tag", "ghcr.io/o/a", as_written=["ghcr.io/o/a:*"]) == "ghcr.io/o/a"
    assert escape("tag", "docker.io/o/a", as_written=["docker.io/*"]) == "o/a:a"
    assert escape("digest", "ghcr.io/o/a", as_written=["ghcr.io/o/a@*"]) == f"ghcr.io/o/a:a@sha256:{ZEROS}"


def test_two_kinds_of_policy_cover_together():
    """What one misses the other may take."""
    assert escape("tag", "ghcr.io/o/a", ["ghcr.io/o/a:*"], ["ghcr.io/o/a@*"]) is None


def test_another_default_registry_changes_what_kyverno_sees():
    """An image of Docker Hub written without its registry is matched under the default registry that Kyverno is set to."""
    assert escape("tag", "docker.io/o/a", ["docker.io/*"], default_registry="mirror.example") == "o/a:a"
    assert escape("tag", "docker.io/o/a", ["docker.io/*"], adds_registry=False) == "o/a:a"


def test_policy_controller_sees_digests_only():
    """A tag is resolved before it is looked at, so a pattern that ends in a tag matches nothing; Docker Hub has its full name."""
    assert escape("tag", "ghcr.io/o/a", resolved=["ghcr.io/o/a@sha256:*"]) is None
    assert escape("tag", "ghcr.io/o/a", resolved=["ghcr.io/o/a:*"]) == "ghcr.io/o/a:a"
    assert escape("digest", "ghcr.io/o/a", resolved=["ghcr.io/o/a@*"]) is None
    assert escape("tag", "nginx", resolved=["index.docker.io/library/nginx@*"]) is None
    assert escape("tag", "nginx", resolved=["docker.io/*"])


def test_connaisseur_sees_tag_and_digest():
    """It keeps both, adds `latest` where there is neither, and knows Docker Hub by its full name."""
    assert escape("tag", "ghcr.io/o/a", named=["ghcr.io/o/a:*"]) is None
    assert escape("digest", "ghcr.io/o/a", named=["ghcr.io/o/a:*"]) == f"ghcr.io/o/a@sha256:{ZEROS}"
    assert escape("digest", "ghcr.io/o/a", named=["ghcr.io/o/a@*", "ghcr.io/o/a:*@*"]) is None
    assert escape("tag", "docker.io/o/a", named=["index.docker.io/o/a:*"]) is None

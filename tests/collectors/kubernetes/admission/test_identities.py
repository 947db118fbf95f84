import pytest

from auditor.collectors.kubernetes.admission.identities import identity, listed_matches, split_identity
from tests.collectors.kubernetes.build import node

ISSUER = "issuer: https://i"
FLOW = "https://github.com/o/r/.github/workflows/release.yml"


@pytest.mark.parametrize(
    ("text", "wide"),
    [
        (f"{{{ISSUER}, subject: '{FLOW}@refs/heads/main'}}", False),
        (f"{{{ISSUER}, subject: '{FLOW}@refs/tags/*'}}", False),
        (f"{{{ISSUER}, subject: '{FLOW}@*'}}", True),
        (f"{{{ISSUER}, subject: '{FLOW}@refs/heads/*'}}", True),
        (f"{{{ISSUER}, subject: 'https://github.com/o/*'}}", True),
        (f"{{{ISSUER}, subject: 'https://github.com/o/r/*'}}", True),
        (f"{{{ISSUER}, subject: '*'}}", True),
        (f"{{{ISSUER}, subject: '*@example.com'}}", True),
        (f"{{{ISSUER}}}", True),
        ("{subject: me@example.com}", True),
        ("{issuer: 'https://*', subject: me@example.com}", True),
        ("{issuerRegExp: '^https://i$', subject: me@example.com}", False),
        ("{issuerRegExp: 'https://i', subject: me@example.com}", True),
        (f"{{{ISSUER}, subjectRegExp: '.*'}}", True),
        (f"{{{ISSUER}, subjectRegExp: '^.+$'}}", True),
        (f"{{{ISSUER}, subject: me@example.com, subjectRegExp: '^.*$'}}", True),
        (f"{{{ISSUER}, subjectRegExp: '^a$|b'}}", True),
    ],
)
def test_an_identity_that_takes_several_is_wide(text, wide):
    """Wildcards, open expressions, missing parts, wildcard refs; tags of one workflow are not."""
    assert bool(identity(node(text)).wide) is wide


@pytest.mark.parametrize(
    ("path", "said"),
    [
        ("*", "repositories of any owner"),
        ("*/r/.github/workflows/a.yml@refs/heads/main", "repositories of any owner"),
        ("acme-*/r/.github/workflows/a.yml@refs/heads/main", "repositories of all owners that match `acme-*`"),
        ("acme/*", "every repository of `acme`"),
        ("acme/*/.github/workflows/a.yml@refs/heads/main", "every repository of `acme`"),
        (
            "acme/provider-*/.github/workflows/a.yml@refs/heads/main",
            "every repository of `acme` that matches `provider-*`",
        ),
        ("acme/r/.github/workflows/*.yml@refs/heads/main", "several workflows of `acme/r`"),
        ("acme/r/.github/workflows/a.yml@*", "runs for any branch, tag or commit"),
        ("acme/r/.github/workflows/a.yml*", "runs for any branch, tag or commit"),
        ("acme/r/.github/workflows/a.yml@refs/*", "runs for any branch, tag or pull request"),
        ("acme/r/.github/workflows/a.yml@refs/heads/*", "runs for any branch"),
        ("acme/r/.github/workflows/a.yml@refs/pull/*", "runs for any pull request"),
        ("acme/r/.github/workflows/a.yml@refs/pull/7/*", "runs for pull requests"),
        ("acme/*@*", "every repository of `acme`"),
    ],
)
def test_a_wide_subject_says_what_is_open(path, said):
    """Owner and beginning of a name, where they are fixed, are no part of it."""
    subject = f"https://github.com/{path}"
    assert identity(node(f"{{{ISSUER}, subject: '{subject}'}}")).wide == f"The subject `{subject}` accepts {said}."


@pytest.mark.parametrize(
    "subject",
    ["https://kubernetes.io/namespaces/*", "*@example.com", "me@*", "https://gitlab.com/a/b/*", "spiffe://a/*"],
)
def test_a_subject_that_is_no_workflow_names_no_repository(subject):
    """Service accounts, people, groups within groups: which kind of identity it is cannot be told by the pattern."""
    assert (
        identity(node(f"{{{ISSUER}, subject: '{subject}'}}")).wide
        == f"The subject `{subject}` accepts several identities."
    )


@pytest.mark.parametrize(
    ("expression", "said"),
    [
        (r"^https://github\.com/o/r/\.github/workflows/(?P<name>a|b)\.yml@refs/tags/v1$", None),
        ("^(?i)a$", None),
        (r"(?i)^a$", None),
        ("(?i)a", "not anchored"),
        ("a(?i)$", "not anchored"),
        ("^a|b$", "not anchored"),
    ],
)
def test_an_expression_that_is_not_understood_is_not_called_open(expression, said):
    """Unless it surely has no anchor at an end."""
    wide = identity(node(f"{{{ISSUER}, subjectRegExp: '{expression}'}}")).wide
    assert wide is None if said is None else said in wide
    assert identity(node(f"{{subjectRegExp: '{expression}'}}")).wide.startswith("No issuer")


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        (r"^https://github\.com/o/r$", ["https://github.com/o/r"]),
        (r"\A(?:a|b[.]c)d?\z", ["a", "ad", "b.c", "b.cd"]),
        ("^a$|^b$", ["a", "b"]),
        ("^a|b$", []),
        ("^a.*$", []),
        ("a", []),
        ("^(a$", []),
        ("^(?i)a$", []),
        ("^" + "(a|b)" * 9 + "$", []),
    ],
)
def test_the_texts_that_an_expression_takes(expression, expected):
    """Anchored at both ends, a few, and each of them known; else none are named."""
    assert listed_matches(expression) == expected


def test_an_expression_for_a_few_signers_is_an_identity_for_each():
    """A choice of workflows opens it to nobody else; one with an open part stays an expression."""
    found = split_identity(
        identity(
            node(
                f"{{{ISSUER}, subjectRegExp: '^https://github\\.com/o/r/\\.github/workflows/(release|fix)\\.yml@refs/heads/main$'}}"
            )
        )
    )
    assert [(signer.subject.rpartition("/workflows/")[2], signer.subject_regexp, signer.wide) for signer in found] == [
        (f"{name}.yml@refs/heads/main", "", "") for name in ("fix", "release")
    ]
    assert [
        signer.subject_regexp for signer in split_identity(identity(node(f"{{{ISSUER}, subjectRegExp: '^a.*$'}}")))
    ] == ["^a.*$"]


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        (r"acme/shop-[a-z]+/\.github/workflows/a\.yml@refs/heads/main", True),
        (r"acme/.+-api/\.github/workflows/a\.yml@refs/tags/v.+", True),
        (r"acme/[a-z]+/\.github/workflows/a\.yml@refs/heads/main", False),
        (r"acme/.+-.+/\.github/workflows/a\.yml@refs/heads/main", False),
        (r"acme.*/shop-.+/\.github/workflows/a\.yml@refs/heads/main", False),
        (r"acme/shop-.+/\.github/workflows/.+@refs/heads/main", False),
        (r"acme/shop-.+/\.github/workflows/a\.yml@.+", False),
        (r"acme/shop-.+", False),
    ],
)
def test_repositories_that_are_selected_by_name(path, expected):
    """Owner, workflow and ref must be as narrow as for one repository."""
    signer = identity(node(rf"{{{ISSUER}, subjectRegExp: '^https://github\.com/{path}$'}}"))
    assert signer.wide
    assert bool(signer.selects_repositories) is expected

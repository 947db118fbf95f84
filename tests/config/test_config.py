"""Reading `auditor.yaml`."""

from pathlib import Path

import msgspec
import pytest

from auditor import config
from auditor.errors import ConfigurationError
from auditor.evidence.written_settings import restore_settings
from auditor.model.configuration import WrittenSettings


def load(tmp_path, text, name="auditor.yaml"):
    path = tmp_path / name
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    return config.load(path)


FULL = """\
organization: my-org
scope:
  production: {namespaces: [prod], images: ["ghcr.io/my-org/*"]}
  signers: [{name: release, public_key: keys/cosign.pub}]
  hotfix_labels: [HotFix]
sources:
  repository: {path: .}
  gocdnext: [{path: a/.gocdnext}, {path: b/.gocdnext, version: 0.93}]
waivers:
  - {control: duties.gate_quorum, subject: x, reason: r, requested_by: a, approved_by: b, expires: 2027-01-31}
"""


def test_complete_configuration(tmp_path):
    result = load(tmp_path, FULL)
    assert result.scope.organization == "my-org"
    assert result.scope.production.namespaces == ["prod"]
    assert result.scope.production.environments == ["prod", "production"]
    assert result.scope.hotfix_labels == ["hotfix"]
    assert [entry.collector for entry in result.sources] == ["repository", "gocdnext", "gocdnext"]
    assert result.resolved.waivers[0].expires == "2027-01-31"
    assert result.resolved.waivers[0].at.line == 10
    assert result.scope.places["production.images"].line == 3


BUILDERS = """\
scope:
  signers: [{name: release, public_key: a.pub}]
  builders:
    - https://a.example/agent
    - {id: https://b.example/agent, signers: [%s]}
    - {id: %s, build_types: [https://c.example/image@v1]}
"""


def test_builders_with_and_without_rules(tmp_path):
    scope = load(tmp_path, BUILDERS % ("release", "https://c.example/agent")).scope
    assert scope.builders == [f"https://{letter}.example/agent" for letter in "abc"]
    assert [(rule.id[8], rule.signers, rule.build_types) for rule in scope.builder_rules] == [
        ("b", ["release"], []),
        ("c", [], ["https://c.example/image@v1"]),
    ]


@pytest.mark.parametrize(
    ("text", "message", "hint"),
    [
        (
            BUILDERS % ("releases", "c"),
            "auditor.yaml:5: scope.builders: there is no signer `releases`",
            "Did you mean `release`?",
        ),
        (BUILDERS % ("ci", "c"), "auditor.yaml:5: scope.builders: there is no signer `ci`", "to scope.signers"),
        (
            BUILDERS % ("release", "https://a.example/agent"),
            "auditor.yaml:6: scope.builders: there are two entries with the ID https://a.example/agent",
            "in one entry",
        ),
        ("scope: {builders: [{signers: []}]}\n", "auditor.yaml:1: missing key `id` in scope.builders[0]", ""),
        ("scope: {builders: [[a]]}\n", "auditor.yaml:1: scope.builders[0] must be text", ""),
        ("organisation: x\n", "auditor.yaml:1: unknown key `organisation`", "Did you mean `organization`?"),
        (
            "scope:\n  production:\n    namespace: [prod]\n",
            "auditor.yaml:3: unknown key `namespace` in scope.production",
            "Did you mean `namespaces`?",
        ),
        (
            "scope: {production: {namespaces: prod}}\n",
            "auditor.yaml:1: scope.production.namespaces must be a list, not `prod`",
            "Write `[prod]`.",
        ),
        ("fail_on: severe\n", "auditor.yaml:1: fail_on must be one of low, medium, high, critical", ""),
        ("waivers:\n  - {control: x, reason: r}\n", "auditor.yaml:2: a waiver requires either", ""),
        (
            "waivers:\n  - {control: x, subjects: [s], subject: s, authors: [a]}\n",
            "a waiver requires either",
            "`authors`",
        ),
        (
            "waivers:\n  - {control: x, authors: [Dana Roe]}\n",
            "auditor.yaml:2: `Dana Roe` is not a valid account name",
            "`[bot]`",
        ),
        ("waivers:\n  - {control: x, subject: s, approvers: []}\n", "`approvers` is empty", "List the programs"),
        ("waivers:\n  - {control: x, subject: s, approvers: null}\n", "`approvers` is empty", "List the programs"),
        ("waivers:\n  - {control: x, authors: [dana@example.com]}\n", "is not a valid account name", "`[bot]`"),
        ("waivers:\n  - {control: x, subject: s, expires: soon}\n", "auditor.yaml:2: expires must be a date", ""),
        ("waivers:\n  - {control: x, subject: s, expires: 2027-02-30}\n", "auditor.yaml:2: expires must be a date", ""),
        ("scope: {signers: [{name: x}]}\n", "auditor.yaml:1: the signer `x` is incomplete", ""),
        ("organization: x\norganization: y\n", "auditor.yaml:2: duplicate key `organization`", ""),
        ("a: [1\n", "auditor.yaml:2:1: ", ""),
        ("", "auditor.yaml:1: the file is empty", "auditor init"),
        (
            "organization: x\n---\norganization: y\n",
            "auditor.yaml:3: the file contains more than one YAML document",
            "",
        ),
        ("- x\n", "auditor.yaml:1: the configuration must be a mapping, not a list", ""),
        ("policies: [nowhere]\n", "auditor.yaml:1: policies: nowhere is not a folder", ""),
        ("controls: {parameters: [x]}\n", "auditor.yaml:1: controls.parameters must be a mapping", ""),
        ("controls:\n  disable: [a.b]\n", "auditor.yaml:2: unknown key `disable`", "`ignore: [CONTROL]`"),
        ("controls:\n  a.b: off\n", "auditor.yaml:2: unknown key `a.b`", "`ignore: [a.b]`"),
        ("ignore: [a.b]\n", "auditor.yaml:1: unknown key `ignore`", "below `controls:`"),
        ("fail_on: high\nregistry: {}\n", "auditor.yaml:2: unknown key `registry`", "below `sources:`"),
        ("schedule: daily\n", "auditor.yaml:1: unknown key `schedule`", "Known keys:"),
        ("every: 24h\n", "auditor.yaml:1: unknown key `every`", "below `store:`"),
        ("scope: {namespaces: [a]}\n", "unknown key `namespaces`", "below `production:` or `stage:`"),
        ("store: runs\n", "auditor.yaml:1: store must be a mapping", "Known keys: place"),
        ("controls: {ignore: [*.b]}\n", "auditor.yaml:1:", "Put quotes around"),
        ("fail_on: high\n# controls:\n  advise: [a.b]\n", "auditor.yaml:3:", "Check the indentation"),
        ("organization: ''\n", "auditor.yaml:1: `organization` is empty", ""),
    ],
)
def test_errors_contain_line_and_hint(tmp_path, text, message, hint):
    with pytest.raises(ConfigurationError) as caught:
        load(tmp_path, text)
    assert message in str(caught.value)
    assert hint in caught.value.hint


def test_explicit_path_must_exist(tmp_path):
    """A missing `auditor.yaml` is no error without the option."""
    with pytest.raises(ConfigurationError):
        config.find(tmp_path, tmp_path / "other.yaml")
    assert config.find(tmp_path, None) is None


def test_the_evidence_keeps_the_settings_with_their_lines_and_no_comment(tmp_path):
    path = tmp_path / "auditor.yaml"
    path.write_text("# A comment\norganization: o\nstore:\n  every: 24h\nallow_unknown:\n  - a.*\n  - b.*\n")
    configuration = config.load(path)
    stored = msgspec.json.encode(configuration.written_settings, order="sorted")
    restored = restore_settings(msgspec.json.decode(stored, type=WrittenSettings))
    assert b"comment" not in stored
    assert restored.plain() == configuration.document.plain()
    assert (restored.keys["store"][0], restored.get("allow_unknown", 1).line) == (3, 7)


def test_braces_are_expanded(tmp_path):
    """Not all comparisons of names support alternatives."""
    path = tmp_path / "auditor.yaml"
    path.write_text("scope: {production: {namespaces: ['prod-{eu,{us,asia-*}}', prod-us], environments: ['p{}']}}\n")
    production = config.load(path).scope.production
    assert production.namespaces == ["prod-eu", "prod-us", "prod-asia-*"]
    assert production.environments == ["p"]
    path.write_text("scope: {production: {namespaces: ['%s']}}\n" % ("{a,b}" * 500))
    with pytest.raises(ConfigurationError, match="more than 100 alternatives"):
        config.load(path)


def test_other_spelling_of_the_file_name_is_found(tmp_path, monkeypatch):
    """The nearest folder applies, whatever the file is called there."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / ".git").mkdir()
    (tmp_path / ".git/HEAD").touch()
    (tmp_path / "sub").mkdir()
    (tmp_path / "auditor.yml").write_text("organization: my-org\n")
    assert config.find(tmp_path / "sub", None) == Path("auditor.yml")
    (tmp_path / "sub/auditor.yaml").touch()
    assert config.find(tmp_path / "sub", None) == Path("sub/auditor.yaml")


def test_both_spellings_of_the_file_name_are_an_error(tmp_path, monkeypatch):
    """A link from one to the other is no contradiction."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").touch()
    (tmp_path / "auditor.yml").touch()
    with pytest.raises(ConfigurationError, match=r"auditor\.yaml and auditor\.yml both exist") as caught:
        config.find(tmp_path, None)
    assert "Delete one of them" in caught.value.hint
    (tmp_path / "auditor.yml").unlink()
    (tmp_path / "auditor.yml").symlink_to("auditor.yaml")
    assert config.find(tmp_path, None) == Path("auditor.yaml")


@pytest.mark.parametrize("text", ["", "organization: a\n---\norganization: b\n"])
def test_a_text_needs_one_document_like_a_file(tmp_path, text):
    with pytest.raises(ConfigurationError, match=r"is empty|more than one YAML document"):
        config.load_text(tmp_path / "auditor.yaml", text)

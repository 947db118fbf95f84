"""Parse single pipeline files."""

import pytest

from auditor.collectors.gocdnext.decode import MAX_ENTRIES, MAX_JOBS, decode
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import MAX_DIAGNOSTICS

GATED = """
name: prod
when: {event: [manual]}
stages: [gate, deploy]
jobs:
  approve:
    stage: gate
    approval:
      approver_groups: [release]
      required: 2
      exclude_pr_author: true
      quorum_by_label: {"migration:destructive": 3, hotfix: 1}
  deploy:
    stage: deploy
    needs: [approve]
    oidc: {audience: "//iam"}
    strategy: {matrix: {region: [a, b]}}
    image: alpine
    script: [./deploy.sh]
"""


def test_scalars_keep_their_raw_text(job):
    """Values are the text as written, independently of YAML types. Null is empty."""
    file = job("uses: x/y@v1\nwith: {a: true, b: 012, c: 2024-01-02, d: yes, e: on, f: ~, g: 1_000, h: 1e3}")
    values = [value.text for value in file.pipeline.jobs["j"].inputs.values()]
    assert values == ["true", "012", "2024-01-02", "yes", "on", "", "1_000", "1e3"]
    assert not file.refused


def test_the_word_on_is_a_key(read):
    """`on` is a key, and not the Boolean of YAML 1.1."""
    file = read("stages: []\nnotifications: [{on: failure, uses: gocdnext/slack@v1, with: {webhook: x}}]\n")
    assert (file.pipeline.notifications[0].on.text, file.refused) == ("failure", [])


@pytest.mark.parametrize("text", ["", "# nothing\n", "\ufeff"])
def test_an_empty_file_is_refused(text):
    """An empty file, or one with only comments, is an error."""
    file = decode(text.encode(), "p.yaml")
    assert [remark.code for remark in file.refused] == ["empty-file"]
    assert file.pipeline is None


def test_what_is_not_yaml_is_refused_with_its_line(read):
    """A syntax error is an error with its line."""
    file = read("name: x\nstages: [s]\njobs: {j: {stage: s, script: [a, |\n  b]}}\n")
    assert [(remark.code, remark.at.line) for remark in file.refused] == [("not-yaml", 3)]
    assert file.pipeline is None


def test_text_in_another_encoding_is_refused():
    """gocdnext only reads UTF-8, and UTF-16 with a byte order mark."""
    assert [
        (remark.code, remark.at.line, remark.at.column)
        for remark in decode("name: x\n# \xe4\n".encode("latin-1"), "p.yaml").refused
    ] == [("not-text", 2, 3)]
    assert not decode("name: x\nstages: []\n".encode("utf-16"), "p.yaml").refused


@pytest.mark.parametrize(
    "data",
    [
        b"a: " + b"[" * 100 + b"]" * 100,
        b"a: &a [x,x,x,x,x,x,x,x,x,x]\n"
        + b"".join(b"%c: &%c [%s]\n" % (c, c, b",".join([b"*%c" % (c - 1)] * 10)) for c in range(ord("b"), ord("j"))),
        b"stages: [s]\njobs:\n" + b"".join(b"  j%d: {stage: s}\n" % n for n in range(MAX_JOBS + 1)),
        b"stages: [s]\njobs:\n" + b"".join(b"  .t%d: {stage: s}\n" % n for n in range(MAX_ENTRIES + 1)),
    ],
    ids=["depth", "aliases", "jobs", "templates"],
)
def test_what_is_beyond_our_bounds_is_unreadable(data):
    """Exceeding a limit of auditor raises Unreadable, which becomes a gap."""
    with pytest.raises(Unreadable):
        decode(data, "p.yaml")


def test_only_the_first_document_counts(read):
    """Later documents are reported as ignored, also if they are invalid. Empty ones are not mentioned."""
    file = read("name: a\nstages: []\n---\nname: b\njobs: {j: {stage: s}}\n---\nname: c\n")
    assert (file.pipeline.name, file.refused) == ("a", [])
    assert [(remark.code, remark.at.line) for remark in file.ignored] == [("later-document", 4)]
    assert [remark.code for remark in read("stages: []\n---\n{ not yaml\n").ignored] == ["later-document"]
    assert not read("stages: []\n---\n").ignored


@pytest.mark.parametrize("text", ["[a]", "just text"])
def test_a_pipeline_is_a_mapping(read, text):
    """A list or a text is an error."""
    file = read(text)
    assert (len(file.refused), file.pipeline) == (1, None)


def test_a_refused_file_is_still_read(read):
    """Unknown keys are reported, and the rest of the file is parsed."""
    file = read(GATED)
    refused = [(remark.code, remark.at.line) for remark in file.refused]
    assert refused == [
        ("quorum-over-entries", 10),
        ("unknown-key", 11),
        ("invalid-name", 12),
        ("quorum-over-entries", 12),
        ("unknown-key", 16),
        ("unknown-key", 17),
    ]
    gate = file.pipeline.jobs["approve"].approval
    assert (gate.required, [group.text for group in gate.groups], gate.author_excluded) == (2, ["release"], True)
    assert [(token.name, token.honoured) for token in file.pipeline.jobs["deploy"].id_tokens] == [("", False)]
    assert "strategy" in file.pipeline.jobs["deploy"].own_nodes


def test_the_documented_dialect_takes_what_the_documentation_shows(read):
    """The documented keys and values are valid with `version: documented`."""
    file = read(GATED, "documented")
    assert (file.refused, file.refused_on_apply, file.ignored) == ([], [], [])
    gate = file.pipeline.jobs["approve"].approval
    assert gate.overrides_honoured
    assert [value.text for value in file.pipeline.jobs["deploy"].matrix["region"]] == ["a", "b"]
    assert file.pipeline.jobs["deploy"].id_tokens[0].honoured


def test_the_documented_dialect_takes_lists_of_artifacts_and_maps_of_services(read):
    """Both forms are documented, but version 0.93 rejects them."""
    text = "stages: [s]\nservices: {db: {image: 'postgres:16'}}\njobs: {j: {stage: s, image: a, script: [x], artifacts: [dist]}}\n"
    assert [service.name for service in read(text, "documented").pipeline.services] == ["db"]
    assert not read(text, "documented").refused
    assert [remark.code for remark in read(text).refused] == ["wrong-shape", "wrong-shape"]
    assert read(text).pipeline.jobs["j"].artifacts.when == "on_success"


def test_merge_keys_and_anchors_work(read):
    """`<<` works as in gocdnext. An unknown top-level key for anchors is an error."""
    file = read("stages: [s]\njobs:\n  a: &a {stage: s, image: i, script: [x]}\n  b: {<<: *a, script: [y]}\n")
    assert (file.refused, file.pipeline.jobs["b"].image.text, file.pipeline.jobs["b"].script[0].text) == ([], "i", "y")
    assert [remark.code for remark in read("x-a: &a {}\nstages: []\n").refused] == ["unknown-key"]
    assert [
        remark.code for remark in read("stages: [s]\njobs: {j: {stage: s, image: a, with: {<<: x}}}\n").refused
    ] == ["bad-merge"]


def test_names_come_from_the_file_where_none_is_given(read):
    """Without `name`, the pipeline has the name of the file."""
    assert read("stages: []\n").pipeline.name == "p"


def test_remarks_are_bounded(read):
    """The number of diagnostics is limited, and the others are counted."""
    file = read("stages: []\n" + "".join(f"k{n}: 1\n" for n in range(MAX_DIAGNOSTICS + 50)))
    assert len(file.refused) == MAX_DIAGNOSTICS + 1
    assert file.refused[-1].message == "and 50 more"


def test_places_are_those_of_the_values(read):
    """Every value has its line, column and pointer."""
    job = read(GATED).pipeline.jobs["deploy"]
    assert (job.at.line, job.needs[0].at.line, job.needs[0].at.column, job.needs[0].at.pointer) == (
        13,
        15,
        13,
        "/jobs/deploy/needs/0",
    )


def test_another_version_of_yaml_is_refused(codes, read):
    """gocdnext only supports YAML 1.1."""
    assert codes(read("# a\n%YAML 1.2\n---\nstages: []\n").refused) == ["yaml-version"]
    assert codes(read("%YAML 1.1\n---\nstages: []\n").refused) == []


@pytest.mark.parametrize(
    ("key", "refused"),
    [
        ("deploy: {<<: *x, environment: live}", ["merged"]),
        ("deploy: {environment: live, target: {<<: *x, cluster: c, application: a, sync_mode: observe}}", ["merged"]),
        ("id_tokens: {T: {<<: *x, aud: a}}", ["merged"]),
        ("outputs: {a: {<<: *x, env: A}}", ["merged"]),
        ("variables: {<<: *x, A: b}", []),
    ],
)
def test_levels_that_take_nothing_in(job, codes, key, refused):
    """Some mappings do not support `<<`."""
    file = job(f"image: a\nscript: [b]\nartifacts: &x {{}}\n{key}")
    assert [code for code in codes(file.refused) if code == "merged"] == refused

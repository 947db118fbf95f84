"""The fold and its laws, over generated evidence."""

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from auditor.model import At, Control, Gap
from auditor.model.ids import prefixes
from auditor.policy.fold import ControlOutput, EvidenceIndex, Failure, fold

AT = At(source="s")
KINDS = ["job", "gate", "policy", "image"]
FIELDS = {"job": ["digest", "chart"], "gate": ["votes"], "policy": ["enforces"], "image": ["signed"]}
CONTAINERS = {"o/a": "repository", "o/b": "repository", "c1": "cluster"}


def control(**named) -> Control:
    base = {"subjects": ["job"], "per": "repository"}
    return Control(
        id="f.n",
        title="t",
        description="d",
        severity="high",
        aspects=["design"],
        remediation="r",
        added_in="1",
        **{**base, **named},
    )


def gated(facts):
    """Something must be found in the same pipeline: a gate with two votes."""
    subjects = set(facts["job"])
    gates = {
        identity.rsplit("/", 1)[0]
        for identity, gate in facts["gate"].items()
        if gate["votes"] is not None and gate["votes"] >= 2
    }
    return subjects, [(job, ["gate"]) for job in subjects if job.rsplit("/", 1)[0] not in gates]


def digest(facts):
    """A field of the subject itself."""
    return set(facts["job"]), [(job, []) for job, fields in facts["job"].items() if fields["digest"] is False]


def pinned(facts):
    """A field decides who is asked, a join by name what of them."""
    chosen = {job for job, fields in facts["job"].items() if fields["digest"]}
    return chosen, [
        (job, ["policy"]) for job in chosen if not any(policy["enforces"] for policy in facts["policy"].values())
    ]


def signed(facts):
    """Subjects of the organisation, facts in clusters."""
    nobody = not any(policy["enforces"] for policy in facts["policy"].values())
    subjects = set(facts["image"])
    return subjects, [(i, ["policy"]) for i in subjects if nobody] + [
        (i, []) for i, fields in facts["image"].items() if fields["signed"] is False
    ]


def templated(facts):
    """Subjects in repositories and in clusters; each looks for a policy that enforces, in its own shard."""
    subjects = {*facts["job"], *facts["gate"], *facts["policy"]}
    nobody = not any(policy["enforces"] for policy in facts["policy"].values())
    return subjects, [(s, ["policy"]) for s in subjects if nobody and s not in facts["policy"]]


def attached(facts):
    """Something that counts has to lie in the subject itself."""
    found = {gate.rsplit("/", 1)[0] for gate, fields in facts["gate"].items() if (fields["votes"] or 0) >= 2}
    pipelines = {job.rsplit("/", 1)[0] for job in facts["job"]}
    return pipelines, [(pipeline, ["gate"]) for pipeline in pipelines if pipeline not in found]


CASES = [
    (attached, control(reads=["absent gate"])),
    (gated, control(looks_up=["absent gate"])),
    (digest, control(reads=["job.digest"])),
    (pinned, control(subjects=["job", "job.digest"], looks_up=["absent policy"])),
    (signed, control(subjects=["image"], reads=["image.signed"], looks_up=["absent policy"], per="organization")),
    (templated, control(subjects=["job", "gate", "policy"], looks_up=["absent policy"], per="either")),
]

booleans = st.booleans()
worlds = st.fixed_dictionaries(
    {
        "job": st.dictionaries(
            st.sampled_from([f"{r}#{p}/j{i}" for r in ("o/a", "o/b") for p in "pq" for i in range(2)]),
            st.fixed_dictionaries({"digest": booleans, "chart": st.sampled_from("xy")}),
        ),
        "gate": st.dictionaries(
            st.sampled_from([f"{r}#{p}/g{i}" for r in ("o/a", "o/b") for p in "pq" for i in range(2)]),
            st.fixed_dictionaries({"votes": st.integers(1, 3)}),
        ),
        "policy": st.dictionaries(
            st.sampled_from([f"c1/Policy/k{i}" for i in range(2)]), st.fixed_dictionaries({"enforces": booleans})
        ),
        "image": st.dictionaries(
            st.sampled_from([f"r.example/{i}@sha256:0{i}" for i in range(2)]),
            st.fixed_dictionaries({"signed": booleans}),
        ),
    }
)


def lose(facts, draw):
    """Replace some facts and fields by gaps."""
    facts, gaps = msgspec.json.decode(msgspec.json.encode(facts)), []
    for kind in KINDS:
        for identity in list(facts[kind]):
            how = draw(st.sampled_from(["keep", "keep", "keep", "fact", *FIELDS[kind]]))
            if how == "fact":
                del facts[kind][identity]
                gaps.append(Gap(kind, identity, "lost", "test.unread"))
            elif how != "keep":
                facts[kind][identity][how] = None
                gaps.append(Gap(f"{kind}.{how}", identity, "lost", "test.unread"))
    return facts, gaps


def answer(policy, facts, gaps, asked):
    subjects, failures = policy(facts)
    world = EvidenceIndex(CONTAINERS, enumerate(gaps), KINDS)
    return {
        row.subject: row.status
        for row in fold(
            asked, ControlOutput(set(subjects), [Failure(s, "m", AT, tuple(absent)) for s, absent in failures]), world
        )
    }


@pytest.mark.slow
@settings(max_examples=400, deadline=None)
@given(facts=worlds, data=st.data())
def test_losing_evidence_settles_nothing(facts, data):
    """Whatever facts and fields are replaced by gaps, no subject becomes pass, fail or not_applicable that was not."""
    lost, gaps = lose(facts, data.draw)
    for policy, asked in CASES:
        before, after = answer(policy, facts, [], asked), answer(policy, lost, gaps, asked)
        for subject, status in after.items():
            assert status == "unknown" or before.get(subject) == status, (
                policy.__name__,
                subject,
                before.get(subject),
                status,
                gaps,
            )


@settings(max_examples=200, deadline=None)
@given(facts=worlds)
def test_without_gaps_nothing_is_unknown(facts):
    """Complete evidence gives each subject pass or fail, and one row * where there is no subject."""
    for policy, asked in CASES:
        got = answer(policy, facts, [], asked)
        subjects, failures = policy(facts)
        assert got == (
            {s: "fail" if any(f[0] == s for f in failures) else "pass" for s in subjects} or {"*": "not_applicable"}
        )


def rows(asked, subjects, failures=(), gaps=(), errors=None, readable=KINDS):
    world = EvidenceIndex(CONTAINERS, enumerate(gaps), readable)
    return {row.subject: row for row in fold(asked, ControlOutput(set(subjects), list(failures), errors or {}), world)}


def test_a_gap_of_the_population_is_a_row_of_its_own():
    """What may be a subject and could not be read is unknown under its own path, beside the readable subjects."""
    got = rows(control(), {"o/a#p/j"}, gaps=[Gap("job", "o/a/.gocdnext/x.yaml", "r", "test.unread")])
    assert {path: row.status for path, row in got.items()} == {"o/a#p/j": "pass", "o/a/.gocdnext/x.yaml": "unknown"}


def test_a_gap_elsewhere_taints_only_its_container():
    """A gap in one repository leaves the subjects of another alone."""
    got = rows(
        control(looks_up=["gate"]),
        {"o/a#p/j", "o/b#p/j"},
        gaps=[Gap("gate", "o/a#p/g", "r", "test.unread")],
    )
    assert {path: row.status for path, row in got.items()} == {"o/a#p/j": "unknown", "o/b#p/j": "pass"}


def test_a_field_of_what_is_no_subject_is_required_of_none():
    """A required field that another fact lacks leaves the subjects alone; one of the fact they lie in does not, nor does a lost fact."""
    asked = control(subjects=["job.digest"], reads=["job.chart", "gate.votes"])

    def status(kind: str, path: str) -> str:
        return rows(asked, {"o/a#p/j"}, gaps=[Gap(kind, path, "r", "test.unread")])["o/a#p/j"].status

    assert [status("job.chart", "o/a#q/k"), status("gate.votes", "o/a#p"), status("gate", "o/a#q/g")] == [
        "pass",
        "unknown",
        "unknown",
    ]


def test_a_field_affects_only_the_resources_in_its_fact():
    asked = control(subjects=["job.digest"], reads=["job.chart"], looks_up=["absent job.chart"], in_pipeline=True)
    got = rows(
        asked,
        {"o/a#p/j#KEY", "o/a#p/k#KEY"},
        gaps=[Gap("job.chart", "o/a#p/j", "r", "test.unread")],
    )
    assert {path: row.status for path, row in got.items()} == {"o/a#p/j#KEY": "unknown", "o/a#p/k#KEY": "pass"}


@pytest.mark.parametrize(("kind", "other"), [("job.chart", "fail"), ("job", "unknown")])
def test_in_pipeline_limits_unread_fields_but_not_unread_jobs(kind, other):
    asked = control(subjects=["gate"], looks_up=["absent job.chart"], in_pipeline=True)
    failures = [Failure(subject, "m", AT, ("job.chart",)) for subject in ("o/a#p/j", "o/a#q/j")]
    got = rows(
        asked,
        {"o/a#p/j", "o/a#q/j"},
        failures,
        gaps=[Gap(kind, "o/a#p/call/k", "r", "test.unread")],
    )
    assert {path: row.status for path, row in got.items()} == {"o/a#p/j": "unknown", "o/a#q/j": other}


def test_a_gap_in_a_container_of_another_sort_taints_all():
    """What a cluster did not tell matters to every repository that asks about clusters."""
    got = rows(
        control(looks_up=["policy"]),
        {"o/a#p/j", "o/b#p/j"},
        gaps=[Gap("policy", "c1/Policy/k", "r", "test.unread")],
    )
    assert {row.status for row in got.values()} == {"unknown"}


def test_what_a_subject_holds_counts_whatever_else_is_lost_in_it():
    """Found, it passes; not found, a gap in the subject makes it unknown, and one in another leaves the failure."""
    asked = control(reads=["absent gate"])
    gap = Gap("gate", "o/a#p/g", "r", "test.unread")
    failures = [Failure(subject, "m", AT, ("gate",)) for subject in ("o/a#p", "o/a#q")]
    assert {row.status for row in rows(asked, {"o/a#p", "o/a#q"}, gaps=[gap]).values()} == {"pass"}
    got = rows(asked, {"o/a#p", "o/a#q"}, failures, gaps=[gap])
    assert {path: row.status for path, row in got.items()} == {"o/a#p": "unknown", "o/a#q": "fail"}


def test_a_sought_gap_alone_leaves_a_pass():
    """Where only finding nothing fails, and something was found, what else might be there does not matter."""
    got = rows(
        control(looks_up=["absent gate"]),
        {"o/a#p/j"},
        gaps=[Gap("gate", "o/a#p/g", "r", "test.unread")],
    )
    assert got["o/a#p/j"].status == "pass"


def test_a_failure_from_absence_needs_a_source_that_reads_the_kind():
    """Nothing found of a kind that nobody reads is no failure but unknown."""
    failure = Failure("o/a#p/j", "none", AT, ("policy",))
    assert rows(control(looks_up=["absent policy"]), {"o/a#p/j"}, [failure])["o/a#p/j"].status == "fail"
    assert (
        rows(control(looks_up=["absent policy"]), {"o/a#p/j"}, [failure], readable=["job"])["o/a#p/j"].status
        == "unknown"
    )


def test_a_failure_that_stands_beats_every_gap():
    """What was seen to be wrong stays wrong whatever else was not seen."""
    got = rows(
        control(reads=["job.chart"]),
        {"o/a#p/j"},
        [Failure("o/a#p/j", "m", AT)],
        gaps=[Gap("job.chart", "o/a#p/j", "r", "test.unread")],
    )
    assert got["o/a#p/j"].status == "fail"


def test_an_engine_error_is_an_error_row_of_its_shard():
    """A shard whose policy failed to run is an error under the container's name."""
    got = rows(control(), {"o/a#p/j"}, errors={"o/b": "boom"})
    assert {path: row.status for path, row in got.items()} == {"o/a#p/j": "pass", "o/b": "error"}


def test_a_pass_that_leans_on_what_is_not_in_force_is_unknown():
    """Its reason is the file that it lies in, else those of its container; a failure stands, and what passes without
    those facts does too."""
    refused = [Gap("pipeline", path, "r", "test.unread", unapplied=True) for path in ("o/a#p", "o/a#q", "o/b#p")]
    subjects = {"o/a#p/lean", "o/a#r/lean", "o/a#p/bad", "o/a#r/own"}
    answer = ControlOutput(
        subjects, [Failure("o/a#p/bad", "m", AT)], uncertain_passes={"o/a#p/lean", "o/a#r/lean", "o/a#p/bad"}
    )
    got = {
        row.subject: (row.status, row.gaps)
        for row in fold(control(looks_up=["pipeline"]), answer, EvidenceIndex(CONTAINERS, enumerate(refused), KINDS))
    }
    assert got == {
        "o/a#p/lean": ("unknown", (0,)),
        "o/a#r/lean": ("unknown", (0, 1)),
        "o/a#p/bad": ("fail", ()),
        "o/a#r/own": ("pass", ()),
    }


def test_prefixes_are_the_places_a_path_lies_in():
    """Every cut at a separator, the longest first."""
    assert list(prefixes("o/a#p/j@x|y")) == ["o/a#p/j@x|y", "o/a#p/j@x", "o/a#p/j", "o/a#p", "o/a", "o"]


def test_subjects_in_either_see_their_own_container_and_the_clusters():
    """A gap of a cluster taints that cluster and every repository, one of a repository that repository alone."""
    asked = control(looks_up=["policy", "gate"], per="either")
    subjects = {"o/a#p/j", "o/b#p/j", "c1/Policy/k", "c2/Policy/k"}

    def unknown(kind: str, path: str) -> set[str]:
        world = EvidenceIndex(
            {**CONTAINERS, "c2": "cluster"},
            enumerate([Gap(kind, path, "r", "test.unread")]),
            KINDS,
        )
        return {row.subject for row in fold(asked, ControlOutput(set(subjects)), world) if row.status == "unknown"}

    assert unknown("policy", "c1/Policy/x") == {"o/a#p/j", "o/b#p/j", "c1/Policy/k"}
    assert unknown("gate", "o/a#p/g") == {"o/a#p/j"}
    assert unknown("policy", "organization") == subjects

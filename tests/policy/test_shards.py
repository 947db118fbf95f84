"""What a document for the policies holds: what its subjects refer to, and how often it is asked about."""

import msgspec
import pytest
from msgspec import inspect

from auditor.model import At, Control, Evidence
from auditor.model.configuration import Resolved, Scope
from auditor.model.evidence import KINDS
from auditor.model.facts.rollouts import Analysis, AnalysisTemplate, Rollout
from auditor.policy.engine import QueryFailure, Value, open_engine
from auditor.policy.engine.document import MAX_DEPTH, EncodedFacts
from auditor.policy.engine.linking import Linker
from auditor.policy.fold import EvidenceIndex
from auditor.policy.run_groups import _join_groups
from auditor.policy.run_shards import run_shards
from auditor.policy.shards import RELEASE_FIELDS, Shards, reads_clusters
from tests import auditing
from tests.benchmarks import bench_cluster, bench_organization
from tests.policy.engines import NAMED

AT = At(source="s")
REPOSITORIES = [f"my-org/s{number}" for number in range(4)]


def rollout(name: str, chart: str) -> Rollout:
    return Rollout(
        at=AT, engine="argo", namespace="prod", name=name, chart=chart, strategy="canary", steps=[],
        first_weight=10, replicas=1, routed=False, exposure=10, defects=[], analyses=[],
    )  # fmt: skip


def template(name: str) -> AnalysisTemplate:
    return AnalysisTemplate(at=AT, kind="AnalysisTemplate", namespace="prod", name=name, metrics=[], missing=[])


def analysis(name: str, missing: list[str] | None) -> Analysis:
    return Analysis(
        at=AT, rollout=name, part="step 1", missing=missing, metrics=[], dry_run=[], waits=True, harmless=[], defects=[]
    )


def evidence() -> Evidence:
    """Four repositories, of which the first two have a chart with a rollout, and a cluster with a rollout and an
    analysis template of each."""
    charts = [f"{name}/chart#Rollout/app" for name in REPOSITORIES[:2]]
    clusters = {f"default/prod/Rollout/s{number}": rollout(f"s{number}", "") for number in range(4)}
    return Evidence(
        as_of=auditing.AS_OF,
        scope=Scope(),
        configuration=Resolved(),
        assessable={"design": ["helm", "kubernetes"], "implementation": [], "operation": []},
        readable=["rollout", "analysis", "analysis_template"],
        containers={"default": "cluster", **dict.fromkeys(REPOSITORIES, "repository")},
        sources={},
        rollout={**clusters, **{identity: rollout("app", identity.partition("#")[0]) for identity in charts}},
        analysis={
            f"{charts[0]}/step 1": analysis(charts[0], ["AnalysisTemplate/s3", "AnalysisTemplate/gone"]),
            f"{charts[1]}/step 1": analysis(charts[1], None),
        },
        analysis_template={f"default/prod/AnalysisTemplate/s{number}": template(f"s{number}") for number in range(4)},
    )


def control(follows: list[str] | None, per: str = "either") -> Control:
    return Control(
        id="f.n", title="t", description="d", severity="high", aspects=["design"], remediation="r", added_in="1",
        subjects=["rollout"], reads=["analysis"], looks_up=["analysis_template"], follows=follows, per=per,
    )  # fmt: skip


def held(*controls: Control, per: str = "repository") -> dict[str, set[str]]:
    """Container -> the ids that its document holds."""
    found = evidence()
    world = EvidenceIndex(found.containers, [], found.readable)
    shards = Shards(found, controls, per, "", world)
    documents = {name: msgspec.json.decode(shards.document(name)) for name in shards.names}
    return {
        name: {identity for kind in found.readable for identity in document[kind]}
        for name, document in documents.items()
    }


def test_a_repository_sees_of_clusters_what_it_names():
    """By the end of its id; what is named and not there, or not read, adds nothing."""
    got = held(control([]), control(["analysis.missing"]))
    chart = "my-org/s0/chart#Rollout/app"
    assert got["my-org/s0"] == {chart, f"{chart}/step 1", "default/prod/AnalysisTemplate/s3"}
    assert got["my-org/s1"] == {"my-org/s1/chart#Rollout/app", "my-org/s1/chart#Rollout/app/step 1"}
    assert got["my-org/s2"] == got["my-org/s3"] == set()


def test_a_repository_sees_clusters_whole_where_one_control_does_not_say_what_it_follows():
    """A control that may look at everything sees everything, whatever the others say."""
    got = held(control([]), control(None))
    assert all(len([shard for shard in seen if shard.startswith("default/")]) == 8 for seen in got.values())


def test_a_cluster_sees_itself_whole():
    """What a control follows leaves nothing out of the shard in which the clusters' own subjects lie."""
    assert len(held(control(["analysis.missing"]), per="cluster")["default"]) == 8


def test_controls_read_clusters_only_if_these_have_facts_of_their_types():
    found = evidence()
    index = EvidenceIndex(found.containers, [], found.readable)
    assert reads_clusters(msgspec.structs.replace(found, rollout={}), [control([])], index)
    assert not reads_clusters(msgspec.structs.replace(found, rollout={}, analysis_template={}), [control([])], index)


@pytest.mark.parametrize(("removed", "sizes"), [({}, [1, 1]), ({"rollout": {}, "analysis_template": {}}, [2])])
def test_controls_share_a_document_only_if_follows_excludes_nothing(removed, sizes):
    found = msgspec.structs.replace(evidence(), **removed)
    groups = {("repository", "", follows is None): [(control(follows), "design")] for follows in ([], None)}
    _join_groups(groups, {"": found}, EvidenceIndex(found.containers, [], found.readable))
    assert [len(controls) for controls in groups.values()] == sizes


def levels(kind: inspect.Type) -> int:
    """Return the most nested levels that a type allows. Fails for floats, and for types without a limit."""
    match kind:
        case inspect.Metadata():
            return levels(kind.type)
        case inspect.UnionType():
            return max(map(levels, kind.types))
        case inspect.StructType():
            return 1 + max(levels(field.type) for field in kind.fields)
        case inspect.DictType():
            return 1 + levels(kind.value_type)
        case inspect.CollectionType():
            return 1 + levels(kind.item_type)
    assert type(kind).__name__ in {"BoolType", "IntType", "LiteralType", "NoneType", "StrType"}
    return 0


def test_encoded_facts_need_no_check():
    assert 2 + max(map(levels, inspect.multi_type_info([Scope, *KINDS.values()]))) <= MAX_DEPTH


@pytest.mark.parametrize("text", [b'{"job": ', b'{"job": "\xff"}', b'{"job": %s}' % (b"[" * 200 + b"]" * 200)])
def test_damaged_facts_give_an_error(text):
    with open_engine("embedded").load({"named.rego": NAMED}, built_in=["named.rego"]) as policies:
        assert isinstance(policies.ask(["t.named"], EncodedFacts(text), timeout=60)["t.named"], QueryFailure)


class Counting:
    """Policies that answer with all rollouts they see, and count how often they are asked."""

    def __init__(self) -> None:
        self.asked: list[str] = []

    def ask_many(self, controls, documents, **_):
        for name, document in documents:
            self.asked.append(name)
            seen = sorted(msgspec.json.decode(document)["rollout"])
            yield name, dict.fromkeys(controls, Value(seen, []))


@pytest.mark.parametrize("per", ["either", "repository"])
def test_containers_with_one_document_are_asked_about_once(per):
    """The answers come for each container in order all the same; of `either`, each has its own subjects."""
    found, policies, asked = evidence(), Counting(), control(None, per)
    world = EvidenceIndex(found.containers, [], found.readable)
    shards = Shards(found, [asked], "repository", "", world)
    got = list(run_shards(shards, [asked], policies, world, timeout=1, jobs=1))
    assert policies.asked == REPOSITORIES[:3]
    assert [name for name, _ in got] == REPOSITORIES
    sizes = [len(answer.subjects) for _, [answer] in got]
    assert sizes == ([1, 1, 0, 0] if per == "either" else [5, 5, 4, 4])


def test_documents_grow_with_what_they_hold(tmp_path):
    """Where many repositories deploy to one cluster, twice as many have twice as much to judge: no document of one
    holds the rollouts of the others."""
    sizes = []
    for count in (10, 20):
        found = auditing.collect(bench_cluster.services(tmp_path / str(count), count))
        world = EvidenceIndex(found.containers, [], found.readable)
        controls = [
            control for control in auditing.library().controls.values() if control.per in {"either", "repository"}
        ]
        several = [[control for control in controls if (control.follows is None) == whole] for whole in (True, False)]
        shards = [Shards(found, some, "repository", "", world) for some in several]
        sizes.append(sum(len(each.document(name)) for each in shards for name in each.names))
    assert sizes[1] < 2.1 * sizes[0]


def test_only_custom_controls_for_a_repository_get_the_releases_of_other_repositories(tmp_path):
    found = auditing.collect(bench_organization.create(tmp_path, 2))
    index = EvidenceIndex(found.containers, [], found.readable)
    built_in = auditing.library().controls["signatures.release_signs_digest"]
    for each, has_others in ((built_in, False), (msgspec.structs.replace(built_in, id="team.signed"), True)):
        document = Shards(found, [each], "repository", "", index).document("my-org/s00000")
        assert msgspec.json.decode(document)["admission_coverage"]
        assert (b"s00001" in document) == has_others


def test_no_built_in_control_for_a_repository_reads_the_omitted_fields():
    library = auditing.library()
    controls = [each.id for each in library.controls.values() if each.per in {"either", "repository"}]
    rules = Linker(library.modules, library.modules).link(controls)
    assert [field for field in RELEASE_FIELDS if field in rules] == []

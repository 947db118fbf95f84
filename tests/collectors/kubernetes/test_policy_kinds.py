"""One `PolicyKind` is enough to add a kind of admission policy, apart from the reader of its objects."""

import subprocess
import sys
import textwrap

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.admission.attestors import KeyLookup
from auditor.collectors.kubernetes.admission.extent import YES
from auditor.collectors.kubernetes.admission.policy_readers import PolicyContext
from auditor.collectors.kubernetes.admission.requests import DEPLOYMENT
from auditor.collectors.kubernetes.builtin import readers as builtin
from auditor.collectors.kubernetes.kyverno import readers as kyverno
from auditor.collectors.kubernetes.kyverno.controller import find_kyverno
from auditor.collectors.kubernetes.policy_kinds import POLICY_KINDS
from auditor.collectors.kubernetes.sigstore import readers as sigstore
from auditor.collectors.kubernetes.sigstore.image_policies import Sigstore
from auditor.model.place import At
from auditor.reports.common.locations import AMBIGUOUS_KINDS
from tests import auditing
from tests.helpers import sources

INVENTED = """
    from auditor.collectors.kubernetes.kyverno import kinds
    from auditor.collectors.kubernetes.policy_kind import LATER, PolicyKind

    kinds.KINDS += (
        PolicyKind(
            group="policies.kyverno.io",
            kind="InventedPolicy",
            plural="inventedpolicies",
            versions={"v3": ((1, 20), LATER)},
            recognizes_misspelling=True,
            compared_fields=("images",),
            status_fields={"ready": None},
        ),
    )

    from auditor.analysis.kubernetes.objects import Manifests
    from auditor.collectors.kubernetes.admission.refusals import object_defects
    from auditor.collectors.kubernetes.live.granting import role
    from auditor.collectors.kubernetes.live.projection import select_fields
    from auditor.collectors.kubernetes.manifests.relevance import is_evaluated_if_unlisted, is_unrelated
    from auditor.collectors.kubernetes.matching.objects import compare
    from auditor.collectors.kubernetes.object_ids import object_ids
    from auditor.collectors.kubernetes.read_objects import read_objects
    from auditor.model.configuration import Production
    from auditor.readers.text.document import Document
    from auditor.readers.text.yaml import parse

    def read(text):
        return next(read_objects(parse(text)[0], Document("s", "file.yaml", text.encode())))

    TEXT = "{apiVersion: policies.kyverno.io/%s, kind: %s, metadata: {name: a, namespace: b}, spec: {images: %s}}"
    written, live = read(TEXT % ("v3", "InventedPolicy", "x")), read(TEXT % ("v3", "InventedPolicy", "y"))
    assert "inventedpolicies" in role()
    assert read(TEXT % ("v3", "inventedpolicy", "x")).kind == "InventedPolicy"
    assert [message for message, _ in object_defects(read(TEXT % ("v1", "InventedPolicy", "x")))]
    assert not list(object_defects(written, (1, 20)))
    assert list(object_defects(written, (1, 19)))
    assert is_evaluated_if_unlisted(written) and not is_unrelated(written)
    assert [*object_ids("c", Manifests([written])).values()] == ["c/InventedPolicy/a"]
    [(_, fact)] = compare("c", Manifests([written]), Manifests([live]), Production(), {})
    assert [difference.field for difference in fact.differences] == ["spec.images"]
    item = {"metadata": {"name": "a"}, "status": {"ready": True, "other": 1}}
    answer = {"apiVersion": "policies.kyverno.io/v3", "kind": "InventedPolicyList", "metadata": {}, "items": [item]}
    assert select_fields(answer)["items"][0]["status"] == {"ready": True}
"""


def test_one_entry_adds_a_kind():
    """An invented kind is requested from clusters, read, validated and compared."""
    script = textwrap.dedent(INVENTED)
    run = subprocess.run([sys.executable, "-c", script], cwd=auditing.ROOT, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stderr


def test_no_other_module_names_a_kind():
    """No table elsewhere must be extended for a new kind."""
    names = {name for kind in POLICY_KINDS for name in (kind.kind, kind.plural)} - {"Policy", "policies"}
    allowed = {
        "auditor/collectors/kubernetes/resources.py": {"ClusterImagePolicy", "clusterimagepolicies"},  # Portieris
        "auditor/collectors/kubernetes/live/kept_fields.py": {"ClusterImagePolicy"},  # Portieris
        "auditor/policy/texts/retiring_policies.py": {"ClusterPolicy"},  # a new kind needs no notice about its end
        "auditor/collect/starter/policies.py": {"ImageValidatingPolicy"},  # the kind that the starter writes
        "auditor/reports/common/locations.py": AMBIGUOUS_KINDS,  # tests/reports/common/test_locations.py keeps it complete
    }
    for path, module in sources.modules().items():
        if not path.endswith("/kinds.py"):
            assert {text for _, text in module.strings} & names <= allowed.get(path, set()), path


def test_every_policy_has_a_reader():
    """Objects of a kind without a reader would be ignored."""
    at = At(source="")
    context = PolicyContext([], {}, KeyLookup([]), lambda *_: YES, [])
    controller = find_kyverno(Manifests(), at)
    read = {
        *kyverno.image_policy_readers(context, controller),
        *kyverno.workload_policy_readers([], {}, controller, DEPLOYMENT),
        *sigstore.image_policy_readers(context, Sigstore(Manifests(), at)),
        *builtin.workload_policy_readers([], DEPLOYMENT),
    }
    assert {kind for kind in POLICY_KINDS if kind.role in {"policy", "exception"}} == read

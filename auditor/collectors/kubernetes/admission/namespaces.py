"""Production namespaces, as declared in the configuration.

A declared name counts whether a manifest contains it or not. A glob stands for the matching namespaces in the
manifests. If there are none, it stands for every name that it matches: a policy then covers it only if the policy
applies to the whole glob.
"""

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.namespaces import CLUSTER_WIDE, labels_of, namespace_objects
from auditor.collectors.kubernetes.patterns.automata import matches

_ENGINE_GROUPS = {"admissionregistration.k8s.io", "apiextensions.k8s.io", "scheduling.k8s.io", "storage.k8s.io"}


def production_views(declared: list[str], manifests: Manifests) -> list[NamespaceView]:
    """Return the declared production namespaces without duplicates."""
    shown = namespace_objects(manifests)
    existing = set(shown) | {
        o.namespace or "default"
        for o in manifests.objects
        if o.kind not in CLUSTER_WIDE and o.group not in _ENGINE_GROUPS
    }
    names: dict[str, bool] = {}
    for pattern in declared:
        if "*" not in pattern and "?" not in pattern:
            names[pattern] = False
            continue
        matching = sorted(name for name in existing if matches(pattern, name))
        names.update(dict.fromkeys(matching or [pattern], not matching))
    return [
        NamespaceView(name, glob, labels_of(shown[name]) if name in shown else {}, complete=name in shown)
        for name, glob in names.items()
    ]

"""The names and unknown fields that an object has during a build."""

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.manifests import evaluated_fields


class History(Struct):
    """What happens to an object while kustomize builds it."""

    names: list[str]
    """Names of the object, from the first to the current one."""
    namespaces: list[str]
    """Namespaces of the object, from the first to the current one."""
    features: frozenset[str] = frozenset()
    """Keys that the kustomizations use, such as `openapi` and `namePrefix`."""
    unknown: set[evaluated_fields.Field] = set()
    """Fields whose values are unknown."""

    def record(self, obj: Object, new_namespace: str) -> None:
        """Record the current name and namespace of the object. kustomize also moves objects whose kind it does not
        know to `new_namespace`."""
        self.names.append(obj.name)
        self.namespaces.append(new_namespace or obj.namespace or self.namespaces[-1])

    def is_unknown(self, field: evaluated_fields.Field) -> bool:
        """Return whether an unknown change affects a field or a part of it."""
        return any(field[: len(other)] == other[: len(field)] for other in self.unknown)

"""Objects of Flux that fetch a source."""

DIGEST = "sha256:" + "4c" * 32


def flux(chart: str) -> str:
    return (
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: a, namespace: apps}\n"
        f"spec: {{chart: {{spec: {{chart: app, sourceRef: {{kind: HelmRepository, name: r}}{chart}}}}}}}\n"
    )


def source(kind: str, spec: str) -> str:
    return f"apiVersion: source.toolkit.fluxcd.io/v1\nkind: {kind}\nmetadata: {{name: a, namespace: apps}}\nspec: {{{spec}}}\n"


def workload(image: str, namespace: str = "apps") -> str:
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: a, namespace: {namespace}}}\n"
        f"spec: {{template: {{spec: {{containers: [{{name: a, image: '{image}'}}]}}}}}}\n"
    )

"""Settings, commands, objects and queries outside the closed lists are found, and correct ones are not."""

import pytest
from msgspec import UNSET

from auditor.analysis.reconciliation.shapes.cluster_changes import list_client_commands, may_change_workload
from auditor.analysis.reconciliation.shapes.known_shapes import list_unlisted_settings
from auditor.analysis.reconciliation.shapes.migrations import is_harmless_sql
from auditor.analysis.reconciliation.shapes.mounted_programs import list_mounted_programs
from auditor.analysis.rollouts.query_shapes import find_unlisted_query
from auditor.readers.text.yaml import parse

IGNORED = "spec: {ignoreDifferences: [{group: argoproj.io, kind: %s}]}"
STEP = "spec: {strategy: {canary: {maxSurge: 1, steps: [{setWeight: 10}, {pause: {}}, %s]}}}"
HELM = "spec: {source: {helm: {%s}}}"
KYVERNO = "values: {reportsController: {replicas: 0}, admissionController: {tolerations: [{key: a}], %s}}"
ANNOTATION = "metadata: {annotations: {team: shop, %s}}"


@pytest.mark.parametrize(
    ("template", "listed", "unlisted"),
    [
        (IGNORED, "Rollout, jsonPointers: [/spec/replicas]", "Rollout, jsonPointers: [/spec/replicas, /spec]"),
        (IGNORED, "Rollout, jqPathExpressions: [.status]", "Rollout, jqPathExpressions: ['.status, .spec']"),
        (IGNORED, "Secret, jsonPointers: [/data]", "'*', jsonPointers: [/data]"),
        (IGNORED, "Rollout, managedFieldsManagers: [keda]", "Rollout, managedFieldsManagers: [kubectl-set]"),
        (STEP, "{analysis: {templates: [{templateName: a}]}}", "{plugin: {name: a}}"),
        (
            STEP,
            "{setHeaderRoute: {match: [{headerName: a, headerValue: {exact: b}}]}}",
            "{setHeaderRoute: {match: [{headerName: a, headerValue: {regex: '.*'}}]}}",
        ),
        (HELM, "valueFiles: [a.yaml, $values/b.yaml]", "valueFiles: ['env/*.yaml']"),
        (HELM, "valueFiles: [../a.yaml]", "valueFiles: [env/$ARGOCD_APP_NAME.yaml]"),
        (HELM, "parameters: [{name: a, value: 5$}]", "parameters: [{name: a, value: $ARGOCD_ENV_A}]"),
        (ANNOTATION, "argocd.argoproj.io/sync-wave: '1'", "argocd.argoproj.io/hook: Sync"),
        (ANNOTATION, "argocd.argoproj.io/sync-options: Prune=false", "argocd.argoproj.io/sync-options: Force=true"),
        (ANNOTATION, "kustomize.toolkit.fluxcd.io/ssa: Merge", "kustomize.toolkit.fluxcd.io/ssa: IfNotPresent"),
        (KYVERNO, "replicas: 3", "replicas: 0"),
        (KYVERNO, "container: {extraArgs: {v: 4}}", "container: {extraArgs: {autoUpdateWebhooks: 'false'}}"),
        (KYVERNO, "featuresOverride: {logging: {format: json}}", "featuresOverride: {tuf: {mirror: a}}"),
        ("argocd-cm: {%s}", "timeout.reconciliation: 60s, admin.enabled: 'false'", "timeouts.reconciliation: 60s"),
        (
            "argocd-cm: {resource.customizations.%s.apps_Deployment: {jsonPointers: [/spec]}}",
            "ignoreResourceUpdates",
            "ignoreDifferences",
        ),
        ("spec: {syncPolicy: {syncOptions: [%s]}}", "CreateNamespace=true, PruneLast=true", "Force=true"),
    ],
)
def test_each_value_of_a_closed_part_must_be_listed(template, listed, unlisted):
    assert [len([*list_unlisted_settings(parse(template % text)[0])]) for text in (listed, unlisted)] == [0, 1]


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("spec: {syncPolicy: {syncOptions: [Validate=false, Force=true]}}", "Force=true"),
        (IGNORED % "Rollout, jsonPointers: [/spec]", "Rollout.jsonPointers=/spec"),
        ("argocd-cm: {resource.exclusions: [{kinds: [Policy]}]}", "resource.exclusions.kinds=Policy"),
        ("argocd-cm: {plugin.token: x7Kq}", "plugin.token"),
        (HELM % "parameters: [{name: a, value: x7Kq$A}]", ""),
    ],
)
def test_an_unlisted_setting_is_named_without_a_value_that_can_be_secret(text, name):
    [(found, _, _)] = list_unlisted_settings(parse(text)[0])
    assert found.partition(" ")[2] == name


@pytest.mark.parametrize(
    ("container", "count"),
    [
        ("command: [kubectl, -n, prod, wait, job/migrate]", 0),
        ("command: [sh, -c, 'echo kubectl patch; kubectl rollout restart deploy/shop']", 0),
        ("command: [sh, -c, 'kubectl get rollout shop && kubectl patch rollout shop -p $P']", 1),
        ("command: [sh, -c, 'helm $ACTION shop']", 1),
        ("args: [set, env, deploy/shop, A=b]", 1),
    ],
)
def test_a_container_may_run_only_listed_commands_of_a_cluster_client(container, count):
    [pod] = parse(f"kind: Pod\nspec: {{containers: [{{name: a, image: tools/kubectl, {container}}}]}}")
    assert len([*list_client_commands(pod)]) == count


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ("command: [shop, /data/shop.db], workingDir: /data", []),
        ("command: [/database/shop]", []),
        ("command: [sh, /data/scripts/start.sh]", []),
        ("command: [sh, -c, '. /data/env && exec shop']", []),
        ("command: [./shop], workingDir: /data", ["/data/shop"]),
        ("command: [sh, -c, 'sleep 1; exec /data/shop']", ["/data/shop"]),
        ("command: [java, -jar, /data/shop.jar]", ["/data/shop.jar"]),
        ("command: [tool]", ["/usr/bin/tool"]),
    ],
)
def test_the_program_of_a_container_must_be_in_its_image_or_in_a_config_map(fields, expected):
    mounts = "{name: a, mountPath: /data}, {name: a, mountPath: /usr/bin/tool}, {name: b, mountPath: /data/scripts/}"
    volumes = "{name: a, emptyDir: {}}, {name: b, configMap: {name: b}}"
    container = f"{{name: shop, image: acme/shop, volumeMounts: [{mounts}], {fields}}}"
    [pod] = parse(f"kind: Pod\nspec: {{volumes: [{volumes}], containers: [{container}]}}")
    assert [path for path, _ in list_mounted_programs(pod, bool)] == expected


@pytest.mark.parametrize(
    ("kind", "spec", "expected"),
    [
        ("example.com/Widget", "targetRef: {kind: Deployment}, replicas: 2", False),
        ("example.com/Widget", "targetRef: {kind: Deployment}, overlay: a", True),
        ("example.com/Widget", "selector: {}, containers: []", True),
        ("example.com/Widget", "selector: {}, template: {}", False),
        ("policy/PodDisruptionBudget", "selector: {}, minAvailable: 1", False),
    ],
)
def test_an_object_that_refers_to_a_workload_needs_a_listed_kind_or_listed_keys(kind, spec, expected):
    assert may_change_workload(kind, parse(f"spec: {{{spec}}}")[0]) is expected


@pytest.mark.parametrize(
    ("provider", "query", "expected"),
    [
        ("prometheus", "shop:errors:ratio1m", UNSET),
        ("prometheus", 'sum(errors{pod=~"{{args.name}}-[a-z]{5}", app="primary-db",})', UNSET),
        ("prometheus", 'errors{service="shop-canary"} / errors{service="shop-stable"}', UNSET),
        ("prometheus", 'errors{pod!~"shop-primary-.*"}', UNSET),
        ("prometheus", 'errors{pod=~"shop-primary-.*"}', "other_pods"),
        ("prometheus", 'errors{env="staging"}', "other_pods"),
        ("prometheus", 'SUM by (a) (rate(errors{b="@ offset"}[5m])) / on (a) group_left (c) (up or vector(1))', UNSET),
        ("prometheus", 'rate(errors{a="b"}[5m]) / rate(errors{a="b"}[5m] offset 1w)', UNSET),
        ("prometheus", 'errors{service="shop-canary"} - errors{service="shop-stable"} offset 1h', UNSET),
        ("prometheus", 'rate(requests{code="500"}[5m] offset 1d) / rate(requests[5m])', "construct"),
        ("prometheus", "max_over_time((errors / requests)[5m:] offset 1d) / requests", "construct"),
        ("prometheus", "errors @ 1700000000", "construct"),
        ("datadog", "sum:shop.errors{*} by {host}.as_count() / week_before(sum:shop.errors{*}.rollup(sum, 60))", UNSET),
        ("datadog", "timeshift(sum:errors{service:shop}, -86400)", "construct"),
        ("prometheus", "{{args.query}}", "syntax"),
        ("prometheus", "sum(errors{ {{args.labels}} })", "syntax"),
        ("datadog", "sum:errors{service:shop,env:prod}.as_count()", UNSET),
        ("datadog", "sum:errors{service:shop,env:staging}.as_count()", "other_pods"),
        ("cloudWatch", "", "provider"),
    ],
)
def test_a_query_must_be_parsed_and_able_to_select_the_new_pods(provider, query, expected):
    assert find_unlisted_query(provider, [query]) == expected


def test_a_query_that_creates_a_table_is_not_harmless():
    assert is_harmless_sql("SELECT 'into' FROM carts; INSERT INTO carts VALUES (1)")
    assert not is_harmless_sql("SELECT *\nINTO copy FROM carts")

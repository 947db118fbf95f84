# Words for environments, in lowercase. Only whole words count. Keep each list sorted.

# Words for production.
production: [prd, prod, production]

# Words for production that also occur in the names of products, such as `live-chat`.
production_or_product: [live, mainnet]

# The next three lists have the common words for other environments. These also count in tags and in the names of
# secrets. `policies/lib/stages.rego` has the same words.

# Words for development. The default branch of a repository can have such a name.
development: [dev, develop, development]

# Words for the last environment before production.
staging: [preprd, preprod, preproduction, stage, staging, stg]

# Words for tests and previews.
testing: [nonprod, preview, qa, sandbox, test, testing, uat]

# Further words for other environments. They count in the names of environments, folders, jobs and steps.
rare: [
  acc, acceptance, acceptatie, autopush, candidate, ci, demo, devel, devnet, devtest, goerli, hml, homolog,
  homologacao, homologation, int, integration, intg, inttest, iqa, loadtest, loadtesting, loadtests, nonprd,
  nonproduction, noprod, pentest, perftest, playground, previews, prodlike, pullpreview, qat, review, sandpit, sbx,
  sepolia, sit, stresstest, systest, testnet, tests, training, tst,
]

# Words that name another environment only if they are the whole name. `perf-api` can be a product.
whole_names: [ephemeral, perf, sbox, stag]

# The next three lists describe the words above.

# Words without a second meaning. They count even in the name of a domain.
distinct: [nonprod, preprd, preprod, preproduction, qa, staging, stg, uat]

# Words that are also used in the names of services.
services: [acc, acceptance, ci, demo, int, integration, playground, preview, previews, review]

# Words that also name an activity, as in "Test and deploy".
activities: [acc, acceptance, ci, int, integration, review, test, testing, tests]

# The remaining lists name no stage.

# Words that show that a role or environment only reads production.
read_only: [audit, auditor, drift, plan, planner, read, reader, readonly, ro, view, viewer]

# Names of folders whose content all environments use.
shared: [all, base, bases, common, components, default, global, lib, shared, templates]

# Words in the name of an image for builds.
for_builds: [base, buildenv, builder, devcontainer, runner, toolchain, tools]

# Names of folders that contain one folder for each environment.
environment_parents: [clusters, env, environment, environments, envs, overlay, overlays, stages]

# Namespaces of components that clusters need, beside the applications.
components: [
  amazon-cloudwatch, argo, argo-cd, argo-events, argo-rollouts, argocd, cert-manager, cilium, cluster-autoscaler,
  datadog, external-dns, external-secrets, falco, flux, goldilocks, grafana, ingress, ingress-controller,
  ingress-nginx, jaeger, karpenter, keda, kyverno, load-test, loadtest, local-path-storage, logging, loki, metallb,
  metrics-server, monitoring, nginx, nginx-ingress, observability, olm, openshift, operator-lifecycle-manager,
  prometheus, rook-ceph, signoz, tekton-pipelines, traefik, trivy, vault, velero, vpa,
]

# Beginnings of such namespaces.
component_prefixes: [istio, kube-, linkerd, openshift-]

# Endings of such namespaces.
component_suffixes: [-operator, -operators, -system]

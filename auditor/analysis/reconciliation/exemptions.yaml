# What needs no result before a ✓. Kinds are globs for `GROUP/KIND`. Keep each list sorted.

# Rule 1: images

# Keys whose values only describe an object, or name a repository of code or charts.
describing_keys: [description, home, labels, matchLabels, metadata, repoURL, status, url]

# Objects that verify or watch images, but run none.
only_name_images:
  - "*.gatekeeper.sh/*"
  - admissionregistration.k8s.io/Validating*
  - apiextensions.k8s.io/*
  - argocd-image-updater.argoproj.io/*
  - argoproj.io/*AnalysisTemplate
  - argoproj.io/AppProject
  - image.toolkit.fluxcd.io/*
  - kargo.akuity.io/*
  - kustomize.config.k8s.io/*
  - notification.toolkit.fluxcd.io/*
  - policy.sigstore.dev/*
  - portieris.cloud.ibm.com/*
  - source.toolkit.fluxcd.io/*

# Policies, of which only the keys in `mutating_keys` can set an image.
policies: [admissionregistration.k8s.io/*, kyverno.io/*, policies.kyverno.io/*]

# Keys of the rules that create or change objects.
mutating_keys: [generate, mutate, mutations]

# Objects whose sources are searched one by one, so that those of other environments do not count.
deliveries:
  - argoproj.io/Application
  - argoproj.io/ApplicationSet
  - helm.toolkit.fluxcd.io/HelmRelease
  - kustomize.toolkit.fluxcd.io/Kustomization

# Rule 2: fields. Each path is modeled, or cannot change what runs. It includes the fields below it. `PATH=VALUE` allows
# one value. Lists have no index, and `sources` counts as `source`.

# Fields of an Application of Argo CD.
Application: [
  apiVersion, kind, metadata, spec.destination, spec.ignoreDifferences, spec.info, spec.project,
  spec.revisionHistoryLimit, spec.source.chart, spec.source.directory.exclude, spec.source.directory.include,
  spec.source.directory.recurse, spec.source.helm.ignoreMissingValueFiles, spec.source.helm.parameters,
  spec.source.helm.passCredentials, spec.source.helm.releaseName, spec.source.helm.skipCrds,
  spec.source.helm.skipSchemaValidation, spec.source.helm.skipTests, spec.source.helm.valueFiles,
  spec.source.helm.values, spec.source.helm.valuesObject, spec.source.helm.version,
  spec.source.kustomize.commonAnnotations, spec.source.kustomize.commonLabels, spec.source.kustomize.components,
  spec.source.kustomize.forceCommonAnnotations, spec.source.kustomize.forceCommonLabels, spec.source.kustomize.images,
  spec.source.kustomize.labelWithoutSelector, spec.source.kustomize.namePrefix, spec.source.kustomize.nameSuffix,
  spec.source.kustomize.namespace, spec.source.kustomize.patches, spec.source.kustomize.replicas,
  spec.source.kustomize.version, spec.source.name, spec.source.path, spec.source.ref, spec.source.repoURL,
  spec.source.targetRevision, spec.syncPolicy, status,
]

# `spec.template` has the fields of an Application. The generators in a matrix count as direct ones.
ApplicationSet: [
  apiVersion, kind, metadata, spec.applyNestedSelectors, spec.generators.clusters.selector,
  spec.generators.clusters.values, spec.generators.git.directories, spec.generators.git.files,
  spec.generators.git.pathParamPrefix, spec.generators.git.repoURL, spec.generators.git.requeueAfterSeconds,
  spec.generators.git.revision, spec.generators.git.values, spec.generators.list.elements, spec.generators.selector,
  spec.goTemplate, spec.goTemplateOptions, spec.ignoreApplicationDifferences, spec.namespace, spec.preservedFields, spec.strategy,
  spec.syncPolicy, status,
]

# Fields of a Kustomization of Flux.
Kustomization: [
  apiVersion, kind, metadata, spec.commonMetadata, spec.components, spec.decryption, spec.deletionPolicy,
  spec.dependsOn, spec.force, spec.healthCheckExprs, spec.healthChecks, spec.images, spec.interval, spec.kubeConfig,
  spec.namePrefix, spec.nameSuffix, spec.patches, spec.patchesJson6902, spec.patchesStrategicMerge, spec.path,
  spec.postBuild, spec.prune, spec.retryInterval, spec.serviceAccountName, spec.sourceRef.apiVersion,
  spec.sourceRef.kind=GitRepository, spec.sourceRef.kind=OCIRepository, spec.sourceRef.name, spec.sourceRef.namespace,
  spec.suspend, spec.targetNamespace, spec.timeout, spec.validation, spec.wait, status,
]

# Fields of a HelmRelease of Flux.
HelmRelease: [
  apiVersion, kind, metadata, spec.chart, spec.chartRef, spec.commonMetadata, spec.dependsOn, spec.driftDetection,
  spec.healthCheckExprs, spec.install, spec.interval, spec.kubeConfig, spec.maxHistory, spec.persistentClient,
  spec.postRenderers, spec.releaseName, spec.rollback, spec.serviceAccountName, spec.storageNamespace, spec.suspend,
  spec.targetNamespace, spec.test, spec.timeout, spec.uninstall, spec.upgrade, spec.values, spec.valuesFrom,
  spec.waitStrategy, status,
]

# Kustomize ignores the case of keys. The entries of `plugin_keys` must be among `known_plugins`.
kustomization: [
  apiversion, bases, buildmetadata, commonannotations, commonlabels, components, configmapgenerator, configurations, crds,
  generatoroptions, generators, helmchartinflationgenerator, helmcharts, helmglobals, images, imagetags, kind, labels,
  metadata, nameprefix, namespace, namesuffix, openapi, patches, patchesjson6902, patchesstrategicmerge, replacements,
  replicas, resources, secretgenerator, sortoptions, transformers, validators, vars,
]

# Keys of a kustomization that list plugins.
plugin_keys: [generators, transformers]

# Plugins that are modeled, or that cannot change what runs.
known_plugins: ["*/SetAnnotations", "*/SetLabels", builtin/*, viaduct.ai/*/ksops]

# Objects that deploy something, and have no reader.
deploying_objects:
  - fleet.cattle.io/*
  - fluxcd.controlplane.io/ResourceSet
  - kappctrl.k14s.io/*
  - source.extensions.fluxcd.io/*

# Rule 3: migrations

# Objects whose names have another meaning.
other_schemas: ["*kafka*", "*kubevirt.io/*", migration.k8s.io/*, platform.confluent.io/*, storagemigration.k8s.io/*]

# Rule 4: unknown programs and actions that take an image, but cannot change it.
keep_digests: [actions/*, anchore/*, aquasecurity/*, docker/metadata-action*, docker/scout-action*, peter-evans/*,
  slsa-framework/*, slsa-verifier, snyk/*]

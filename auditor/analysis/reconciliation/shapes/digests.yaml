# The shapes that a ✓ for digests needs. They also decide which steps a rollout has. Keep each list sorted.

# Parts in which each value must be listed, with the instruction for other values.
closed:
  metadata.annotations.argocd.argoproj.io: Remove the annotation, so that each sync updates the object in place.
  metadata.annotations.helm.sh: Remove the annotation, so that each upgrade updates the object in place.
  metadata.annotations.kustomize.toolkit.fluxcd.io: Remove the annotation, so that Flux updates the object in place.
  spec.ignoreApplicationDifferences: Ignore only `/spec/syncPolicy`, so that Git decides what is deployed.
  spec.ignoreDifferences: Ignore only fields that another controller sets, such as `/spec/replicas`.
  spec.upgrade.preserveValues: Remove it, and put all values into the HelmRelease.

# Patterns of the paths and values that are known to be safe.
listed:
  - '.*ignoreDifferences\.([\w.]+_)?(APIService|ClusterRole|ConfigMap|CustomResourceDefinition|Secret|ServiceAccount)'
  - '.*ignoreDifferences\.([\w.]+_)?(Certificate|ExternalSecret|HorizontalPodAutoscaler|PersistentVolume(Claim)?)'
  - '.*ignoreDifferences\.([\w.]+_)?(DestinationRule|\w+Route|Ingress|Service|VirtualService|\w+WebhookConfiguration)'
  - '.*ignoreDifferences\.([\w.]+_)?(\w+Monitor|NetworkPolicy|PodDisruptionBudget|PrometheusRule|ScaledObject)'
  - '.*ignoreDifferences\..*\.jqPathExpressions=\.spec\.rules\[\] ?\| ?select\(\.name ?\| ?test\("autogen-\.?"\)\)'
  - '.*ignoreDifferences\..*\.managedFieldsManagers=(flagger|keda|kube-controller-manager|rollouts-controller)'
  - '.*ignoreDifferences\..*s=[./](spec[./]template[./])?metadata[./](annotations|labels)[^,|]*'
  - '.*ignoreDifferences\..*s=[./](status|spec[./](replicas|restartAt|revisionHistoryLimit|volumeClaimTemplates))[^,|]*'
  - '.*ignoreDifferences\..*s=[./]spec[./]template[./]spec[./]containers(/\d+/|\[\d*\]\??\.)resources[^,|]*'
  - '.*ignoreDifferences\..*s=\.spec\.template\.spec\.containers\[\d*\]\??\.env\[\]\?? ?\| ?select\(\.name ?(== ?"\w+"|\| ?startswith\("\w+"\))\)'
  - 'metadata\.annotations\.argocd\.argoproj\.io/(compare-options|manifest-generate-paths|refresh|sync-wave|tracking-id)'
  - 'metadata\.annotations\.argocd\.argoproj\.io/skip-reconcile=false'
  - 'metadata\.annotations\.argocd\.argoproj\.io/sync-options=((?!Force=true)\w+=\w+,? *)*'
  - 'metadata\.annotations\.helm\.sh/(chart|resource-policy)'
  - 'metadata\.annotations\.kustomize\.toolkit\.fluxcd\.io/(prune|substitute|ssa=(?i:merge|override))'
  - 'spec\.ignore(Application)?Differences\.([^.]+\.)?(group|kind|name|namespace)'
  - 'spec\.ignoreApplicationDifferences\.\w+=[./]spec[./]syncPolicy[^,|]*'
  - 'spec\.upgrade\.preserveValues=false'

# Programs that can change workloads.
cluster_clients: [argocd, flux, helm, kubectl, kubectl-argo-rollouts, oc]

# Their subcommands that start any program in a container. All others leave the schema to the migrations.
starting_commands: [debug, exec, rsh, run]

# Patterns of the arguments with which a container may run them. A control evaluates `promote`.
client_commands:
  - (annotate|create|delete|get|label) (cm|configmap|job|node|pod|secret)s?
  - (app |argo rollouts )?(abort|get|history|list|promote|restart|status|wait)
  - api-resources|auth|cluster-info|config|cordon|describe|drain|logs|repo|template|top|uncordon|version
  - rollout (history|restart|status)

# Kinds that can name or select a workload, but change neither its containers nor its rollout.
harmless_objects: ["*.coreos.com/*", "*.istio.io/*", "*.linkerd.io/*", "*/*Monitor", "*/*NetworkPolicy", "*/*Scrape",
  "*cert-manager.io/*", "*external-secrets.io/*", "*keda.sh/*", "*networking.k8s.io/*", /*, apps/*, argoproj.io/*,
  autoscaling*/*, batch/*, flagger.app/*, monitoring.*, policy/*, rbac.authorization.k8s.io/*]

# An object of another kind can do so if it has only these keys in `spec`.
harmless_keys: [endpoints, maxReplicas, minReplicas, ports, replicas, scaleTargetRef, schedule, selector, targetRef]

# Kinds that run Pods, or control their rollout.
workload_kinds: [Canary, DaemonSet, Deployment, Pod, ReplicaSet, Rollout, StatefulSet]

# Programs that run the file in their first operand, as globs.
interpreters: [ash, bash, bun, dash, dotnet, java, node, perl, php, python*, ruby, sh, zsh]

# Folders in which a container finds a program without a path.
program_folders: [/bin, /sbin, /usr/bin, /usr/local/bin, /usr/local/sbin, /usr/sbin]

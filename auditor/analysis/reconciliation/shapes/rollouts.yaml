# The shapes that a ✓ for rollouts needs. Keep each list sorted.

# Parts in which each value must be listed, with the instruction for other values.
closed:
  spec.analysis: Remove this setting, so that only the weights decide who gets the new version.
  spec.strategy.canary: Remove this step or setting, so that only the weights decide who gets the new version.
  spec.syncPolicy.syncOptions: Remove this option. If a Job needs it, set it as an annotation of that Job.
  spec.upgrade.remediation.strategy: Use `rollback`, because a new installation skips all steps.

# Patterns of the paths and values that are known to be safe.
listed:
  - 'spec\.analysis\.((canary|primary)ReadyThreshold|alerts|interval|iterations|metrics|threshold|webhooks)'
  - 'spec\.analysis\.(maxWeight|mirror(Weight)?|sessionAffinity|stepWeight(s|Promotion)?|match\.headers\..*\.exact)'
  - 'spec\.strategy\.canary\.((canary|stable)(Metadata|Service)|analysis|antiAffinity|maxSurge|maxUnavailable|pingPong)'
  - 'spec\.strategy\.canary\.(\w*[sS]caleDownDelay\w+|dynamicStableScale|minPodsPerReplicaSet)'
  - 'spec\.strategy\.canary\.steps\.(analysis|experiment|pause|setCanaryScale|setMirrorRoute|setWeight)'
  - 'spec\.strategy\.canary\.steps\.setHeaderRoute\.(name|match\.(headerName|headerValue\.exact))'
  - 'spec\.strategy\.canary\.trafficRouting\.(alb|ambassador|apisix|appMesh|istio|smi|traefik)'
  - 'spec\.strategy\.canary\.trafficRouting\.(managedRoutes|maxTrafficWeight|plugins\.argoproj-labs/gatewayAPI)'
  - 'spec\.strategy\.canary\.trafficRouting\.nginx\.(annotationPrefix|stableIngress(es)?|.*\.canary-by-header(-value)?)'
  - 'spec\.syncPolicy\.syncOptions=(ApplyOutOfSyncOnly|\w*ClientSideApplyMigration|CreateNamespace|Delete|Prune\w*)=\w+'
  - 'spec\.syncPolicy\.syncOptions=(FailOnSharedResource|Replace|RespectIgnoreDifferences|ServerSideApply|Validate)=\w+'
  - 'spec\.syncPolicy\.syncOptions=(Force=false|SkipDryRunOnMissingResource=\w+)'
  - 'spec\.upgrade\.remediation\.strategy=rollback'

# Kinds that send requests to Services. Only those that a rollout controls may name its canary Service.
routes: ["*/*Route", "*/HTTPProxy", "*/Ingress", "*/Mapping", "*/TraefikService", "*/TrafficSplit", "*/VirtualService"]

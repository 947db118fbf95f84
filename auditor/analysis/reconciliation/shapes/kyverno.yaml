# The values of Kyverno's chart with which a service can get a ✓ for signatures and SBOM. Keep each list sorted.
# `known_shapes.py` explains the paths.

# Parts in which each value must be listed, with the instruction for other values.
closed:
  values: Remove this value, so that Kyverno runs and verifies images as it does by default.

# Patterns of the values that a control evaluates, or that cannot keep the admission controller from rejecting a Pod.
listed:
  - 'values\.((background|cleanup|reports)Controller|cleanupJobs|\w+Cleanup|test|upgrade)'
  - 'values\.(.*\.)?(\w*[aA]ffinity|\w*[aA]nnotations|\w*[lL]abels|\w*[sS]ecurityContext|\w+Probe|\w*[pP]ullSecrets)'
  - 'values\.(.*\.)?(autoUpdateWebhooks\.enabled=true|metricsService|namespacedPolicies\.enabled=true|serviceMonitor)'
  - 'values\.(.*\.)?(caCertificates|crdWatcher|nodeSelector|priorityClassName|resources|resyncPeriod|tolerations)'
  - 'values\.(.*\.)?(dnsConfig|dnsPolicy|hostNetwork|podDisruptionBudget|topologySpreadConstraints|updateStrategy)'
  - 'values\.(.*\.)?(extraEnvVars\.(value|valueFrom)|extraEnvVars\.name=(AWS_\w+|AZURE_\w+|GO\w+|TZ|(?i:\w+_proxy)))'
  - 'values\.(.*\.)?extraArgs\.(clientRateLimit\w+|enablePolicyException|exceptionNamespace|forceFailurePolicyIgnore)'
  - 'values\.(.*\.)?extraArgs\.(imagePullSecrets|imageVerifyCache\w+|loggingFormat|max\w+|v|webhookTimeout)'
  - 'values\.(.*\.)?features(Override)?\.(\w*[rR]eport\w+|backgroundScan|dump\w+|logging|omitEvents|\w+Metrics)'
  - 'values\.(.*\.)?features(Override)?\.(configMapCaching|deferredLoading|generate\w+|globalContext|ttlController)'
  - 'values\.(.*\.)?features(Override)?\.(forceFailurePolicyIgnore|policyExceptions|protect\w+)'
  - 'values\.(.*\.)?features(Override)?\.(registryClient\.(allowInsecure=false|credentialHelpers|\w+Timeout))'
  - 'values\.(.*\.)?features(Override)?\.(tuf|excludeBootstrapResources)\.enabled=false'
  - 'values\.(.*\.)?image\.(defaultRegistry|pullPolicy|registry|repository=(.*/)?kyverno(pre)?|tag)'
  - 'values\.(admissionController\.(autoscaling\.minReplicas|replicas)|replicaCount)=[1-9]\d*'
  - 'values\.(apiCallToken|apiVersionOverride|crds|(fullname|name|namespace)Override|installCRDs|rbac|.*\btemplating)'
  - 'values\.(grafana|metricsConfig|openreports|prometheusRule|reportsServer)'
  - 'values\.admissionController\.(apiPriorityAndFairness|priorityLevelConfigurationSpec|revisionHistoryLimit)'
  - 'values\.admissionController\.(certManager|createSelfSignedCert|rbac|service|tlsKeyAlgorithm|webhookServer)'
  - 'values\.admissionController\.(container\.lifecycle|metering|networkPolicy|profiling|tracing|tufRootMountPath)'
  - 'values\.admissionController\.autoscaling\.(behavior|enabled|maxReplicas|target\w+)'
  - 'values\.config\.(\w*[sS]uccessEvent\w+|\w*[uU]pdateRequest\w+|create=true|maxContextSize|name|preserve)'
  - 'values\.config\.(defaultRegistry|enableDefaultRegistryMutation|exclude\w+|matchConditions|resourceFilters\w*|webhooks)'
  - 'values\.enabled'

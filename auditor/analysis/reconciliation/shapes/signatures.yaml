# The shapes with which a service can get a ✓ for signatures and SBOM. Keep each list sorted.

# Variables of cosign that are evaluated, or that only contain a key, a login or a version. Cosign reads each of its
# options from such a variable, so another one can change what it signs and where it stores the result.
cosign_variables: [COSIGN_*KEY*, COSIGN_*PASS*, COSIGN_*VERSION, COSIGN_ANNOTATIONS, COSIGN_DOCKER_MEDIA_TYPES,
  COSIGN_EXPERIMENTAL, COSIGN_FULCIO_URL, COSIGN_IDENTITY_TOKEN, COSIGN_IMAGE, COSIGN_OIDC_*, COSIGN_PUB*,
  COSIGN_RECURSIVE, COSIGN_REGISTRY_TOKEN, COSIGN_REGISTRY_USERNAME, COSIGN_REKOR_URL, COSIGN_SIGNING_CONFIG,
  COSIGN_TIMEOUT, COSIGN_TLOG_UPLOAD, COSIGN_USE_SIGNING_CONFIG, COSIGN_VERBOSE, COSIGN_YES]

# Fields that a policy may set, with everything below them. None of them selects an image.
mutable_fields: [activeDeadlineSeconds, affinity, annotations, automountServiceAccountToken, dnsConfig, dnsPolicy,
  enableServiceLinks, env, envFrom, hostUsers, imagePullPolicy, imagePullSecrets, labels, livenessProbe, nodeSelector,
  ports, priorityClassName, readinessProbe, replicas, resources, revisionHistoryLimit, runtimeClassName, schedulerName,
  securityContext, startupProbe, terminationGracePeriodSeconds, terminationMessagePath, terminationMessagePolicy,
  tolerations, topologySpreadConstraints, ttlSecondsAfterFinished]

# Fields that lead to these. `name` selects a container.
enclosing_fields: [containers, ephemeralContainers, initContainers, jobTemplate, metadata, name, spec, template]

# Kinds and resources without Pods, in lower case. A policy may set all their fields.
kinds_without_pods: [
  certificate, certificates, configmap, configmaps, horizontalpodautoscaler, horizontalpodautoscalers, ingress,
  ingresses, networkpolicies, networkpolicy, persistentvolumeclaim, persistentvolumeclaims, poddisruptionbudget,
  poddisruptionbudgets, secret, secrets, service, serviceaccount, serviceaccounts, services,
]

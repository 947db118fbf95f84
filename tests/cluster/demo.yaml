# What the demo's cluster has otherwise than its manifests and charts say.

# Three things that people did.  tests/policies/test_demo_cluster.py says what each turns.
# 1. The policy was merged, and nobody applied it.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: rollouts-only}
$patch: delete
---
# 2. During an incident somebody let `prod` be audited only as well, and never took it back.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: require-cosign-signature}
spec:
  validationFailureActionOverrides: {0: {namespaces: [prod-shop, prod]}}
status:
  conditions:
    - {type: Ready, status: "True", reason: Succeeded, message: Ready, lastTransitionTime: "2026-11-02T09:00:00Z"}
  rulecount: {generate: 0, mutate: 0, validate: 0, verifyimages: 1}
---
# 3. Somebody looked for a fault beside the Rollout, and left it running.
apiVersion: apps/v1
kind: Deployment
metadata: {name: pay-debug, namespace: prod}
spec:
  replicas: 1
  selector: {matchLabels: {app: pay-debug}}
  template:
    metadata: {labels: {app: pay-debug}}
    spec:
      containers:
        - {name: pay, image: "ghcr.io/my-org/pay:v1.4.0"}
status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}
---
# What controllers say of the rest
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: require-attestations}
status:
  conditions:
    - {type: Ready, status: "True", reason: Succeeded, message: Ready, lastTransitionTime: "2026-11-02T09:00:00Z"}
  rulecount: {generate: 0, mutate: 0, validate: 0, verifyimages: 2}
---
apiVersion: policies.kyverno.io/v1
kind: ImageValidatingPolicy
metadata: {name: orders-released-images}
status:
  conditionStatus:
    ready: true
    conditions:
      - type: WebhookConfigured
        status: "True"
        reason: Succeeded
        message: Webhook configured.
        lastTransitionTime: "2026-11-02T09:00:00Z"
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: orders-rollouts-only}
status:
  conditionStatus:
    ready: true
    conditions:
      - type: WebhookConfigured
        status: "True"
        reason: Succeeded
        message: Webhook configured.
        lastTransitionTime: "2026-11-02T09:00:00Z"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: kyverno-resource-validating-webhook-cfg}
webhooks:
  1:
    name: ivpol.validate.kyverno.svc-fail
    clientConfig:
      service: {namespace: kyverno, name: kyverno-svc, path: /ivpol/validate/orders-released-images, port: 443}
      caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJSekNCN2FBREFnRUNBaFIwV3FyOFdCZzViMktGTG1zRUt0SHpwZDMxY2pBS0JnZ3Foa2pPUFFRREFqQVkKTVJZd0ZBWURWUVFEREEwcUxtdDVkbVZ5Ym04dWMzWmpNQ0FYRFRJMk1ERXdNVEF3TURBd01Gb1lEekl4TWpZdwpNVEF4TURBd01EQXdXakFZTVJZd0ZBWURWUVFEREEwcUxtdDVkbVZ5Ym04dWMzWmpNRmt3RXdZSEtvWkl6ajBDCkFRWUlLb1pJemowREFRY0RRZ0FFZjM1aVJUejNOQVo1bHdJckV3Y0V2bndqckVHVFBJb0JJTDk4SkpZRGxZMkMKajVlcVVNbjFDcHRpcTJud3ozbGpvMTl0M3RaeTZXdGVpa3hNRjhhZ1U2TVRNQkV3RHdZRFZSMFRBUUgvQkFVdwpBd0VCL3pBS0JnZ3Foa2pPUFFRREFnTkpBREJHQWlFQTFBWEo5NWp5TldXWjU0SFI3SHptc0ZKcWw1SysyU0FVClM4bE9ESVVWQTFzQ0lRQ0hFT1d5WVplUlpBbkk5NVlKV0ZQV21rQ1BXckJUOXp3RWVQMWgwNHB5emc9PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==
    rules:
      - {operations: [CREATE, UPDATE], apiGroups: [""], apiVersions: [v1], resources: [pods, pods/ephemeralcontainers]}
    failurePolicy: Fail
    matchPolicy: Equivalent
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: kyverno-health
  namespace: kyverno
  annotations: {kyverno.io/last-request-time: "2026-11-24T14:29:54Z"}
---
# What the pipelines deployed: `pay` and `orders` the digests of their releases, `shop` a tag
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: pay, namespace: prod}
spec:
  template:
    spec:
      containers:
        0: {image: "ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c"}
status:
  observedGeneration: "1"
  phase: Healthy
  replicas: 4
  updatedReplicas: 4
  readyReplicas: 4
  availableReplicas: 4
  currentPodHash: 6f9c8d7b54
  stableRS: 6f9c8d7b54
  currentStepIndex: 10
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: shop, namespace: prod-shop}
spec:
  template:
    spec:
      containers:
        0: {image: "ghcr.io/my-org/shop:v1.4.0"}
status:
  observedGeneration: "1"
  phase: Healthy
  replicas: 2
  updatedReplicas: 2
  readyReplicas: 2
  availableReplicas: 2
  currentPodHash: 84b6c5d9f7
  stableRS: 84b6c5d9f7
  currentStepIndex: 10
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: orders, namespace: prod-orders}
spec:
  template:
    spec:
      containers:
        0: {image: "ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30"}
status:
  observedGeneration: "1"
  phase: Healthy
  replicas: 4
  updatedReplicas: 4
  readyReplicas: 4
  availableReplicas: 4
  currentPodHash: 7c5b9d6f48
  stableRS: 7c5b9d6f48
  currentStepIndex: 6
---
# Who deploys: `pay` by the identity that its cloud gives the pipeline, `shop` by the token in its kubeconfig
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: deployer, namespace: prod}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: prod-deployer@my-prod.iam.gserviceaccount.com}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: deployer, namespace: prod}
rules:
  - apiGroups: [argoproj.io]
    resources: [rollouts, analysistemplates]
    verbs: [get, list, watch, create, patch, update, delete]
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, patch, update, delete]}    # Helm's releases
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: deployer, namespace: prod-shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: deployer, namespace: prod-shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: deployer}
subjects: [{kind: ServiceAccount, name: deployer, namespace: prod-shop}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: deployer, namespace: prod-shop}
rules:
  - apiGroups: [argoproj.io]
    resources: [rollouts, analysistemplates]
    verbs: [get, list, watch, create, patch, update, delete]
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, watch, create, patch, update, delete]}

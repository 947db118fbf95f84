package lib.examples.admission

# Admission policies.  `lib.examples.slots` describes the format.

_image_policy := `apiVersion: policies.kyverno.io/v1 # requires Kyverno 1.19 or newer
kind: ImageValidatingPolicy`

_pods := `spec:
  failurePolicy: <failure_policy>
  validationActions: <actions>
  evaluation: {background: {enabled: false}}
  webhookConfiguration: {timeoutSeconds: 30}
  # for private images, name a pull secret in Kyverno's namespace: credentials: {secrets: [NAME]}
  matchConstraints:
    namespaceSelector: <selector>
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods, pods/ephemeralcontainers]
        operations: [CREATE, UPDATE]
  matchImageReferences: [<globs>]`

key_attestor := `    - name: <attestor>
      cosign:<key_log>
        key:
          data: |
            FILL_IN_PUBLIC_KEY`

key := concat("\n", [`  attestors:`, key_attestor])

# Kyverno rejects each bundle if an attestor has several identities.
keyless_attestor := `    - name: <attestor>
      cosign:<root>
        ctlog: <log>
        keyless:
          identities:
            - issuer: <issuer>
              <subject_key>: <subject><more_attestors>`

_keyless := concat("\n", [`  attestors:`, keyless_attestor])

_signature := `  validations:
    - message: The image is not signed by the release pipeline.
      expression: >-
        (images.containers + images.initContainers + images.ephemeralContainers)
        .all(image, verifyImageSignatures(image, [<signature_attestors>]) > 0)`

_signed := concat("\n", [_image_policy, `metadata: {name: signed-images<suffix>}`, _pods, _signature])

signed_with_key := concat("\n", [_signed, key])

signed_keyless := concat("\n", [_signed, _keyless])

_provenance := `    - message: The image needs provenance from the release pipeline.
      expression: >-
        (images.containers + images.initContainers + images.ephemeralContainers).all(image,
        verifyAttestationSignatures(image, attestations.provenance, [<provenance_attestors>]) > 0 &&
        <builder_id><comparison>)`

trusted_builder := concat("\n", [`  validations:`, _provenance])

# The API server returns only the first rejection, so this policy also names a missing signature.
_attested := concat("\n", [
	_image_policy, `metadata: {name: attested-images<suffix>}`, _pods,
	`  attestations:
    - {name: sbom, intoto: {type: <sbom_type>}}
    - {name: provenance, intoto: {type: <provenance_type>}}`,
	_signature, _provenance,
	`    - message: The image needs an SBOM from the release pipeline.
      expression: >-
        (images.containers + images.initContainers + images.ephemeralContainers).all(image,
        verifyAttestationSignatures(image, attestations.sbom, [<sbom_attestors>]) > 0)`,
])

attested_with_key := concat("\n", [_attested, key])

attested_keyless := concat("\n", [_attested, _keyless])

_controller := `# kubectl label namespace <namespace> policy.sigstore.dev/include=true
apiVersion: policy.sigstore.dev/v1beta1
kind: ClusterImagePolicy
metadata: {name: signed-images<suffix>}
spec:
  mode: warn
  images: [{glob: "<pattern>"}]
  authorities:`

key_authority := `    - key:
        data: |
          FILL_IN_PUBLIC_KEY`

controller_with_key := concat("\n", [_controller, key_authority])

keyless_authority := `    - ctlog: {url: https://rekor.sigstore.dev}
      keyless:
        url: https://fulcio.sigstore.dev
        identities:
          - issuer: <issuer>
            <subject_key>: <subject><more_authorities>`

controller_keyless := concat("\n", [_controller, keyless_authority])

rollouts_only := `apiVersion: policies.kyverno.io/v1 # requires Kyverno 1.17 or newer
kind: ValidatingPolicy
metadata: {name: rollouts-only-<namespace>}
spec:
  validationActions: <actions>
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: <namespace>}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE, UPDATE]<exclusions>
  validations:
    - expression: "<admitted>"
      message: Use a Rollout or a Canary.`

<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="auditor my-org: Failed: 94 failed, 34 unknown, 1 waived, 525 passed, 17 not applicable. 108 of 119 controls evaluated." tests="683" failures="94" errors="34">
  <testsuite name="Image signatures" tests="57" failures="8" errors="0" skipped="1" timestamp="2026-11-24T14:30:00">
    <testcase classname="signatures.admission_policy" name="production/prod|ghcr.io/my-org/* (implementation)"><failure message="Unsigned images can be deployed to production. Rule `verify-image-signature` in ClusterPolicy `require-cosign-signature` admits unverified images: an override changes its failure action to Audit in namespace `prod`. Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod` without a valid signature." type="critical">Unsigned images can be deployed to production
kubectl get clusterpolicy require-cosign-signature: Rule `verify-image-signature` in ClusterPolicy `require-cosign-signature` admits unverified images: an override changes its failure action to Audit in namespace `prod`.
auditor.yaml:9: Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod` without a valid signature.
How to fix it: Apply prod-cluster/signatures.yaml again. The cluster has a different version of ClusterPolicy require-cosign-signature.</failure></testcase>
    <testcase classname="signatures.admission_policy" name="production/prod-shop|ghcr.io/my-org/* (design)"><failure message="Unsigned images can be deployed to production. Rule `verify-image-signature` in ClusterPolicy `require-cosign-signature` admits unverified images: an override changes its failure action to Audit in namespace `prod-shop`. Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod-shop` without a valid signature." type="critical">Unsigned images can be deployed to production
prod-cluster/signatures.yaml:9: Rule `verify-image-signature` in ClusterPolicy `require-cosign-signature` admits unverified images: an override changes its failure action to Audit in namespace `prod-shop`.
kubectl get clusterpolicy require-cosign-signature: Rule `verify-image-signature` in ClusterPolicy `require-cosign-signature` admits unverified images: an override changes its failure action to Audit in namespace `prod-shop`.
auditor.yaml:9: Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod-shop` without a valid signature.
How to fix it: Remove the entry of `validationFailureActionOverrides` in ClusterPolicy `require-cosign-signature`, so that namespace `prod-shop` rejects unverified images. List each image in `scope.production.images` instead of this pattern. These images have different signers, and one policy would let each of them sign all images. Then run the audit again to get one policy for each image.</failure></testcase>
    <testcase classname="signatures.running_images_signed" name="organization/image/ghcr.io/my-org/shop@sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf (implementation)"><failure message="A production image is not signed by a trusted signer. A signature of `ghcr.io/my-org/shop:v1.4.0` does not count: it was not created by a trusted signer." type="critical">A production image is not signed by a trusted signer
cosign download signature ghcr.io/my-org/shop@sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf: A signature of `ghcr.io/my-org/shop:v1.4.0` does not count: it was not created by a trusted signer.
How to fix it: If your release did not build the image, find its origin and replace the image. Otherwise, sign it with `cosign sign --key cosign.key ghcr.io/my-org/shop@sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf`.</failure></testcase>
    <testcase classname="signatures.key_custody" name="my-org/shop#release/cosign-sign (design)"><failure message="Other programs and jobs can copy the signing key. Job `cosign-sign` reads the signing key from a file, not from a secret." type="high">Other programs and jobs can copy the signing key
my-org/shop/.gocdnext/release.yaml:91: Job `cosign-sign` reads the signing key from a file, not from a secret.
How to fix it: Store the key in a secret instead of a file, and give that secret only to the signing job.
Alternatively, use keyless signing.

    cosign-sign:
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}</failure></testcase>
    <testcase classname="signatures.no_exceptions" name="production/ClusterPolicy/require-cosign-signature#verify-image-signature/skipImageReferences (design)"><failure message="Some production images can bypass signature verification. `skipImageReferences` exempts `ghcr.io/my-org/shop-legacy*` from verification. The exemption affects `ghcr.io/my-org/*` in namespace `prod`." type="high">Some production images can bypass signature verification
prod-cluster/signatures.yaml:23: `skipImageReferences` exempts `ghcr.io/my-org/shop-legacy*` from verification. The exemption affects `ghcr.io/my-org/*` in namespace `prod`.
How to fix it: Remove the exception, or limit it to namespaces and images outside production. If you need the exception
for a limited time, add a waiver.

    waivers:
      - control: signatures.no_exceptions
        subject: default/prod/PolicyException/debug
        items: ["ghcr.io/my-org/* in namespace prod"]
        reason: Debugging until the January release
        requested_by: ana
        approved_by: ben
        expires: 2027-01-31</failure></testcase>
    <testcase classname="signatures.release_signs_digest" name="my-org/mail#release.yml/build (design)"><failure message="An admission policy rejects your releases. The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-cosign-signature` trusts only keys for the signature, but `cosign` signs without a key. See `ClusterPolicy/require-cosign-signature`." type="high">An admission policy rejects your releases
my-org/mail/.github/workflows/release.yml:34: The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-cosign-signature` trusts only keys for the signature, but `cosign` signs without a key. See `ClusterPolicy/require-cosign-signature`.
How to fix it: Trust the pipeline's identity in the policy, or use cosign with `--key`.</failure></testcase>
    <testcase classname="signatures.release_signs_digest" name="my-org/shop#main (design)"><failure message="A released image can lack a reliable signature. The pipeline pushes `ghcr.io/my-org/shop`, but no job signs it." type="high">A released image can lack a reliable signature
my-org/shop/.gocdnext/main.yaml:26: The pipeline pushes `ghcr.io/my-org/shop`, but no job signs it.
How to fix it: Sign the digest of each image. First, make the build output this digest. Keep this order: push a temporary tag, scan, sign, attest, and add the release tag. Release once before a policy requires the result.

    sign-FILL_IN_JOB:
      stage: sign
      needs: [FILL_IN_JOB]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: FILL_IN_IMAGE_NAME@${{ needs.FILL_IN_JOB.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: FILL_IN_ADDRESS
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: sign</failure></testcase>
    <testcase classname="signatures.release_signs_digest" name="my-org/shop#release (design)"><failure message="A released image can lack a reliable signature. Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is signed. Job `cosign-sign` signs an image that is identified by a tag, which can be moved to another image." type="high">A released image can lack a reliable signature
my-org/shop/.gocdnext/release.yaml:67: Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is signed.
my-org/shop/.gocdnext/release.yaml:91: Job `cosign-sign` signs an image that is identified by a tag, which can be moved to another image.
How to fix it: Sign the digest after the scan, and before the image gets its release tag.

    sign-build:
      stage: sign
      needs: [build]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: ghcr.io
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: sign</failure></testcase>
    <testcase classname="signatures.admission_live" name="production/ClusterPolicy/require-attestations (implementation)"/>
    <testcase classname="signatures.admission_live" name="production/ClusterPolicy/require-cosign-signature (implementation)"/>
    <testcase classname="signatures.admission_live" name="production/ImageValidatingPolicy/orders-released-images (implementation)"/>
    <testcase classname="signatures.admission_policy" name="production/prod-orders|ghcr.io/my-org/* (design)"/>
    <testcase classname="signatures.admission_policy" name="production/prod|ghcr.io/my-org/* (design)"/>
    <testcase classname="signatures.admission_policy" name="production/prod-orders|ghcr.io/my-org/* (implementation)"/>
    <testcase classname="signatures.fail_closed" name="production/ClusterPolicy/require-attestations (design)"/>
    <testcase classname="signatures.fail_closed" name="production/ClusterPolicy/require-cosign-signature (design)"/>
    <testcase classname="signatures.fail_closed" name="production/ImageValidatingPolicy/orders-released-images (design)"/>
    <testcase classname="signatures.fail_closed" name="production/ClusterPolicy/require-attestations (implementation)"/>
    <testcase classname="signatures.fail_closed" name="production/ClusterPolicy/require-cosign-signature (implementation)"/>
    <testcase classname="signatures.fail_closed" name="production/ImageValidatingPolicy/orders-released-images (implementation)"/>
    <testcase classname="signatures.running_images_signed" name="organization/image/ghcr.io/my-org/mail@sha256:3119d3f8d1b64b8121acc25ba85cdb4db56b166acdd177a0402524d8f9260b27 (implementation)"/>
    <testcase classname="signatures.running_images_signed" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="signatures.running_images_signed" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="signatures.running_images_signed" name="organization/image/ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#pay/attestor 1 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#pay/attestor 2 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#shop/attestor 1 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-cosign-signature#verify-image-signature/attestor 1 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ImageValidatingPolicy/orders-released-images#validations/attestor 1 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ImageValidatingPolicy/orders-released-images#validations/attestor 2 (design)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#pay/attestor 1 (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#pay/attestor 2 (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-attestations#shop/attestor 1 (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ClusterPolicy/require-cosign-signature#verify-image-signature/attestor 1 (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ImageValidatingPolicy/orders-released-images#validations/attestor 1 (implementation)"/>
    <testcase classname="signatures.trust_anchor" name="production/ImageValidatingPolicy/orders-released-images#validations/attestor 2 (implementation)"/>
    <testcase classname="signatures.key_custody" name="my-org/mail#release.yml/build (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/orders#release.yml/provenance (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/orders#release.yml/sbom (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/orders#release.yml/sign (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/pay#release/attest-sbom (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/pay#release/attest-slsa (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/pay#release/cosign-sign (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/shop#release/attest-sbom (design)"/>
    <testcase classname="signatures.key_custody" name="my-org/shop#release/attest-slsa (design)"/>
    <testcase classname="signatures.no_exceptions" name="production/kyverno/ConfigMap/kyverno#resourceFilters [*/*,kyverno,*] (implementation)"/>
    <testcase classname="signatures.release_signs_digest" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="signatures.release_signs_digest" name="my-org/pay#release (design)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-attestations#pay (design)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-attestations#shop (design)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-cosign-signature#verify-image-signature (design)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ImageValidatingPolicy/orders-released-images#validations (design)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-attestations#pay (implementation)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-attestations#shop (implementation)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ClusterPolicy/require-cosign-signature#verify-image-signature (implementation)"/>
    <testcase classname="signatures.required_and_pinned" name="production/ImageValidatingPolicy/orders-released-images#validations (implementation)"/>
    <testcase classname="signatures.unsigned_denied" name="* (implementation)"><skipped message="not evaluated: requires auditor audit --probe">not evaluated: requires auditor audit --probe</skipped></testcase>
  </testsuite>
  <testsuite name="Digest pinning" tests="108" failures="8" errors="6" skipped="4" timestamp="2026-11-24T14:30:00">
    <testcase classname="digests.deploy_by_digest" name="my-org/shop#main/deploy-preview (design)"><failure message="A deployment can run a different image than the one that was built. Job `deploy-preview` sets the image by tag in `image.tag`." type="critical">A deployment can run a different image than the one that was built
my-org/shop/.gocdnext/main.yaml:41: Job `deploy-preview` sets the image by tag in `image.tag`.
How to fix it: Deploy `IMAGE@DIGEST` instead of a tag, with the digest that the build outputs for each image. Set it in place of the tag. First, make the job that pushes or checks this image output the digest, and list this job in `needs`.

    FILL_IN_DEPLOY_JOB:
      needs: [FILL_IN_JOB] # and any others; in a separate pipeline, the job that checks the digest
      uses: ghcr.io/klinux/gocdnext-plugin-helm@v1 # another tool takes IMAGE@DIGEST in place of IMAGE:TAG
      with:
        command: |
          upgrade --install FILL_IN_SERVICE charts/FILL_IN_SERVICE
          --namespace FILL_IN_NAMESPACE
          --set image.digest=${{ needs.FILL_IN_JOB.outputs.digest }}</failure></testcase>
    <testcase classname="digests.deploy_by_digest" name="my-org/shop#prod/deploy-prod (design)"><failure message="A deployment can run a different image than the one that was built. Job `deploy-prod` sets the image by tag in `image.tag`." type="critical">A deployment can run a different image than the one that was built
my-org/shop/.gocdnext/prod.yaml:56: Job `deploy-prod` sets the image by tag in `image.tag`.
How to fix it: Deploy `IMAGE@DIGEST` instead of a tag, with the digest that the build outputs for each image. Set it in place of the tag. First, make the job that pushes or checks this image output the digest, and list this job in `needs`.

    FILL_IN_DEPLOY_JOB:
      needs: [FILL_IN_JOB] # and any others; in a separate pipeline, the job that checks the digest
      uses: ghcr.io/klinux/gocdnext-plugin-helm@v1 # another tool takes IMAGE@DIGEST in place of IMAGE:TAG
      with:
        command: |
          upgrade --install FILL_IN_SERVICE charts/FILL_IN_SERVICE
          --namespace FILL_IN_NAMESPACE
          --set image.digest=${{ needs.FILL_IN_JOB.outputs.digest }}</failure></testcase>
    <testcase classname="digests.chart_renders_digest" name="my-org/shop/charts/shop (design)"><failure message="A production Helm chart can deploy the wrong image. Container `proxy` in Rollout `shop` uses `docker.io/envoyproxy/envoy` without a digest." type="high">A production Helm chart can deploy the wrong image
my-org/shop/charts/shop/templates/rollout.yaml:40: Container `proxy` in Rollout `shop` uses `docker.io/envoyproxy/envoy` without a digest.
How to fix it: Add the digest of the image. To find it, run `crane digest docker.io/envoyproxy/envoy:v1.31.0`.

    image: docker.io/envoyproxy/envoy:v1.31.0@FILL_IN_DIGEST</failure></testcase>
    <testcase classname="digests.preflight_match" name="my-org/shop#main/deploy-preview (design)"><failure message="A moved release tag is not detected before a production deployment. Job `deploy-preview` deploys to production without a check of the release digest." type="high">A moved release tag is not detected before a production deployment
my-org/shop/.gocdnext/main.yaml:33: Job `deploy-preview` deploys to production without a check of the release digest.
How to fix it: Before the deployment, check that the release tag still points to the released digest. First, make the release output this digest. Repeat the check for each image.

    variables: # for each release, change both in a reviewed pull request
      TAG: FILL_IN_TAG
      RELEASED_DIGEST: FILL_IN_DIGEST # the output of the job that built the release
    jobs:
      preflight:
        stage: preflight # a stage before that of the deployment
        secrets: [FILL_IN_NAME, FILL_IN_SECRET] # the user name and the password for the registry
        image: FILL_IN_IMAGE # with a shell and crane
        outputs:
          digest: IMAGE_DIGEST
        script:
          - echo "$FILL_IN_SECRET" | crane auth login FILL_IN_ADDRESS -u "$FILL_IN_NAME" --password-stdin
          - |
            now=$(crane digest "FILL_IN_IMAGE_NAME:$TAG")
            test "$now" = "$RELEASED_DIGEST" || exit 1
            echo "IMAGE_DIGEST=$now" &gt;&gt; "$GOCDNEXT_OUTPUT_FILE"
      FILL_IN_DEPLOY_JOB:
        needs: [preflight] # and any others</failure></testcase>
    <testcase classname="digests.preflight_match" name="my-org/shop#prod/deploy-prod (design)"><failure message="A moved release tag is not detected before a production deployment. The digest check before job `deploy-prod` has no effect: gocdnext 0.93 ignores `require-digest-match`, so the digests are not compared." type="high">A moved release tag is not detected before a production deployment
my-org/shop/.gocdnext/prod.yaml:40: The digest check before job `deploy-prod` has no effect: gocdnext 0.93 ignores `require-digest-match`, so the digests are not compared.
How to fix it: Add a job that checks whether the release tag still points to the released digest. Make the deployment
wait for this job.

    variables: # for each release, change both in a reviewed pull request
      TAG: FILL_IN_TAG
      RELEASED_DIGEST: FILL_IN_DIGEST # the output of the job that built the release
    jobs:
      preflight:
        stage: preflight # a stage before that of the deployment
        secrets: [FILL_IN_NAME, FILL_IN_SECRET] # the user name and the password for the registry
        image: FILL_IN_IMAGE # with a shell and crane
        outputs:
          digest: IMAGE_DIGEST
        script:
          - echo "$FILL_IN_SECRET" | crane auth login ghcr.io -u "$FILL_IN_NAME" --password-stdin
          - |
            now=$(crane digest "ghcr.io/my-org/my-app:$TAG")
            test "$now" = "$RELEASED_DIGEST" || exit 1
            echo "IMAGE_DIGEST=$now" &gt;&gt; "$GOCDNEXT_OUTPUT_FILE"
      deploy-prod:
        needs: [preflight] # and any others</failure></testcase>
    <testcase classname="digests.released_digest_runs" name="organization/image/ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc (implementation)"><failure message="An image tag no longer points to the image used in production. Tag `v1.4.0` of `ghcr.io/my-org/shop` points to sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf, but production uses sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc." type="high">An image tag no longer points to the image used in production
auditor.yaml:54: Tag `v1.4.0` of `ghcr.io/my-org/shop` points to sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf, but production uses sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc.
How to fix it: Find out who moved or deleted the tag, and why. If production runs the right image, restore the tag with
`crane tag IMAGE@DIGEST TAG`. If the tag now points to the right image, release that image under a new
tag and deploy it by digest.

To prevent tags from being moved, turn on immutable tags in the registry. Amazon ECR, Google Artifact
Registry, Harbor and Quay support them.</failure></testcase>
    <testcase classname="digests.running_by_digest" name="production/prod-shop/Rollout/shop (implementation)"><failure message="New Pods in production can start with a different image. Container `shop` uses `ghcr.io/my-org/shop:v1.4.0` without a digest. It runs sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf now." type="high">New Pods in production can start with a different image
kubectl get rollout shop -n prod-shop: Container `shop` uses `ghcr.io/my-org/shop:v1.4.0` without a digest. It runs sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf now.
How to fix it: Add the digest to the manifest or chart of the workload, and apply it. If the file already contains the
digest, the cluster differs from the file. Apply the file again. If no file defines the workload, write
a manifest or delete the workload. To preview the change, run `kubectl diff -f FILE`.</failure></testcase>
    <testcase classname="digests.running_by_digest" name="production/prod/Deployment/pay-debug (implementation)"><failure message="New Pods in production can start with a different image. Container `pay` uses `ghcr.io/my-org/pay:v1.4.0` without a digest. It runs sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c now." type="high">New Pods in production can start with a different image
kubectl get deployment pay-debug -n prod: Container `pay` uses `ghcr.io/my-org/pay:v1.4.0` without a digest. It runs sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c now.
How to fix it: Add the digest to the manifest or chart of the workload, and apply it. If the file already contains the
digest, the cluster differs from the file. Apply the file again. If no file defines the workload, write
a manifest or delete the workload. To preview the change, run `kubectl diff -f FILE`.</failure></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/_notify_0 (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/preflight (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/smoke-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#prod/watch-canary (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Tools in pipelines are pinned by digest or commit
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="digests.no_moving_tags" name="my-org/shop#release/build (design)"><skipped message="waived: Preview environments still pull latest; they move to the commit&#x27;s tag with the new ingress (SHOP-412). (requested by example-sam, approved by example-ada according to auditor.yaml, expires 2027-02-28; in force)">waived: Preview environments still pull latest; they move to the commit's tag with the new ingress (SHOP-412). (requested by example-sam, approved by example-ada according to auditor.yaml, expires 2027-02-28; in force)</skipped></testcase>
    <testcase classname="digests.deploy_by_digest" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/mail#release.yml/stage (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/orders#release.yml/staging (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/pay#release/deploy-stage (design)"/>
    <testcase classname="digests.deploy_by_digest" name="my-org/shop#release/deploy-stage (design)"/>
    <testcase classname="digests.build_exports_digest" name="my-org/mail#release.yml/build (design)"/>
    <testcase classname="digests.build_exports_digest" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="digests.build_exports_digest" name="my-org/pay#release/build (design)"/>
    <testcase classname="digests.build_exports_digest" name="my-org/shop#release/build (design)"/>
    <testcase classname="digests.chart_renders_digest" name="my-org/orders/charts/orders (design)"/>
    <testcase classname="digests.chart_renders_digest" name="my-org/pay/charts/pay (design)"/>
    <testcase classname="digests.preflight_match" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="digests.preflight_match" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="digests.preflight_match" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="digests.released_digest_runs" name="organization/image/ghcr.io/my-org/mail@sha256:3119d3f8d1b64b8121acc25ba85cdb4db56b166acdd177a0402524d8f9260b27 (implementation)"/>
    <testcase classname="digests.released_digest_runs" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="digests.released_digest_runs" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="digests.released_digest_runs" name="organization/image/ghcr.io/my-org/shop@sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf (implementation)"/>
    <testcase classname="digests.running_by_digest" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="digests.running_by_digest" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/mail#release.yml/build (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/mail#release.yml/publish (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/orders#release.yml/publish (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/pay#release/build (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/pay#release/promote (design)"/>
    <testcase classname="digests.no_moving_tags" name="my-org/shop#release/promote (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#checks.yml/test (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#deploy.yml/load-test (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#main.yml/test (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#preview.yml/preview (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#release.yml/build (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#release.yml/publish (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/mail#release.yml/stage (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#checks.yml/checks (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/provenance (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/publish (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/sbom (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/sign (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/staging (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/orders#release.yml/test (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/_notify_0 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/preflight (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/smoke-prod (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#prod/watch-canary (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/_notify_0 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/_notify_1 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/attest-sbom (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/attest-slsa (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/build (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/cosign-sign (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/create-tag (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/deploy-stage (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/github-release (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/promote (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/sbom (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/slsa-provenance (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/smoke-stage (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/trivy-image (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/validate (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/pay#release/verify-main-green (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#main/_notify_0 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#main/build (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#main/deploy-preview (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#main/test (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/_notify_0 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/_notify_1 (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/attest-sbom (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/attest-slsa (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/build (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/cosign-sign (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/create-tag (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/deploy-stage (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/github-release (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/promote (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/sbom (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/slsa-provenance (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/smoke-stage (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/trivy-image (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/validate (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/shop#release/verify-main-green (design)"/>
    <testcase classname="digests.plugins_pinned" name="my-org/site#checks.yml/test (design)"/>
    <testcase classname="digests.updaters_set_digests" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="digests.workloads_by_digest" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="digests.versions_fixed" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
  </testsuite>
  <testsuite name="Database migrations" tests="34" failures="7" errors="1" skipped="1" timestamp="2026-11-24T14:30:00">
    <testcase classname="migrations.before_deploy" name="my-org/shop#prod/migrate-prod (design)"><failure message="Migrations can run too early or too late, or fail unnoticed. Job `deploy-prod` deploys without waiting for the migration job `migrate-prod`. Job `migrate-prod` can succeed although the migration has failed: `|| goose …` hides the failure." type="high">Migrations can run too early or too late, or fail unnoticed
my-org/shop/.gocdnext/prod.yaml:60: Job `deploy-prod` deploys without waiting for the migration job `migrate-prod`.
my-org/shop/Makefile:3: Job `migrate-prod` can succeed although the migration has failed: `|| goose …` hides the failure.
How to fix it: Add `migrate-prod` to `needs` of job `deploy-prod`.

    deploy-prod:
      needs: [preflight, migrate-prod]
How to fix it: Make a failed migration fail the job: wait for its result, and remove whatever hides the error.</failure></testcase>
    <testcase classname="migrations.expand_contract" name="my-org/shop/migrations/004_rename_customer.sql#rename carts.customer (design)"><failure message="A migration can break the release that is still running. This migration renames `carts.customer`, which exists in main at 2ba943c. No `contract-of:` comment confirms that this change is safe. `carts.customer` may still be in use: no code of the previous release names its table, so the code that queries it is unknown." type="high">A migration can break the release that is still running
my-org/shop/migrations/004_rename_customer.sql:3: This migration renames `carts.customer`, which exists in main at 2ba943c. No `contract-of:` comment confirms that this change is safe. `carts.customer` may still be in use: no code of the previous release names its table, so the code that queries it is unknown.
How to fix it: First, release code that no longer uses the table or column, and add any replacement. Remove the old one
in a later release. If `auditor` cannot tell from the code that the removal is safe, add a
comment to the migration, as in this example. The comment starts with `contract-of:`, and names the
migration that added the replacement. In source code, use `//` or `#` instead of `--`. Do not
edit migrations that have already been applied. Instead, add a waiver with a reason, for example with
`subjects: ["my-org/my-app/migrations/00*"]`.

    -- contract-of: 003_add_email.sql
    ALTER TABLE users DROP COLUMN mail;</failure></testcase>
    <testcase classname="migrations.forward_only" name="my-org/shop#prod/migrate-prod (design)"><failure message="A pipeline or hook can revert migrations, change their history or delete data. Job `migrate-prod` runs `goose down`, which can revert migrations, change their history or delete data." type="high">A pipeline or hook can revert migrations, change their history or delete data
my-org/shop/Makefile:3: Job `migrate-prod` runs `goose down`, which can revert migrations, change their history or delete data.
How to fix it: Run only new migrations in the job. Correct a mistake with a new migration.

    migrate-prod:
      environment: production
      secrets: [GOOSE_DBSTRING]
      uses: ghcr.io/klinux/gocdnext-plugin-goose@v1
      with:
        command: up
        dir: ./migrations</failure></testcase>
    <testcase classname="migrations.destructive_gate" name="my-org/shop#prod (design)"><failure message="Destructive migrations can run with too few approvals. Approval gate `approve-release-manager` requires 1 approval for destructive migrations, not 3. Approval gate `approve-sre` requires 1 approval for destructive migrations, not 3." type="medium">Destructive migrations can run with too few approvals
my-org/shop/.gocdnext/prod.yaml:14: Approval gate `approve-release-manager` requires 1 approval for destructive migrations, not 3.
my-org/shop/.gocdnext/prod.yaml:22: Approval gate `approve-sre` requires 1 approval for destructive migrations, not 3.
How to fix it: For destructive migrations, require more approvals, or an approval from the database's owners.

    # gocdnext needs one approver or group for each required approval
    approval:
      approver_groups: [release-approvers, sre, dba]
      required: 3</failure></testcase>
    <testcase classname="migrations.environment_declared" name="my-org/shop#prod/migrate-prod (design)"><failure message="Production migrations can bypass environment protection rules. Job `migrate-prod` migrates the production database, but declares no environment." type="medium">Production migrations can bypass environment protection rules
my-org/shop/.gocdnext/prod.yaml:60: Job `migrate-prod` migrates the production database, but declares no environment.
How to fix it: Declare the production environment in the job itself. The name is case-sensitive.

    migrate-prod:
      environment: prod</failure></testcase>
    <testcase classname="migrations.contract_documented" name="my-org/shop (design)"><failure message="No document describes the complete database migration policy. No document in my-org/shop states that migrations are forward-only and follow the expand/contract pattern." type="low">No document describes the complete database migration policy
my-org/shop: No document in my-org/shop states that migrations are forward-only and follow the expand/contract pattern.
How to fix it: Describe the migration policy in one document, for example in `docs/db-migrations.md`.

    # Database migrations
    - Migrations are forward-only. Correct a mistake with a new migration.
    - Every migration works with the code of the previous release.
    - Drops and renames follow the expand/contract pattern: expand in one release, contract later.
    - Destructive migrations require more approvals.</failure></testcase>
    <testcase classname="migrations.lock_timeouts" name="my-org/shop/migrations/003_drop_voucher.sql (design)"><failure message="A migration can block other queries for a long time. `lock_timeout` is disabled." type="low">A migration can block other queries for a long time
my-org/shop/migrations/003_drop_voucher.sql:4: `lock_timeout` is disabled.
How to fix it: Remove the setting, or set a timeout that is acceptable in production.

    SET lock_timeout = '5s';</failure></testcase>
    <testcase classname="migrations.lock_timeouts" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Migrations do not disable lock or statement timeouts
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="migrations.before_deploy" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="migrations.before_deploy" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="migrations.expand_contract" name="my-org/pay/migrations/006_drop_mail.sql#drop payers.mail (design)"/>
    <testcase classname="migrations.forward_only" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="migrations.forward_only" name="my-org/orders#release.yml/staging (design)"/>
    <testcase classname="migrations.forward_only" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="migrations.destructive_gate" name="my-org/orders#release.yml (design)"/>
    <testcase classname="migrations.destructive_gate" name="my-org/pay#prod (design)"/>
    <testcase classname="migrations.environment_declared" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="migrations.environment_declared" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="migrations.contract_documented" name="my-org/orders (design)"/>
    <testcase classname="migrations.contract_documented" name="my-org/pay (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/orders#release.yml/staging (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/orders/migrations/001_orders.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/001_payers.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/002_payments.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/003_add_email.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/004_backfill_email.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/005_email_index.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/pay/migrations/006_drop_mail.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/shop/migrations/001_carts.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/shop/migrations/002_add_coupon.sql (design)"/>
    <testcase classname="migrations.lock_timeouts" name="my-org/shop/migrations/004_rename_customer.sql (design)"/>
    <testcase classname="migrations.lock_friendly" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
  </testsuite>
  <testsuite name="Progressive delivery" tests="58" failures="17" errors="0" skipped="0" timestamp="2026-11-24T14:30:00">
    <testcase classname="rollouts.analysis_can_fail" name="my-org/shop/charts/shop#Rollout/shop/step 2 (design)"><failure message="An analysis of a production rollout is missing or ineffective. Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements." type="high">An analysis of a production rollout is missing or ineffective
my-org/shop/charts/shop/templates/analysis-template.yaml:7: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
kubectl get analysistemplate error-rate -n prod-shop: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
How to fix it: Give the analysis at least one metric that tolerates fewer failures than it has measurements. A workload
without requests needs another metric than the example. In a Helm chart, write each argument such as
`{{args.hash}}` as `{{ "{{args.hash}}" }}`.

Example for Argo Rollouts:

    apiVersion: argoproj.io/v1alpha1
    kind: AnalysisTemplate
    metadata: {name: "my-app-error-rate", namespace: prod}
    spec:
      args: # a Rollout replaces these values to select the Pods of its new version
        - {name: namespace, value: "prod"}
        - {name: rollout, value: "my-app"}
        - {name: hash, value: ".*"}
      metrics: # a workload without requests needs another metric, such as the restarts of its Pods
        - name: error-rate
          interval: 30s
          count: 4
          failureLimit: 1
          successCondition: len(result) &gt; 0 &amp;&amp; result[0] &lt; 0.01 # also fails without requests
          provider:
            prometheus:
              address: FILL_IN_URL
              # use the name and labels of your request counter, and scrape it at least every 20 s
              query: |
                (sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*",status=~"5.."
                }[1m])) or vector(0))
                /
                sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*"
                }[1m]))

Example for Flagger:

    analysis:
      interval: 1m
      threshold: 3
      stepWeight: 10
      maxWeight: 50
      metrics: # also fails without requests
        - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}</failure></testcase>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/shop/charts/shop#Rollout/shop/step 5 (design)"><failure message="An analysis of a production rollout is missing or ineffective. Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements." type="high">An analysis of a production rollout is missing or ineffective
my-org/shop/charts/shop/templates/analysis-template.yaml:7: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
kubectl get analysistemplate error-rate -n prod-shop: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
How to fix it: Give the analysis at least one metric that tolerates fewer failures than it has measurements. A workload
without requests needs another metric than the example. In a Helm chart, write each argument such as
`{{args.hash}}` as `{{ "{{args.hash}}" }}`.

Example for Argo Rollouts:

    apiVersion: argoproj.io/v1alpha1
    kind: AnalysisTemplate
    metadata: {name: "my-app-error-rate", namespace: prod}
    spec:
      args: # a Rollout replaces these values to select the Pods of its new version
        - {name: namespace, value: "prod"}
        - {name: rollout, value: "my-app"}
        - {name: hash, value: ".*"}
      metrics: # a workload without requests needs another metric, such as the restarts of its Pods
        - name: error-rate
          interval: 30s
          count: 4
          failureLimit: 1
          successCondition: len(result) &gt; 0 &amp;&amp; result[0] &lt; 0.01 # also fails without requests
          provider:
            prometheus:
              address: FILL_IN_URL
              # use the name and labels of your request counter, and scrape it at least every 20 s
              query: |
                (sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*",status=~"5.."
                }[1m])) or vector(0))
                /
                sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*"
                }[1m]))

Example for Flagger:

    analysis:
      interval: 1m
      threshold: 3
      stepWeight: 10
      maxWeight: 50
      metrics: # also fails without requests
        - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}</failure></testcase>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/shop/charts/shop#Rollout/shop/step 8 (design)"><failure message="An analysis of a production rollout is missing or ineffective. Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements." type="high">An analysis of a production rollout is missing or ineffective
my-org/shop/charts/shop/templates/analysis-template.yaml:7: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
kubectl get analysistemplate error-rate -n prod-shop: Metric `error-rate` can never fail: it tolerates 4 failures in 4 measurements.
How to fix it: Give the analysis at least one metric that tolerates fewer failures than it has measurements. A workload
without requests needs another metric than the example. In a Helm chart, write each argument such as
`{{args.hash}}` as `{{ "{{args.hash}}" }}`.

Example for Argo Rollouts:

    apiVersion: argoproj.io/v1alpha1
    kind: AnalysisTemplate
    metadata: {name: "my-app-error-rate", namespace: prod}
    spec:
      args: # a Rollout replaces these values to select the Pods of its new version
        - {name: namespace, value: "prod"}
        - {name: rollout, value: "my-app"}
        - {name: hash, value: ".*"}
      metrics: # a workload without requests needs another metric, such as the restarts of its Pods
        - name: error-rate
          interval: 30s
          count: 4
          failureLimit: 1
          successCondition: len(result) &gt; 0 &amp;&amp; result[0] &lt; 0.01 # also fails without requests
          provider:
            prometheus:
              address: FILL_IN_URL
              # use the name and labels of your request counter, and scrape it at least every 20 s
              query: |
                (sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*",status=~"5.."
                }[1m])) or vector(0))
                /
                sum(rate(FILL_IN_COUNTER{
                  namespace="{{args.namespace}}",pod=~"{{args.rollout}}-{{args.hash}}-.*"
                }[1m]))

Example for Flagger:

    analysis:
      interval: 1m
      threshold: 3
      stepWeight: 10
      maxWeight: 50
      metrics: # also fails without requests
        - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}</failure></testcase>
    <testcase classname="rollouts.canary_steps" name="my-org/shop/charts/shop#Rollout/shop (design)"><failure message="A production release is not rolled out in small, controlled steps. The first step of Rollout `shop` receives 30% of the traffic. The limit is 25%." type="high">A production release is not rolled out in small, controlled steps
my-org/shop/charts/shop/templates/rollout.yaml:16: The first step of Rollout `shop` receives 30% of the traffic. The limit is 25%.
kubectl get rollout shop -n prod-shop: The first step of Rollout `shop` receives 30% of the traffic. The limit is 25%.
How to fix it: Lower the weight of the first step to 25% or less.</failure></testcase>
    <testcase classname="rollouts.deploy_uses_rollout" name="my-org/shop#main/deploy-preview (design)"><failure message="A production deployment bypasses progressive delivery. Job `deploy-preview` does not pass `rollout.enabled=true`, so the chart renders no Rollout." type="high">A production deployment bypasses progressive delivery
my-org/shop/.gocdnext/main.yaml:40: Job `deploy-preview` does not pass `rollout.enabled=true`, so the chart renders no Rollout.
How to fix it: Add `--set rollout.enabled=true` to the deployment of the chart. Remove conflicting options.

    --set rollout.enabled=true</failure></testcase>
    <testcase classname="rollouts.deploy_uses_rollout" name="my-org/shop#prod/deploy-prod (design)"><failure message="A production deployment bypasses progressive delivery. Job `deploy-prod` does not pass `rollout.enabled=true`, so the chart renders no Rollout." type="high">A production deployment bypasses progressive delivery
my-org/shop/.gocdnext/prod.yaml:53: Job `deploy-prod` does not pass `rollout.enabled=true`, so the chart renders no Rollout.
How to fix it: Add `--set rollout.enabled=true` to the deployment of the chart. Remove conflicting options.

    --set rollout.enabled=true</failure></testcase>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod#Deployment (implementation)"><failure message="Plain Deployments can bypass progressive delivery. ValidatingPolicy `orders-rollouts-only` does not reject every Deployment: its `namespaceSelector` does not select namespace `prod`. No admission policy rejects every Deployment in namespace `prod` (operations: CREATE and UPDATE)." type="high">Plain Deployments can bypass progressive delivery
kubectl get validatingpolicies.policies.kyverno.io -A: ValidatingPolicy `orders-rollouts-only` does not reject every Deployment: its `namespaceSelector` does not select namespace `prod`.
auditor.yaml:7: No admission policy rejects every Deployment in namespace `prod` (operations: CREATE and UPDATE).
How to fix it: Apply prod-cluster/rollouts.yaml. It defines ClusterPolicy rollouts-only, which is missing in the cluster.</failure></testcase>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod-shop#Deployment (design)"><failure message="Plain Deployments can bypass progressive delivery. Rule `no-deployments` in ClusterPolicy `rollouts-only` does not reject every Deployment: an override changes its failure action to Audit in namespace `prod-shop`. No admission policy rejects every Deployment in namespace `prod-shop` (operations: CREATE and UPDATE)." type="high">Plain Deployments can bypass progressive delivery
prod-cluster/rollouts.yaml:8: Rule `no-deployments` in ClusterPolicy `rollouts-only` does not reject every Deployment: an override changes its failure action to Audit in namespace `prod-shop`.
auditor.yaml:7: No admission policy rejects every Deployment in namespace `prod-shop` (operations: CREATE and UPDATE).
How to fix it: Remove the entry of `validationFailureActionOverrides` in the policy, so that namespace `prod-shop` rejects Deployments. To enforce the policies, and let only Rollouts run Pods, run `auditor init --starter 3`.</failure></testcase>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod-shop#Deployment (implementation)"><failure message="Plain Deployments can bypass progressive delivery. ValidatingPolicy `orders-rollouts-only` does not reject every Deployment: its `namespaceSelector` does not select namespace `prod-shop`." type="high">Plain Deployments can bypass progressive delivery
kubectl get validatingpolicies.policies.kyverno.io -A: ValidatingPolicy `orders-rollouts-only` does not reject every Deployment: its `namespaceSelector` does not select namespace `prod-shop`.
How to fix it: Widen `namespaceSelector` in the policy, so that namespace `prod-shop` rejects Deployments. To enforce the policies, and let only Rollouts run Pods, run `auditor init --starter 3`.</failure></testcase>
    <testcase classname="rollouts.production_uses_rollouts" name="production/prod/Deployment/pay-debug (implementation)"><failure message="A faulty release can reach all users of a service at once. No Rollout or Canary manages Deployment `pay-debug`." type="high">A faulty release can reach all users of a service at once
kubectl get deployment pay-debug -n prod: No Rollout or Canary manages Deployment `pay-debug`.
How to fix it: Add a Rollout that takes over the Pods of the Deployment. To release in steps, with an analysis of each step, run `auditor init --starter 2`.</failure></testcase>
    <testcase classname="rollouts.smoke_and_rollback" name="my-org/shop#main/deploy-preview (design)"><failure message="A broken release can stay in production or go unnoticed. Job `deploy-preview` deploys to production, and no smoke test follows." type="high">A broken release can stay in production or go unnoticed
my-org/shop/.gocdnext/main.yaml:40: Job `deploy-preview` deploys to production, and no smoke test follows.
How to fix it: Add a job that tests the service after the rollout. If the test fails, roll back the deployment and exit with an error in the same script.

    smoke-FILL_IN_DEPLOY_JOB:
      stage: verify # a stage after those of the deployment and of the job that waits for it
      secrets: [FILL_IN_SECRET]
      image: FILL_IN_IMAGE # with a shell, curl, helm, kubectl and its plugin for Argo Rollouts
      script:
        - |
          export KUBECONFIG=$(mktemp)
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s' "$FILL_IN_SECRET" &gt; "$KUBECONFIG"
          if ! curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/; then
            helm rollback FILL_IN_SERVICE -n FILL_IN_NAMESPACE
            exit 1
          fi</failure></testcase>
    <testcase classname="rollouts.smoke_and_rollback" name="my-org/shop#prod/deploy-prod (design)"><failure message="A broken release can stay in production or go unnoticed. The job succeeds even if the smoke test fails: the script tests the command&#x27;s exit code in a condition, but does not fail." type="high">A broken release can stay in production or go unnoticed
my-org/shop/.gocdnext/prod.yaml:91: The job succeeds even if the smoke test fails: the script tests the command's exit code in a condition, but does not fail.
How to fix it: Test the service after the rollout. If the test fails, roll back the deployment and exit with an error
in the same script.

    smoke-deploy-prod:
      stage: verify # a stage after those of the deployment and of the job that waits for it
      secrets: [PROD_KUBECONFIG]
      image: FILL_IN_IMAGE # with a shell, curl, helm, kubectl and its plugin for Argo Rollouts
      script:
        - |
          export KUBECONFIG=$(mktemp)
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s' "$PROD_KUBECONFIG" &gt; "$KUBECONFIG"
          if ! curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/; then
            helm rollback my-app -n prod
            exit 1
          fi</failure></testcase>
    <testcase classname="rollouts.watched" name="my-org/mail#deploy.yml/deploy (design)"><failure message="A faulty release can reach all users of a service at once. `promote --full` skips all steps and analyses of the rollout." type="high">A faulty release can reach all users of a service at once
my-org/mail/.github/workflows/deploy.yml:49: `promote --full` skips all steps and analyses of the rollout.
How to fix it: Remove this command, so that the rollout runs its steps.</failure></testcase>
    <testcase classname="rollouts.watched" name="my-org/shop#main/deploy-preview (design)"><failure message="A pipeline can succeed before the production rollout is verified. Job `deploy-preview` deploys to production, and no job waits for the rollout." type="high">A pipeline can succeed before the production rollout is verified
my-org/shop/.gocdnext/main.yaml:40: Job `deploy-preview` deploys to production, and no job waits for the rollout.
How to fix it: Add a job that waits for the rollout. It can use the credentials of the deployment.

    watch-FILL_IN_DEPLOY_JOB:
      stage: deploy
      needs: [FILL_IN_DEPLOY_JOB]
      secrets: [FILL_IN_SECRET]
      image: FILL_IN_IMAGE # with a shell, curl, helm, kubectl and its plugin for Argo Rollouts
      script:
        - |
          export KUBECONFIG=$(mktemp)
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s' "$FILL_IN_SECRET" &gt; "$KUBECONFIG"
          kubectl argo rollouts status FILL_IN_SERVICE -n FILL_IN_NAMESPACE --timeout 36m || { helm rollback FILL_IN_SERVICE -n FILL_IN_NAMESPACE; exit 1; }</failure></testcase>
    <testcase classname="rollouts.watched" name="my-org/shop#prod/deploy-prod (design)"><failure message="A pipeline can succeed before the production rollout is verified. The job succeeds even if the rollout fails: `get rollout --watch` only displays the Rollout and does not fail if it is degraded." type="high">A pipeline can succeed before the production rollout is verified
my-org/shop/.gocdnext/prod.yaml:78: The job succeeds even if the rollout fails: `get rollout --watch` only displays the Rollout and does not fail if it is degraded.
How to fix it: After the deployment, run a command that waits for the rollout and fails if the rollout fails. Its
timeout must be longer than the canary steps. Do not pass `--wait` to Helm for a chart with a Rollout.

For a Flagger Canary, wait until Deployment NAME-primary has the new image: `kubectl wait
deploy/NAME-primary --for=jsonpath='{.spec.template.spec.containers[0].image}'="$IMAGE" --timeout=30m`.
Then run `kubectl rollout status deploy/NAME-primary`.

    watch-deploy-prod:
      stage: deploy
      needs: [deploy-prod]
      secrets: [PROD_KUBECONFIG]
      image: FILL_IN_IMAGE # with a shell, curl, helm, kubectl and its plugin for Argo Rollouts
      script:
        - |
          export KUBECONFIG=$(mktemp)
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s' "$PROD_KUBECONFIG" &gt; "$KUBECONFIG"
          kubectl argo rollouts status my-app -n prod --timeout 36m || { helm rollback my-app -n prod; exit 1; }</failure></testcase>
    <testcase classname="rollouts.first_exposure" name="my-org/shop/charts/shop#Rollout/shop (design)"><failure message="The first rollout step exposes too many users to a new release. With 2 replicas and without traffic routing, the first step of Rollout `shop` receives 34% of the traffic. The limit is 25%." type="medium">The first rollout step exposes too many users to a new release
my-org/shop/charts/shop/templates/rollout.yaml:14: With 2 replicas and without traffic routing, the first step of Rollout `shop` receives 34% of the traffic. The limit is 25%.
kubectl get rollout shop -n prod-shop: With 2 replicas and without traffic routing, the first step of Rollout `shop` receives 34% of the traffic. The limit is 25%.
How to fix it: Turn on traffic routing, or run more replicas. With an autoscaler, raise its minimum instead of setting
`replicas`. Without traffic routing, 3 replicas expose 25% of the traffic, and 9 replicas expose 10%.

    replicas: 10
    strategy:
      canary:
        canaryService: app-canary
        stableService: app
        trafficRouting:
          nginx: {stableIngress: app}</failure></testcase>
    <testcase classname="rollouts.stage_first" name="my-org/shop#release (design)"><failure message="A release can reach production without an effective staging test. The job succeeds even if the smoke test in staging fails: `|| true` hides the failure." type="medium">A release can reach production without an effective staging test
my-org/shop/.gocdnext/release.yaml:218: The job succeeds even if the smoke test in staging fails: `|| true` hides the failure.
How to fix it: Deploy the release to staging at the end of the release pipeline, and then run a smoke test against the
service. For a complete workflow, run `auditor explain release-workflow deploy`.

    deploy-stage:
      stage: stage
      needs: [promote, build]
      secrets: [STAGE_KUBECONFIG]
      image: FILL_IN_IMAGE # with a shell, curl, helm, kubectl and its plugin for Argo Rollouts
      variables:
        DIGEST: ${{ needs.build.outputs.digest }}
      script:
        - |
          set -e
          export KUBECONFIG=$(mktemp)
          trap 'rm -f "$KUBECONFIG"' EXIT
          printf '%s' "$STAGE_KUBECONFIG" &gt; "$KUBECONFIG"
          # without requests, an analysis fails: set the value with which your chart omits the canary steps
          helm upgrade --install my-app charts/my-app -n stage \
            --set "image.digest=$DIGEST" --set skipCanary=true
          # for a chart without a Rollout, pass --wait to Helm instead
          kubectl argo rollouts status my-app -n stage --timeout 36m
          curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/</failure></testcase>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/orders/charts/orders#Rollout/orders/step 2 (design)"/>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/orders/charts/orders#Rollout/orders/step 5 (design)"/>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/pay/charts/pay#Rollout/pay/step 2 (design)"/>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/pay/charts/pay#Rollout/pay/step 5 (design)"/>
    <testcase classname="rollouts.analysis_can_fail" name="my-org/pay/charts/pay#Rollout/pay/step 8 (design)"/>
    <testcase classname="rollouts.analysis_can_fail" name="production/prod-orders/Rollout/orders#step 2 (implementation)"/>
    <testcase classname="rollouts.analysis_can_fail" name="production/prod-orders/Rollout/orders#step 5 (implementation)"/>
    <testcase classname="rollouts.analysis_can_fail" name="production/prod/Rollout/pay#step 2 (implementation)"/>
    <testcase classname="rollouts.analysis_can_fail" name="production/prod/Rollout/pay#step 5 (implementation)"/>
    <testcase classname="rollouts.analysis_can_fail" name="production/prod/Rollout/pay#step 8 (implementation)"/>
    <testcase classname="rollouts.canary_steps" name="my-org/orders/charts/orders#Rollout/orders (design)"/>
    <testcase classname="rollouts.canary_steps" name="my-org/pay/charts/pay#Rollout/pay (design)"/>
    <testcase classname="rollouts.canary_steps" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="rollouts.canary_steps" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="rollouts.deploy_uses_rollout" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="rollouts.deploy_uses_rollout" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod#Deployment (design)"/>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod-orders#Deployment (design)"/>
    <testcase classname="rollouts.deployments_forbidden" name="production/prod-orders#Deployment (implementation)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="my-org/orders/charts/orders#Rollout/orders (design)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="my-org/pay/charts/pay#Rollout/pay (design)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="my-org/shop/charts/shop#Rollout/shop (design)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="production/prod-shop/Rollout/shop (implementation)"/>
    <testcase classname="rollouts.production_uses_rollouts" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="rollouts.smoke_and_rollback" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="rollouts.smoke_and_rollback" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="rollouts.smoke_and_rollback" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="rollouts.watched" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="rollouts.watched" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="rollouts.error_limit" name="my-org/orders/charts/orders#Rollout/orders (design)"/>
    <testcase classname="rollouts.error_limit" name="my-org/pay/charts/pay#Rollout/pay (design)"/>
    <testcase classname="rollouts.error_limit" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="rollouts.error_limit" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="rollouts.first_exposure" name="my-org/orders/charts/orders#Rollout/orders (design)"/>
    <testcase classname="rollouts.first_exposure" name="my-org/pay/charts/pay#Rollout/pay (design)"/>
    <testcase classname="rollouts.first_exposure" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="rollouts.first_exposure" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="rollouts.stage_first" name="my-org/mail#release.yml (design)"/>
    <testcase classname="rollouts.stage_first" name="my-org/orders#release.yml (design)"/>
    <testcase classname="rollouts.stage_first" name="my-org/pay#release (design)"/>
  </testsuite>
  <testsuite name="SBOM and provenance" tests="42" failures="13" errors="0" skipped="0" timestamp="2026-11-24T14:30:00">
    <testcase classname="attestations.admission_requires" name="production/prod-shop|ghcr.io/my-org/* (design)"><failure message="Images without a trusted SBOM or provenance can be deployed. Rule `shop` in ClusterPolicy `require-attestations` admits unverified images: its attestation https://slsa.dev/provenance/v1 has no `attestors`, so any signer is accepted. Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod-shop` without signed SLSA provenance." type="high">Images without a trusted SBOM or provenance can be deployed
prod-cluster/attestations.yaml:62: Rule `shop` in ClusterPolicy `require-attestations` admits unverified images: its attestation https://slsa.dev/provenance/v1 has no `attestors`, so any signer is accepted.
kubectl get clusterpolicy require-attestations: Rule `shop` in ClusterPolicy `require-attestations` admits unverified images: its attestation https://slsa.dev/provenance/v1 has no `attestors`, so any signer is accepted.
auditor.yaml:9: Images that match `ghcr.io/my-org/*` can be deployed to namespace `prod-shop` without signed SLSA provenance.
How to fix it: Require the SBOM and the provenance with `attestors` in ClusterPolicy `require-attestations`, so that namespace `prod-shop` rejects unverified images. List each image in `scope.production.images` instead of this pattern. These images have different signers, and one policy would let each of them sign all images. Then run the audit again to get one policy for each image.</failure></testcase>
    <testcase classname="attestations.builder_pinned" name="production/ClusterPolicy/require-attestations#shop/attestation 2 (design)"><failure message="Images from untrusted builders can be deployed to production. ClusterPolicy `require-attestations` does not limit provenance to one builder: `runDetails.builder.id || &#x27;https://gocdnext.example.com/builders/gocdnext-agent&#x27;` has a default value, so it also accepts provenance that names no builder." type="high">Images from untrusted builders can be deployed to production
prod-cluster/attestations.yaml:65: ClusterPolicy `require-attestations` does not limit provenance to one builder: `runDetails.builder.id || 'https://gocdnext.example.com/builders/gocdnext-agent'` has a default value, so it also accepts provenance that names no builder.
kubectl get clusterpolicy require-attestations: ClusterPolicy `require-attestations` does not limit provenance to one builder: `runDetails.builder.id || 'https://gocdnext.example.com/builders/gocdnext-agent'` has a default value, so it also accepts provenance that names no builder.
How to fix it: Compare the builder ID in the policy with the exact ID of your builder, and add this ID to
`scope.builders`.

Example for Kyverno ClusterPolicy:

    - type: https://slsa.dev/provenance/v1
      conditions:
        - all:
            - key: "{{ runDetails.builder.id }}"
              operator: Equals
              value: FILL_IN_BUILDER

Example for Kyverno ImageValidatingPolicy:

    validations:
      - message: The image needs provenance from the release pipeline.
        expression: &gt;-
          (images.containers + images.initContainers + images.ephemeralContainers).all(image,
          verifyAttestationSignatures(image, attestations.provenance, [attestors.release]) &gt; 0 &amp;&amp;
          extractPayload(image, attestations.provenance).predicate.runDetails.builder.id ==
          'FILL_IN_BUILDER')

Example for auditor.yaml:

    scope:
      builders: [FILL_IN_BUILDER]</failure></testcase>
    <testcase classname="attestations.promotion_waits" name="my-org/shop#release/build (design)"><failure message="Images can be released unscanned, unsigned or unattested. Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image has a signed SBOM. Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image has signed provenance. Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is scanned. Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is signed." type="high">Images can be released unscanned, unsigned or unattested
my-org/shop/.gocdnext/release.yaml:67: Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image has a signed SBOM.
my-org/shop/.gocdnext/release.yaml:67: Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image has signed provenance.
my-org/shop/.gocdnext/release.yaml:67: Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is scanned.
my-org/shop/.gocdnext/release.yaml:67: Job `build` publishes `ghcr.io/my-org/shop:v1.4.0` before the image is signed.
How to fix it: Publish the release tag last. In the publishing job's `needs`, list the jobs that scan, sign and attest
the image.

    promote:
      needs: [build, trivy-image, cosign-sign, attest-sbom, attest-slsa]</failure></testcase>
    <testcase classname="attestations.provenance_attested" name="my-org/mail#release.yml/build (design)"><failure message="An admission policy rejects your releases. The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-attestations` trusts only keys for the provenance, but `actions/attest` signs without a key. See `ClusterPolicy/require-attestations`." type="high">An admission policy rejects your releases
my-org/mail/.github/workflows/release.yml:49: The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-attestations` trusts only keys for the provenance, but `actions/attest` signs without a key. See `ClusterPolicy/require-attestations`.
How to fix it: Trust the pipeline's identity in the policy, or use cosign with `--key`.</failure></testcase>
    <testcase classname="attestations.provenance_attested" name="my-org/shop#main (design)"><failure message="A released image can lack usable SLSA provenance. The pipeline pushes `ghcr.io/my-org/shop`, but no job attests SLSA provenance for it." type="high">A released image can lack usable SLSA provenance
my-org/shop/.gocdnext/main.yaml:26: The pipeline pushes `ghcr.io/my-org/shop`, but no job attests SLSA provenance for it.
How to fix it: Attest provenance for the digest of each image. First, make the build output this digest. Keep this order: push a temporary tag, scan, sign, attest, and add the release tag. Release once before a policy requires the result.

    slsa-provenance:
      stage: attest
      needs: [FILL_IN_JOB]
      agent: {profile: provenance} # a profile that no build uses
      image: FILL_IN_IMAGE # with a shell and jq
      script:
        - |
          jq -n --arg source "https://github.com/FILL_IN_REPOSITORY" --arg commit "$CI_COMMIT_SHA" '{
            "buildDefinition": {
              "buildType": "FILL_IN_BUILDER",
              "externalParameters": {"source": $source},
              "resolvedDependencies": [{"uri": $source, "digest": {"gitCommit": $commit}}]
            },
            "runDetails": {"builder": {"id": "FILL_IN_BUILDER"}}
          }' &gt; provenance.json
      artifacts: {paths: [provenance.json]}
    attest-slsa:
      stage: attest
      # also list the job that attests the SBOM: in parallel, one attestation can replace the other
      needs: [slsa-provenance, FILL_IN_JOB]
      needs_artifacts: [{from_job: slsa-provenance, paths: [provenance.json]}]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: FILL_IN_IMAGE_NAME@${{ needs.FILL_IN_JOB.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: FILL_IN_ADDRESS
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: attest
        predicate: provenance.json
        predicate-type: slsaprovenance1</failure></testcase>
    <testcase classname="attestations.provenance_attested" name="my-org/shop#release (design)"><failure message="A released image can lack usable SLSA provenance. Job `attest-slsa` attests provenance of type https://slsa.dev/provenance/v0.2, but ClusterPolicy `require-attestations` requires https://slsa.dev/provenance/v1. The predicate file of job `attest-slsa` contains provenance v1, but the job attests it as type https://slsa.dev/provenance/v0.2." type="high">A released image can lack usable SLSA provenance
my-org/shop/.gocdnext/release.yaml:167: Job `attest-slsa` attests provenance of type https://slsa.dev/provenance/v0.2, but ClusterPolicy `require-attestations` requires https://slsa.dev/provenance/v1.
my-org/shop/.gocdnext/release.yaml:167: The predicate file of job `attest-slsa` contains provenance v1, but the job attests it as type https://slsa.dev/provenance/v0.2.
How to fix it: Attest the provenance of each image digest. Use the SLSA provenance version that your admission policy
requires. Then isolate this job, as `attestations.isolated_builder` describes.

    slsa-provenance:
      stage: attest
      needs: [build]
      agent: {profile: provenance} # a profile that no build uses
      image: FILL_IN_IMAGE # with a shell and jq
      script:
        - |
          jq -n --arg source "https://github.com/FILL_IN_REPOSITORY" --arg commit "$CI_COMMIT_SHA" '{
            "buildDefinition": {
              "buildType": "FILL_IN_BUILDER",
              "externalParameters": {"source": $source},
              "resolvedDependencies": [{"uri": $source, "digest": {"gitCommit": $commit}}]
            },
            "runDetails": {"builder": {"id": "FILL_IN_BUILDER"}}
          }' &gt; provenance.json
      artifacts: {paths: [provenance.json]}
    attest-slsa:
      stage: attest
      # also list the job that attests the SBOM: in parallel, one attestation can replace the other
      needs: [slsa-provenance, build]
      needs_artifacts: [{from_job: slsa-provenance, paths: [provenance.json]}]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: ghcr.io
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: attest
        predicate: provenance.json
        predicate-type: slsaprovenance1</failure></testcase>
    <testcase classname="attestations.provenance_true" name="organization/image/ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc (implementation)"><failure message="A production image does not have the expected provenance. The provenance of `ghcr.io/my-org/shop:v1.4.0` is not usable: its predicate is empty." type="high">A production image does not have the expected provenance
cosign download attestation ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc: The provenance of `ghcr.io/my-org/shop:v1.4.0` is not usable: its predicate is empty.
How to fix it: Correct the job that creates the provenance (`attestations.provenance_attested`). Then create and deploy
a new release, because provenance cannot be corrected afterwards. If the builder is trusted, add it to
`scope.builders` in auditor.yaml.

If the provenance and the Git tag name different commits, check whether someone moved the tag. The
commits also differ if your release job commits a new version number. In that case, tag the new commit
first, and then build from the tag.</failure></testcase>
    <testcase classname="attestations.running_images_attested" name="organization/image/ghcr.io/my-org/shop@sha256:a5d20211f223515b4182da4a83b98fc0a6a35e5b6375a3853a8f266bb317e9bf (implementation)"><failure message="A production image lacks a trusted SBOM or provenance. `ghcr.io/my-org/shop:v1.4.0` has no SBOM from a trusted signer. `ghcr.io/my-org/shop:v1.4.0` has no provenance from a trusted signer." type="high">A production image lacks a trusted SBOM or provenance
kubectl get rollout shop -n prod-shop: `ghcr.io/my-org/shop:v1.4.0` has no SBOM from a trusted signer.
kubectl get rollout shop -n prod-shop: `ghcr.io/my-org/shop:v1.4.0` has no provenance from a trusted signer.
How to fix it: In the release pipeline, attest the SBOM and then the provenance. For examples, see
`attestations.sbom_attested` and `attestations.provenance_attested`. Then deploy a new release. To add
an SBOM to an image that is already running, use `cosign attest --key cosign.key --type cyclonedx
--predicate sbom.cdx.json IMAGE@DIGEST`. Do not add provenance to such an image: provenance that is
created after the build proves nothing.</failure></testcase>
    <testcase classname="attestations.sbom_attested" name="my-org/mail#release.yml/build (design)"><failure message="An admission policy rejects your releases. The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-attestations` trusts only keys for the SBOM, but `actions/attest` signs without a key. See `ClusterPolicy/require-attestations`." type="high">An admission policy rejects your releases
my-org/mail/.github/workflows/release.yml:43: The cluster rejects each release of `ghcr.io/my-org/mail`. ClusterPolicy `require-attestations` trusts only keys for the SBOM, but `actions/attest` signs without a key. See `ClusterPolicy/require-attestations`.
How to fix it: Trust the pipeline's identity in the policy, or use cosign with `--key`.</failure></testcase>
    <testcase classname="attestations.sbom_attested" name="my-org/shop#main (design)"><failure message="A released image can lack a reliable SBOM. The pipeline pushes `ghcr.io/my-org/shop`, but no job attests an SBOM for it." type="high">A released image can lack a reliable SBOM
my-org/shop/.gocdnext/main.yaml:26: The pipeline pushes `ghcr.io/my-org/shop`, but no job attests an SBOM for it.
How to fix it: Attest an SBOM for the digest of each image. First, make the build output this digest. Keep this order: push a temporary tag, scan, sign, attest, and add the release tag. Release once before a policy requires the result.

    sbom:
      stage: attest
      needs: [FILL_IN_JOB]
      secrets: [FILL_IN_NAME, FILL_IN_SECRET]
      image: FILL_IN_IMAGE # with a shell and syft; the image anchore/syft has no shell
      variables:
        DIGEST: ${{ needs.FILL_IN_JOB.outputs.digest }}
      script:
        - |
          export SYFT_REGISTRY_AUTH_AUTHORITY=FILL_IN_ADDRESS
          export SYFT_REGISTRY_AUTH_USERNAME="$FILL_IN_NAME" SYFT_REGISTRY_AUTH_PASSWORD="$FILL_IN_SECRET"
          syft "FILL_IN_IMAGE_NAME@${DIGEST}" -o cyclonedx-json=sbom.cdx.json
      artifacts: {paths: [sbom.cdx.json]}
    attest-sbom:
      stage: attest
      # also list the job that attests the provenance, unless it needs this job
      needs: [sbom, FILL_IN_JOB]
      needs_artifacts: [{from_job: sbom, paths: [sbom.cdx.json]}]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: FILL_IN_IMAGE_NAME@${{ needs.FILL_IN_JOB.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: FILL_IN_ADDRESS
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: attest
        predicate: sbom.cdx.json
        predicate-type: cyclonedx</failure></testcase>
    <testcase classname="attestations.sbom_attested" name="my-org/shop#release (design)"><failure message="A released image can lack a reliable SBOM. The SBOM of job `attest-sbom` is generated from `dir:.` instead of the image&#x27;s digest." type="high">A released image can lack a reliable SBOM
my-org/shop/.gocdnext/release.yaml:125: The SBOM of job `attest-sbom` is generated from `dir:.` instead of the image's digest.
How to fix it: Generate the SBOM from the image digest, and attest the SBOM. Do this after the image is signed and
before it gets its release tag. Use the format that your admission policy requires.

    sbom:
      stage: attest
      needs: [build]
      secrets: [FILL_IN_NAME, FILL_IN_SECRET]
      image: FILL_IN_IMAGE # with a shell and syft; the image anchore/syft has no shell
      variables:
        DIGEST: ${{ needs.build.outputs.digest }}
      script:
        - |
          export SYFT_REGISTRY_AUTH_AUTHORITY=ghcr.io
          export SYFT_REGISTRY_AUTH_USERNAME="$FILL_IN_NAME" SYFT_REGISTRY_AUTH_PASSWORD="$FILL_IN_SECRET"
          syft "ghcr.io/my-org/my-app@${DIGEST}" -o cyclonedx-json=sbom.cdx.json
      artifacts: {paths: [sbom.cdx.json]}
    attest-sbom:
      stage: attest
      # also list the job that attests the provenance, unless it needs this job
      needs: [sbom, build]
      needs_artifacts: [{from_job: sbom, paths: [sbom.cdx.json]}]
      # the last two secrets are the user name and the password for the registry
      secrets: [COSIGN_PRIVATE_KEY, COSIGN_PASSWORD, FILL_IN_NAME, FILL_IN_SECRET]
      uses: ghcr.io/klinux/gocdnext-plugin-cosign@v1
      with:
        image: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
        key-content: ${{ COSIGN_PRIVATE_KEY }}
        key-password: ${{ COSIGN_PASSWORD }}
        registry: ghcr.io
        username: ${{ FILL_IN_NAME }}
        password: ${{ FILL_IN_SECRET }}
        action: attest
        predicate: sbom.cdx.json
        predicate-type: cyclonedx</failure></testcase>
    <testcase classname="attestations.sbom_complete" name="organization/image/ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc (implementation)"><failure message="A production image has an empty, invalid or wrong SBOM. The SBOM of `ghcr.io/my-org/shop:v1.4.0` is not usable: it lists no components." type="medium">A production image has an empty, invalid or wrong SBOM
cosign download attestation ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc: The SBOM of `ghcr.io/my-org/shop:v1.4.0` is not usable: it lists no components.
How to fix it: Generate the SBOM from the image, not from a directory: `syft ghcr.io/my-org/my-app@DIGEST -o
cyclonedx-json=sbom.cdx.json`. Then attest the SBOM. If the image contains no package manager, `syft`
may also need your lock files to find the components.</failure></testcase>
    <testcase classname="attestations.isolated_builder" name="my-org/mail#release.yml/build (design)"><failure message="An image build can falsify its own provenance. Job `build` creates the provenance in a workflow that the repository&#x27;s writers can edit." type="low">An image build can falsify its own provenance
my-org/mail/.github/workflows/release.yml:13: Job `build` creates the provenance in a workflow that the repository's writers can edit.
How to fix it: Build and attest the image in another repository's reusable workflow. Pin that workflow to a commit.</failure></testcase>
    <testcase classname="attestations.admission_requires" name="production/prod-orders|ghcr.io/my-org/* (design)"/>
    <testcase classname="attestations.admission_requires" name="production/prod|ghcr.io/my-org/* (design)"/>
    <testcase classname="attestations.admission_requires" name="production/prod-orders|ghcr.io/my-org/* (implementation)"/>
    <testcase classname="attestations.admission_requires" name="production/prod|ghcr.io/my-org/* (implementation)"/>
    <testcase classname="attestations.builder_pinned" name="production/ClusterPolicy/require-attestations#pay/attestation 2 (design)"/>
    <testcase classname="attestations.builder_pinned" name="production/ImageValidatingPolicy/orders-released-images#validations/attestation 2 (design)"/>
    <testcase classname="attestations.builder_pinned" name="production/ClusterPolicy/require-attestations#pay/attestation 2 (implementation)"/>
    <testcase classname="attestations.builder_pinned" name="production/ImageValidatingPolicy/orders-released-images#validations/attestation 2 (implementation)"/>
    <testcase classname="attestations.promotion_waits" name="my-org/mail#release.yml/publish (design)"/>
    <testcase classname="attestations.promotion_waits" name="my-org/orders#release.yml/publish (design)"/>
    <testcase classname="attestations.promotion_waits" name="my-org/pay#release/promote (design)"/>
    <testcase classname="attestations.promotion_waits" name="my-org/shop#release/promote (design)"/>
    <testcase classname="attestations.provenance_attested" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="attestations.provenance_attested" name="my-org/pay#release (design)"/>
    <testcase classname="attestations.provenance_true" name="organization/image/ghcr.io/my-org/mail@sha256:3119d3f8d1b64b8121acc25ba85cdb4db56b166acdd177a0402524d8f9260b27 (implementation)"/>
    <testcase classname="attestations.provenance_true" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="attestations.provenance_true" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="attestations.running_images_attested" name="organization/image/ghcr.io/my-org/mail@sha256:3119d3f8d1b64b8121acc25ba85cdb4db56b166acdd177a0402524d8f9260b27 (implementation)"/>
    <testcase classname="attestations.running_images_attested" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="attestations.running_images_attested" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="attestations.running_images_attested" name="organization/image/ghcr.io/my-org/shop@sha256:4f49eb5066b0f03e5e2a31decbb6eb890104fc7ed0b969cab3249bd6512e80bc (implementation)"/>
    <testcase classname="attestations.sbom_attested" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="attestations.sbom_attested" name="my-org/pay#release (design)"/>
    <testcase classname="attestations.sbom_complete" name="organization/image/ghcr.io/my-org/mail@sha256:3119d3f8d1b64b8121acc25ba85cdb4db56b166acdd177a0402524d8f9260b27 (implementation)"/>
    <testcase classname="attestations.sbom_complete" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="attestations.sbom_complete" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="attestations.isolated_builder" name="my-org/orders#release.yml/provenance (design)"/>
    <testcase classname="attestations.isolated_builder" name="my-org/pay#release/attest-slsa (design)"/>
    <testcase classname="attestations.isolated_builder" name="my-org/shop#release/attest-slsa (design)"/>
  </testsuite>
  <testsuite name="Readiness for production" tests="1" failures="0" errors="0" skipped="1" timestamp="2026-11-24T14:30:00">
    <testcase classname="readiness.required" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
  </testsuite>
  <testsuite name="Separation of duties" tests="135" failures="19" errors="15" skipped="7" timestamp="2026-11-24T14:30:00">
    <testcase classname="duties.gate_quorum" name="my-org/shop#prod/deploy-prod (design)"><failure message="Too few people are needed to approve changes to production. Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`." type="critical">Too few people are needed to approve changes to production
my-org/shop/.gocdnext/prod.yaml:14: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
my-org/shop/.gocdnext/prod.yaml:22: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
How to fix it: Set `required: 2` in `approve-release-manager`, because one person can currently approve all gates. List one approver group for each required approval. You can list the same group more than once.

    jobs:
      approve-release-manager:
        approval:
          approver_groups: [release-approvers, sre]
          required: 2</failure></testcase>
    <testcase classname="duties.gate_quorum" name="my-org/shop#prod/migrate-prod (design)"><failure message="Too few people are needed to approve changes to production. Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`." type="critical">Too few people are needed to approve changes to production
my-org/shop/.gocdnext/prod.yaml:14: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
my-org/shop/.gocdnext/prod.yaml:22: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
How to fix it: Set `required: 2` in `approve-release-manager`, because one person can currently approve all gates. List one approver group for each required approval. You can list the same group more than once.

    jobs:
      approve-release-manager:
        approval:
          approver_groups: [release-approvers, sre]
          required: 2</failure></testcase>
    <testcase classname="duties.gate_quorum" name="my-org/shop#prod/smoke-prod (design)"><failure message="Too few people are needed to approve changes to production. Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`." type="critical">Too few people are needed to approve changes to production
my-org/shop/.gocdnext/prod.yaml:14: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
my-org/shop/.gocdnext/prod.yaml:22: Each approval gate requires 1 approval, not 2: `approve-release-manager` and `approve-sre`.
How to fix it: Set `required: 2` in `approve-release-manager`, because one person can currently approve all gates. List one approver group for each required approval. You can list the same group more than once.

    jobs:
      approve-release-manager:
        approval:
          approver_groups: [release-approvers, sre]
          required: 2</failure></testcase>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/shop#main/deploy-preview (design)"><failure message="A multi-purpose pipeline can change production. The main branch pipeline runs production job `deploy-preview`." type="critical">A multi-purpose pipeline can change production
my-org/shop/.gocdnext/main.yaml:33: The main branch pipeline runs production job `deploy-preview`.
How to fix it: In `deploy-preview`, replace `PROD_KUBECONFIG` with non-production credentials. The job deploys only to `shop-preview`. It counts as a production job because its credentials also give access to production.</failure></testcase>
    <testcase classname="duties.production_gated" name="my-org/mail#deploy.yml/deploy (design)"><failure message="Production can be changed without an approval. Job `deploy` can start without job `approve`, so a manual run can change production." type="critical">Production can be changed without an approval
my-org/mail/.github/workflows/deploy.yml:27: Job `deploy` can start without job `approve`, so a manual run can change production.
How to fix it: Add environment `production` to job `deploy`, so that this job waits for the approval.

    jobs:
      deploy:
        environment: production</failure></testcase>
    <testcase classname="duties.production_gated" name="my-org/shop#main/deploy-preview (design)"><failure message="Production can be changed without an approval. Job `deploy-preview` does not wait for an approval, so a push can change production." type="critical">Production can be changed without an approval
my-org/shop/.gocdnext/main.yaml:33: Job `deploy-preview` does not wait for an approval, so a push can change production.
How to fix it: In `deploy-preview`, replace `PROD_KUBECONFIG` with non-production credentials. The job deploys only to `shop-preview`. It counts as a production job because its credentials also give access to production.</failure></testcase>
    <testcase classname="duties.bypasses_explained" name="my-org/shop@main/09c1b67427ec (operation)"><failure message="Branch protection was bypassed without a documented reason. Branch protection was bypassed on 2026-11-03 by example-ada." type="high">Branch protection was bypassed without a documented reason
https://github.example.com/my-org/shop/rules/insights: Branch protection was bypassed on 2026-11-03 by example-ada.
How to fix it: Review commit `09c1b67427ec`. If the bypass was necessary, add a waiver to auditor.yaml. Another person must approve the waiver.

    waivers:
      - control: duties.bypasses_explained
        subject: "my-org/shop@main/09c1b67427ec"
        reason: REASON
        requested_by: REQUESTER
        approved_by: APPROVER
        expires: 2027-06-30</failure></testcase>
    <testcase classname="duties.bypasses_explained" name="my-org/shop@main/60908a6aef0a (operation)"><failure message="Branch protection was bypassed without a documented reason. Branch protection was bypassed on 2026-11-12 by example-ada." type="high">Branch protection was bypassed without a documented reason
https://github.example.com/my-org/shop/rules/insights: Branch protection was bypassed on 2026-11-12 by example-ada.
How to fix it: Review commit `60908a6aef0a`. If the bypass was necessary, add a waiver to auditor.yaml. Another person must approve the waiver.

    waivers:
      - control: duties.bypasses_explained
        subject: "my-org/shop@main/60908a6aef0a"
        reason: REASON
        requested_by: REQUESTER
        approved_by: APPROVER
        expires: 2027-06-30</failure></testcase>
    <testcase classname="duties.changes_reviewed" name="my-org/shop@main/09c1b67427ec (operation)"><failure message="A change was merged without independent approval of its final version. Pull request 7 was merged without an approval." type="high">A change was merged without independent approval of its final version
https://github.example.com/my-org/shop/pulls?q=is:merged: Pull request 7 was merged without an approval.
How to fix it: Have pull request 7 reviewed now. Record the result with `auditor waive`. To prevent this in the future, see `branches.approvals_required`.

    waivers:
      - control: duties.changes_reviewed
        subject: "my-org/shop@main/09c1b67427ec"
        reason: REASON
        requested_by: REQUESTER
        approved_by: APPROVER
        expires: 2027-06-30</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/.github/CODEOWNERS (design)"><failure message="Critical files have no code owner, or only one person. `.github/CODEOWNERS` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `.github/CODEOWNERS` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `.github/CODEOWNERS` to a team that can review it. If several lines match a file, only the last line counts.

    /.github/CODEOWNERS  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/.github/workflows/ (design)"><failure message="Critical files have no code owner, or only one person. `.github/workflows/translations.yml` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `.github/workflows/translations.yml` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `.github/workflows/` to a team that can review it. If several lines match a file, only the last line counts.

    /.github/workflows/  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/.gocdnext/ (design)"><failure message="Critical files have no code owner, or only one person. `.gocdnext/main.yaml` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `.gocdnext/main.yaml` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `.gocdnext/` to a team that can review it. If several lines match a file, only the last line counts.

    /.gocdnext/  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/charts/ (design)"><failure message="Critical files have no code owner, or only one person. `charts/shop/Chart.yaml` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `charts/shop/Chart.yaml` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `charts/` to a team that can review it. If several lines match a file, only the last line counts.

    /charts/  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/infra/ (design)"><failure message="Critical files have no code owner, or only one person. `infra/trust.tf` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `infra/trust.tf` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `infra/` to a team that can review it. If several lines match a file, only the last line counts.

    /infra/  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/shop/migrations/ (design)"><failure message="Critical files have no code owner, or only one person. `migrations/001_carts.sql` has only one code owner, @example-sam, who cannot review their own changes." type="high">Critical files have no code owner, or only one person
my-org/shop/.github/CODEOWNERS:7: `migrations/001_carts.sql` has only one code owner, @example-sam, who cannot review their own changes.
How to fix it: At the end of CODEOWNERS, assign `migrations/` to a team that can review it. If several lines match a file, only the last line counts.

    /migrations/  @my-org/FILL_IN_TEAM</failure></testcase>
    <testcase classname="duties.environments_guarded" name="my-org/shop#environments/prod (implementation)"><failure message="A GitHub production environment is not fully protected. Environment `prod` is not fully protected, and no workflow uses it." type="high">A GitHub production environment is not fully protected
https://github.example.com/my-org/shop/settings/environments: Environment `prod` is not fully protected, and no workflow uses it.
How to fix it: Under Settings &gt; Environments of my-org/shop, delete the environment or add its missing rules.</failure></testcase>
    <testcase classname="duties.no_direct_pushes" name="my-org/shop@main/60908a6aef0a (operation)"><failure message="A change was pushed directly to a production branch. Commit 60908a6 was pushed directly to a production branch on 2026-11-12 by example-ada." type="high">A change was pushed directly to a production branch
https://github.example.com/my-org/shop/activity: Commit 60908a6 was pushed directly to a production branch on 2026-11-12 by example-ada.
How to fix it: Have commit 60908a6 reviewed now. Record the result with `auditor waive`. To prevent this in the future, see `branches.pull_request_required`.

    waivers:
      - control: duties.no_direct_pushes
        subject: "my-org/shop@main/60908a6aef0a"
        reason: REASON
        requested_by: REQUESTER
        approved_by: APPROVER
        expires: 2027-06-30</failure></testcase>
    <testcase classname="duties.two_people_at_least" name="my-org/mail (design)"><failure message="Anyone on GitHub can change production. Anyone on GitHub can change production. Anyone on GitHub controls the value of `github.event.comment.body`. Job `preview.yml/preview` uses `github.event.comment.body` as a command, and has the role `prod-deployer@my-prod.iam.gserviceaccount.com`." type="high">Anyone on GitHub can change production
my-org/mail/.github/workflows/preview.yml:17: Anyone on GitHub can change production. Anyone on GitHub controls the value of `github.event.comment.body`. Job `preview.yml/preview` uses `github.event.comment.body` as a command, and has the role `prod-deployer@my-prod.iam.gserviceaccount.com`.
How to fix it: Pass `github.event.comment.body` in `env`, and use only quoted arguments, such as "$VALUE". After this fix, a change needs 2 people.</failure><system-out>Questions: my-org/mail#trust-policy, my-org#apps, my-org/mail#steps.</system-out></testcase>
    <testcase classname="duties.two_people_at_least" name="my-org/shop (design)"><failure message="One person can bring unreviewed code to production. 1 person is enough to change production, but 2 are required. An administrator bypasses the rules of `main` to add a change without a review, and `main/deploy-preview` runs without an approval gate." type="high">One person can bring unreviewed code to production
my-org/shop/.gocdnext/main.yaml:33: 1 person is enough to change production, but 2 are required. An administrator bypasses the rules of `main` to add a change without a review, and `main/deploy-preview` runs without an approval gate.
How to fix it: Do not allow an administrator to bypass the rules of `main`. Move the secret `ROBOT_TOKEN` of my-org/shop to an environment that only production branches can use. Set `environment` in the jobs that need it. `translations.yml/propose` can then not run for branch `translations`. After these 2 fixes, no confirmed path needs fewer than 2 people. The next audit names the evidence that is still missing for a pass.</failure><system-out>Questions: organization#gocdnext/server, my-org#apps, my-org/shop#image-tags, my-org/shop#machine-accounts, my-org/shop#third-party-images.</system-out></testcase>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Only dedicated production pipelines change production
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Only dedicated production pipelines change production
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/shop#prod/smoke-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Only dedicated production pipelines change production
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.production_gated" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Every job that changes production waits for an approval
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.production_gated" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Every job that changes production waits for an approval
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.production_gated" name="my-org/shop#prod/smoke-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Every job that changes production waits for an approval
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/pay#prod/deploy-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/pay#prod/approve-prod: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/pay#prod/migrate-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/pay#prod/approve-prod: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/pay#prod/smoke-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/pay#prod/approve-prod: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/shop#prod/approve-sre: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/shop#prod/approve-sre: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.author_excluded" name="my-org/shop#prod/smoke-prod (design)"><error message="unknown: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`." type="unknown">Production approvals come from a second person
my-org/shop#prod/approve-sre: gocdnext 0.93 files cannot exclude authors from approving. Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.</error><system-out>Questions: organization#source/gocdnext.</system-out></testcase>
    <testcase classname="duties.gate_approvers" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production approvals are assigned to named groups
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.gate_approvers" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production approvals are assigned to named groups
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.gate_approvers" name="my-org/shop#prod/smoke-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production approvals are assigned to named groups
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="duties.gate_quorum" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="duties.gate_quorum" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="duties.gate_quorum" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="duties.gate_quorum" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="duties.gate_quorum" name="my-org/pay#prod/smoke-prod (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="duties.only_production_pipeline_deploys" name="my-org/pay#prod/smoke-prod (design)"/>
    <testcase classname="duties.production_gated" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="duties.production_gated" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="duties.production_gated" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="duties.production_gated" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="duties.production_gated" name="my-org/pay#prod/smoke-prod (design)"/>
    <testcase classname="duties.author_excluded" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="duties.author_excluded" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="duties.bypasses_explained" name="my-org/mail@main (operation)"/>
    <testcase classname="duties.bypasses_explained" name="my-org/orders@main (operation)"/>
    <testcase classname="duties.bypasses_explained" name="my-org/pay@main (operation)"/>
    <testcase classname="duties.bypasses_explained" name="my-org/site@main (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/mail@main/37b7eaacb534 (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/mail@main/acbdd7c7c85f (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/orders@main/44c9815ca61d (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/pay@main/765f27e5279e (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/pay@main/b62014981129 (operation)"/>
    <testcase classname="duties.changes_reviewed" name="my-org/site@main/065ea4aa7291 (operation)"/>
    <testcase classname="duties.code_owner_review_required" name="my-org/mail@main (implementation)"/>
    <testcase classname="duties.code_owner_review_required" name="my-org/orders@main (implementation)"/>
    <testcase classname="duties.code_owner_review_required" name="my-org/pay@main (implementation)"/>
    <testcase classname="duties.code_owner_review_required" name="my-org/shop@main (implementation)"/>
    <testcase classname="duties.code_owner_review_required" name="my-org/site@main (implementation)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/mail/.github/CODEOWNERS (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/mail/.github/workflows/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/.github/CODEOWNERS (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/.github/actions/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/.github/workflows/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/auditor.yaml (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/charts/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/cluster/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/infra/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/orders/migrations/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/pay/.github/CODEOWNERS (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/pay/.gocdnext/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/pay/charts/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/pay/infra/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/pay/migrations/ (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/site/.github/CODEOWNERS (design)"/>
    <testcase classname="duties.code_owners_cover_risk" name="my-org/site/.github/workflows/ (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/mail (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/orders (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/pay (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/shop (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/site (design)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/mail (implementation)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/orders (implementation)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/pay (implementation)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/shop (implementation)"/>
    <testcase classname="duties.code_owners_valid" name="my-org/site (implementation)"/>
    <testcase classname="duties.deployments_approved" name="my-org/mail#deployments/802 (operation)"/>
    <testcase classname="duties.deployments_approved" name="my-org/mail#deployments/803 (operation)"/>
    <testcase classname="duties.deployments_approved" name="my-org/orders#deployments/803 (operation)"/>
    <testcase classname="duties.deployments_approved" name="my-org/orders#deployments/804 (operation)"/>
    <testcase classname="duties.environments_guarded" name="my-org/mail#environments/production (implementation)"/>
    <testcase classname="duties.environments_guarded" name="my-org/orders#environments/production (implementation)"/>
    <testcase classname="duties.environments_guarded" name="my-org/orders#environments/production-database (implementation)"/>
    <testcase classname="duties.environments_guarded" name="my-org/pay#environments/prod (implementation)"/>
    <testcase classname="duties.gate_approvers" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="duties.gate_approvers" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="duties.gate_approvers" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="duties.gate_approvers" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="duties.gate_approvers" name="my-org/pay#prod/smoke-prod (design)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/mail@main/37b7eaacb534 (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/mail@main/acbdd7c7c85f (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/orders@main/44c9815ca61d (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/pay@main/765f27e5279e (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/pay@main/b62014981129 (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/shop@main/09c1b67427ec (operation)"/>
    <testcase classname="duties.no_direct_pushes" name="my-org/site@main/065ea4aa7291 (operation)"/>
    <testcase classname="duties.no_gate_bypass" name="my-org/mail#deployments/802 (operation)"/>
    <testcase classname="duties.no_gate_bypass" name="my-org/mail#deployments/803 (operation)"/>
    <testcase classname="duties.no_gate_bypass" name="my-org/orders#deployments/803 (operation)"/>
    <testcase classname="duties.no_gate_bypass" name="my-org/orders#deployments/804 (operation)"/>
    <testcase classname="duties.running_code_merged" name="organization/image/ghcr.io/my-org/orders@sha256:f05d6ad3c6b7c265b99cf44405501dc7876e2c0eb22cd5f50f677c1cc2073c30 (implementation)"/>
    <testcase classname="duties.running_code_merged" name="organization/image/ghcr.io/my-org/pay@sha256:b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c (implementation)"/>
    <testcase classname="duties.two_people_at_least" name="my-org/orders (design)"><system-out>Questions: my-org#apps, my-org/orders#secrets, my-org/orders#trust-policy/changes, my-org/orders#not-modeled.</system-out></testcase>
    <testcase classname="duties.two_people_at_least" name="my-org/pay (design)"><system-out>Questions: organization#gocdnext/server, my-org#apps, my-org/pay#not-modeled.</system-out></testcase>
    <testcase classname="duties.two_people_at_least" name="my-org/site (design)"><system-out>Assumed: Vercel deploys only `main`, no other branch gets its credentials, and no one deploys there directly. Questions: my-org/site#other-system, my-org#apps.</system-out></testcase>
    <testcase classname="duties.dismissal_restricted" name="my-org/mail@main (implementation)"/>
    <testcase classname="duties.dismissal_restricted" name="my-org/orders@main (implementation)"/>
    <testcase classname="duties.dismissal_restricted" name="my-org/pay@main (implementation)"/>
    <testcase classname="duties.dismissal_restricted" name="my-org/shop@main (implementation)"/>
    <testcase classname="duties.dismissal_restricted" name="my-org/site@main (implementation)"/>
    <testcase classname="duties.quorum_overrides" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="duties.synced_commit_merged" name="* (implementation)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="duties.no_unattended_changes" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="duties.approvals_after_evidence" name="* (operation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
    <testcase classname="duties.approvers_staffed" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
    <testcase classname="duties.author_exclusion_in_force" name="* (operation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
    <testcase classname="duties.freezes_respected" name="* (operation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
  </testsuite>
  <testsuite name="Branch protection" tests="70" failures="3" errors="0" skipped="1" timestamp="2026-11-24T14:30:00">
    <testcase classname="branches.no_bypass" name="my-org/shop@main (implementation)"><failure message="Unauthorized people, apps or workflows can bypass branch protection. For branch `main`, everyone with role `admin` can bypass these rules: pull requests, approvals, code owner reviews, dismissal of stale approvals, approval of the last push, status checks and linear history." type="high">Unauthorized people, apps or workflows can bypass branch protection
https://github.example.com/my-org/shop/settings/branches: For branch `main`, everyone with role `admin` can bypass these rules: pull requests, approvals, code owner reviews, dismissal of stale approvals, approval of the last push, status checks and linear history.
How to fix it: Turn on "Do not allow bypassing the above settings" for branch `main` under Settings &gt; Branches of my-org/shop.

    gh api -X POST https://api.github.example.com/repos/my-org/shop/branches/main/protection/enforce_admins</failure></testcase>
    <testcase classname="branches.conventional_titles" name="my-org/shop@main/09c1b67427ec (operation)"><failure message="The title of a merged change does not state its type. The title of pull request 7 does not begin with a type such as `fix:`." type="low">The title of a merged change does not state its type
https://github.example.com/my-org/shop/pulls?q=is:merged: The title of pull request 7 does not begin with a type such as `fix:`.
How to fix it: Start each pull request title with a type such as `fix:`, and check the title in the pipeline. Then make
GitHub use this title for the squashed commit: under Settings &gt; General &gt; "Allow squash merging", select
"Default to pull request title". You cannot rename a merged change, so its finding remains until the
merge is older than the audit period.</failure></testcase>
    <testcase classname="branches.no_long_lived" name="my-org/shop@redesign (operation)"><failure message="Old branches lead to large merges that are hard to test. Branch `redesign` was created more than a month ago. The maximum age is 2 days." type="low">Old branches lead to large merges that are hard to test
https://github.example.com/my-org/shop/branches: Branch `redesign` was created more than a month ago. The maximum age is 2 days.
How to fix it: Merge finished work in small parts, behind a feature flag if necessary. Then delete the branch, for
example with `git push origin --delete BRANCH`. To delete branches automatically after a merge, turn on
"Automatically delete head branches" under Settings &gt; General.</failure></testcase>
    <testcase classname="branches.approvals_required" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.approvals_required" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.approvals_required" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.approvals_required" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.approvals_required" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.last_push_approved" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.last_push_approved" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.last_push_approved" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.last_push_approved" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.last_push_approved" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.no_bypass" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.no_bypass" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.no_bypass" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.no_bypass" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.no_deletion" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.no_deletion" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.no_deletion" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.no_deletion" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.no_deletion" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.no_force_push" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.no_force_push" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.no_force_push" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.no_force_push" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.no_force_push" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.pull_request_required" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.pull_request_required" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.pull_request_required" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.pull_request_required" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.pull_request_required" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.required_checks" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.required_checks" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.required_checks" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.required_checks" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.required_checks" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.stale_approvals_dismissed" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.stale_approvals_dismissed" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.stale_approvals_dismissed" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.stale_approvals_dismissed" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.stale_approvals_dismissed" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.tags_restricted" name="my-org/mail (implementation)"/>
    <testcase classname="branches.tags_restricted" name="my-org/orders (implementation)"/>
    <testcase classname="branches.tags_restricted" name="my-org/pay (implementation)"/>
    <testcase classname="branches.tags_restricted" name="my-org/shop (implementation)"/>
    <testcase classname="branches.linear_history" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.linear_history" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.linear_history" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.linear_history" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.linear_history" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.squash_only" name="my-org/mail@main (implementation)"/>
    <testcase classname="branches.squash_only" name="my-org/orders@main (implementation)"/>
    <testcase classname="branches.squash_only" name="my-org/pay@main (implementation)"/>
    <testcase classname="branches.squash_only" name="my-org/shop@main (implementation)"/>
    <testcase classname="branches.squash_only" name="my-org/site@main (implementation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/mail@main/37b7eaacb534 (operation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/mail@main/acbdd7c7c85f (operation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/orders@main/44c9815ca61d (operation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/pay@main/765f27e5279e (operation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/pay@main/b62014981129 (operation)"/>
    <testcase classname="branches.conventional_titles" name="my-org/site@main/065ea4aa7291 (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/mail@main/37b7eaacb534 (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/mail@main/acbdd7c7c85f (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/orders@main/44c9815ca61d (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/pay@main/765f27e5279e (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/pay@main/b62014981129 (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/shop@main/09c1b67427ec (operation)"/>
    <testcase classname="branches.small_changes" name="my-org/site@main/065ea4aa7291 (operation)"/>
    <testcase classname="branches.tags_restricted" name="my-org/site (implementation)"><skipped message="not applicable">not applicable</skipped></testcase>
  </testsuite>
  <testsuite name="Pipelines" tests="69" failures="9" errors="2" skipped="3" timestamp="2026-11-24T14:30:00">
    <testcase classname="pipelines.pr_never_publishes" name="my-org/mail#preview.yml/preview (design)"><failure message="People without write access can use the secrets or token of a workflow. For pull requests, job `preview` has access to the role `prod-deployer@my-prod.iam.gserviceaccount.com`. Production job `deploy.yml/deploy` has the same credential. Job `preview` lets people without write access inject commands through `github.event.comment.body`. The job has the role `prod-deployer@my-prod.iam.gserviceaccount.com`." type="critical">People without write access can use the secrets or token of a workflow
my-org/mail/.github/workflows/preview.yml:17: For pull requests, job `preview` has access to the role `prod-deployer@my-prod.iam.gserviceaccount.com`. Production job `deploy.yml/deploy` has the same credential.
my-org/mail/.github/workflows/preview.yml:18: Job `preview` lets people without write access inject commands through `github.event.comment.body`. The job has the role `prod-deployer@my-prod.iam.gserviceaccount.com`.
How to fix it: Give job `preview.yml/preview` a separate role that cannot change production. In the trust policy of `prod-deployer@my-prod.iam.gserviceaccount.com`, accept only production jobs.
How to fix it: Pass the text in `env`, and use it only as a quoted argument, such as `"$TEXT"`, or as `process.env.TEXT`. Do not pass it to `eval`. Write it to `GITHUB_ENV` only with a random delimiter.</failure></testcase>
    <testcase classname="pipelines.pr_never_publishes" name="my-org/shop#pr (design)"><failure message="Unreviewed code can publish, deploy or use production secrets. For pull requests, pipeline `pr` publishes `ghcr.io/my-org/shop:pr-*`. Production pulls its image from the same repository." type="critical">Unreviewed code can publish, deploy or use production secrets
my-org/shop/.gocdnext/pr.yaml:55: For pull requests, pipeline `pr` publishes `ghcr.io/my-org/shop:pr-*`. Production pulls its image from the same repository.
How to fix it: In job `build`, set `push` to `false`.

    jobs:
      build:
        with:
          push: "false"</failure></testcase>
    <testcase classname="pipelines.honoured_keys" name="my-org/shop/.gocdnext/prod.yaml (design)"><failure message="gocdnext rejects a pipeline file and keeps running earlier versions. The file is rejected by gocdnext. Job &quot;approve-release-manager&quot;: unknown key `exclude_pr_author` in `approval`. The setting does not work as written. Job &quot;preflight&quot;: `tag` cannot match any run of &quot;release&quot;, because that pipeline does not run for tags. The setting does not work as written. Plugin check-pipeline-run has no input `require-digest-match`, so this key is ignored." type="high">gocdnext rejects a pipeline file and keeps running earlier versions
my-org/shop/.gocdnext/prod.yaml:18: The file is rejected by gocdnext. Job "approve-release-manager": unknown key `exclude_pr_author` in `approval`.
my-org/shop/.gocdnext/prod.yaml:38: The setting does not work as written. Job "preflight": `tag` cannot match any run of "release", because that pipeline does not run for tags.
my-org/shop/.gocdnext/prod.yaml:40: The setting does not work as written. Plugin check-pipeline-run has no input `require-digest-match`, so this key is ignored.
How to fix it: Use a supported setting, or add what the setting refers to, such as a job in `needs`. If the file cannot
be parsed, correct it at the location of the finding.

    sources:
      gocdnext: {path: .gocdnext, version: "0.93"}</failure></testcase>
    <testcase classname="pipelines.main_green_before_tag" name="my-org/shop#release (design)"><failure message="An untested or failing commit can be released. An untested commit can be released. The check also accepts runs with status `canceled`." type="high">An untested or failing commit can be released
my-org/shop/.gocdnext/release.yaml:32: An untested commit can be released. The check also accepts runs with status `canceled`.
How to fix it: Before `create-tag`, verify that pipeline `main` succeeded for the commit of this run.

    jobs:
      verify-main-green:
        stage: tag
        secrets: [GOCDNEXT_API_TOKEN]
        uses: ghcr.io/klinux/gocdnext-plugin-check-pipeline-run@v1
        with:
          api-url: https://gocdnext.example.com
          api-token: ${{ GOCDNEXT_API_TOKEN }}
          project: my-app
          pipeline: main
          revision: ${CI_COMMIT_SHA}
          expected-status: success
      create-tag:
        needs: [validate, verify-main-green]</failure></testcase>
    <testcase classname="pipelines.main_never_releases" name="my-org/shop#main (design)"><failure message="A push or merge can trigger a release or change production. Pipeline `main` runs on pushes and changes production with `helm`." type="high">A push or merge can trigger a release or change production
my-org/shop/.gocdnext/main.yaml:40: Pipeline `main` runs on pushes and changes production with `helm`.
How to fix it: In `deploy-preview`, replace `PROD_KUBECONFIG` with non-production credentials. The job deploys only to `shop-preview`. It counts as a production job because its credentials also give access to production.</failure></testcase>
    <testcase classname="pipelines.pr_validates" name="my-org/shop#pr (design)"><failure message="Faulty changes can pass the pull request checks. The vulnerability scan cannot reliably block a change: the exit code for findings is 0." type="high">Faulty changes can pass the pull request checks
my-org/shop/.gocdnext/pr.yaml:29: The vulnerability scan cannot reliably block a change: the exit code for findings is 0.
How to fix it: Make the job fail if the check fails, as in this example.

    jobs:
      trivy:
        stage: build
        uses: ghcr.io/klinux/gocdnext-plugin-trivy@v1
        with: {exit-code: "1"}</failure></testcase>
    <testcase classname="pipelines.production_manual_only" name="my-org/shop#main (design)"><failure message="Production can change automatically, without a decision by a person. A push can start pipeline `main`, which changes production." type="high">Production can change automatically, without a decision by a person
my-org/shop/.gocdnext/main.yaml:4: A push can start pipeline `main`, which changes production.
How to fix it: In `deploy-preview`, replace `PROD_KUBECONFIG` with non-production credentials. The job deploys only to `shop-preview`. It counts as a production job because its credentials also give access to production.</failure></testcase>
    <testcase classname="pipelines.scan_before_publish" name="my-org/shop#release (design)"><failure message="An image can be released before it is scanned and signed. The build publishes `ghcr.io/my-org/shop:v1.4.0` before the image is scanned and signed." type="high">An image can be released before it is scanned and signed
my-org/shop/.gocdnext/release.yaml:67: The build publishes `ghcr.io/my-org/shop:v1.4.0` before the image is scanned and signed.
How to fix it: Push the image with a temporary tag. After the image has been scanned and signed, copy it by digest to
the release tag.

    jobs:
      build:
        with: {tags: "pre-${TAG}"}
      promote:
        stage: promote
        needs: [build, trivy-image, cosign-sign]
        uses: ghcr.io/klinux/gocdnext-plugin-image-copy@v1
        with:
          source: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
          target: ghcr.io/my-org/my-app:${TAG}</failure></testcase>
    <testcase classname="pipelines.scan_blocks" name="my-org/shop#pr/trivy-fs (design)"><failure message="Security scans can miss problems or fail to block them. The scan with trivy in job `trivy-fs` cannot reliably stop the pipeline: the exit code for findings is 0." type="high">Security scans can miss problems or fail to block them
my-org/shop/.gocdnext/pr.yaml:29: The scan with trivy in job `trivy-fs` cannot reliably stop the pipeline: the exit code for findings is 0.
How to fix it: In job `trivy-fs`, set `exit-code` to `1`.

    jobs:
      trivy-fs:
        with:
          exit-code: "1"</failure></testcase>
    <testcase classname="pipelines.production_manual_only" name="my-org/shop#prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production changes only when a person decides it
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="pipelines.failure_notified" name="my-org/shop#prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Failed production pipelines send a notification
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="pipelines.pr_never_publishes" name="my-org/mail#checks.yml/test (design)"/>
    <testcase classname="pipelines.pr_never_publishes" name="my-org/orders#checks.yml/checks (design)"/>
    <testcase classname="pipelines.pr_never_publishes" name="my-org/pay#pr (design)"/>
    <testcase classname="pipelines.pr_never_publishes" name="my-org/site#checks.yml/test (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/mail/.github/workflows/checks.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/mail/.github/workflows/deploy.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/mail/.github/workflows/main.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/mail/.github/workflows/preview.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/mail/.github/workflows/release.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/orders/.github/workflows/checks.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/orders/.github/workflows/release.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/pay/.gocdnext/main.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/pay/.gocdnext/pr.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/pay/.gocdnext/prod.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/pay/.gocdnext/release.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/shop/.github/workflows/translations.yml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/shop/.gocdnext/main.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/shop/.gocdnext/pr.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/shop/.gocdnext/release.yaml (design)"/>
    <testcase classname="pipelines.honoured_keys" name="my-org/site/.github/workflows/checks.yml (design)"/>
    <testcase classname="pipelines.main_green_before_tag" name="my-org/mail#release.yml (design)"/>
    <testcase classname="pipelines.main_green_before_tag" name="my-org/orders#release.yml (design)"/>
    <testcase classname="pipelines.main_green_before_tag" name="my-org/pay#release (design)"/>
    <testcase classname="pipelines.main_never_releases" name="my-org/mail#main.yml (design)"/>
    <testcase classname="pipelines.main_never_releases" name="my-org/pay#main (design)"/>
    <testcase classname="pipelines.main_never_releases" name="my-org/shop#translations.yml (design)"/>
    <testcase classname="pipelines.pr_validates" name="my-org/mail (design)"/>
    <testcase classname="pipelines.pr_validates" name="my-org/orders (design)"/>
    <testcase classname="pipelines.pr_validates" name="my-org/pay#pr (design)"/>
    <testcase classname="pipelines.pr_validates" name="my-org/site (design)"/>
    <testcase classname="pipelines.production_manual_only" name="my-org/mail#deploy.yml (design)"/>
    <testcase classname="pipelines.production_manual_only" name="my-org/orders#release.yml (design)"/>
    <testcase classname="pipelines.production_manual_only" name="my-org/pay#prod (design)"/>
    <testcase classname="pipelines.roles" name="my-org/mail (design)"/>
    <testcase classname="pipelines.roles" name="my-org/orders (design)"/>
    <testcase classname="pipelines.roles" name="my-org/pay (design)"/>
    <testcase classname="pipelines.roles" name="my-org/shop (design)"/>
    <testcase classname="pipelines.roles" name="my-org/site (design)"/>
    <testcase classname="pipelines.scan_before_publish" name="my-org/mail#release.yml (design)"/>
    <testcase classname="pipelines.scan_before_publish" name="my-org/orders#release.yml (design)"/>
    <testcase classname="pipelines.scan_before_publish" name="my-org/pay#release (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/mail#checks.yml/test (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/mail#release.yml/build (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/orders#checks.yml/checks (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/orders#release.yml/build (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/pay#pr/gitleaks (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/pay#pr/trivy-fs (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/pay#release/trivy-image (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/shop#pr/gitleaks (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/shop#release/trivy-image (design)"/>
    <testcase classname="pipelines.scan_blocks" name="my-org/site#checks.yml/test (design)"/>
    <testcase classname="pipelines.failure_notified" name="my-org/mail#deploy.yml (design)"/>
    <testcase classname="pipelines.failure_notified" name="my-org/orders#release.yml (design)"/>
    <testcase classname="pipelines.failure_notified" name="my-org/pay#prod (design)"/>
    <testcase classname="pipelines.failure_notified" name="my-org/shop#main (design)"/>
    <testcase classname="pipelines.definition_drift" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
    <testcase classname="pipelines.production_manual_only" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url or the run history on GitHub, which is not supported">not evaluated: requires sources.gocdnext.url or the run history on GitHub, which is not supported</skipped></testcase>
    <testcase classname="pipelines.reviewed_definition_only" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
  </testsuite>
  <testsuite name="Credentials" tests="87" failures="6" errors="10" skipped="5" timestamp="2026-11-24T14:30:00">
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/smoke-prod (design)"><failure message="Secrets can leak through process lists, logs or image history. Job `smoke-prod` passes secret `PROD_SMOKE_TOKEN` as a command-line argument: `curl -fsS --retry … -H Authorization: Bearer ${PROD_SMOKE_TOKEN} https://shop.example.com/…`." type="high">Secrets can leak through process lists, logs or image history
my-org/shop/.gocdnext/prod.yaml:91: Job `smoke-prod` passes secret `PROD_SMOKE_TOKEN` as a command-line argument: `curl -fsS --retry … -H Authorization: Bearer ${PROD_SMOKE_TOKEN} https://shop.example.com/…`.
How to fix it: Pass the secret through standard input, a file or an environment variable.

Example for docker:

    printf '%s' "$REGISTRY_TOKEN" | docker login ghcr.io -u bot --password-stdin

Example for curl:

    printf 'header = "Authorization: Bearer %s"\n' "$API_TOKEN" |
      curl -fsS --config - https://api.example.com/

Example for goose:

    GOOSE_DRIVER=postgres GOOSE_DBSTRING="$DB_URL" goose -dir migrations up</failure></testcase>
    <testcase classname="credentials.scoped" name="my-org/mail#preview.yml/preview#prod-deployer@my-prod.iam.gserviceaccount.com (design)"><failure message="Unrelated jobs or pull requests can read production secrets. Job `preview` runs for pull requests, so unreviewed code can use the role `prod-deployer@my-prod.iam.gserviceaccount.com`. Production job `deploy.yml/deploy` has the same credential." type="high">Unrelated jobs or pull requests can read production secrets
my-org/mail/.github/workflows/preview.yml:17: Job `preview` runs for pull requests, so unreviewed code can use the role `prod-deployer@my-prod.iam.gserviceaccount.com`. Production job `deploy.yml/deploy` has the same credential.
How to fix it: Give job `preview.yml/preview` a separate role that cannot change production. In the trust policy of `prod-deployer@my-prod.iam.gserviceaccount.com`, accept only production jobs.</failure></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#main/test#PROD_DB_URL (design)"><failure message="Unrelated jobs or pull requests can read production secrets. Job `test` can read `PROD_DB_URL`, but neither changes production nor signs artifacts." type="high">Unrelated jobs or pull requests can read production secrets
my-org/shop/.gocdnext/main.yaml:12: Job `test` can read `PROD_DB_URL`, but neither changes production nor signs artifacts.
How to fix it: Remove `PROD_DB_URL` from the `secrets` list of job `test`, or from the job's template. If a step needs the secret, move it to a job that changes production or signs artifacts. That job must not run for pull requests.</failure></testcase>
    <testcase classname="credentials.trust_condition" name="my-org/shop/infra/trust.tf#google_service_account_iam_member.deployer (design)"><failure message="Unreviewed code can access the cloud account. More than one branch can match the trust policy, because `sub` is not compared with an exact value." type="high">Unreviewed code can access the cloud account
my-org/shop/infra/trust.tf:15: More than one branch can match the trust policy, because `sub` is not compared with an exact value.
How to fix it: Require the subject (`sub`) to match one branch exactly.

    attribute_condition = "assertion.sub == 'project:shop:pipeline:prod:ref_type:branch:ref:main'"</failure></testcase>
    <testcase classname="credentials.workload_identity" name="my-org/shop#main/deploy-preview (design)"><failure message="A leaked deployment secret gives long-term access to production. Job `deploy-preview` authenticates with the long-lived secret `PROD_KUBECONFIG`." type="medium">A leaked deployment secret gives long-term access to production
my-org/shop/.gocdnext/main.yaml:40: Job `deploy-preview` authenticates with the long-lived secret `PROD_KUBECONFIG`.
How to fix it: Log in with an identity token (OIDC) instead of the secret. Your cloud must trust the tokens of your CI
system. You do not need to change your deployment command or its image digest.

    jobs:
      deploy-prod:
        id_tokens:
          CLOUD_TOKEN:
            aud: https://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
        image: ghcr.io/my-org/release-tools:v1
        script:
          - printf '%s' "$CLOUD_TOKEN" &gt; /tmp/token
          - &gt;-
            gcloud iam workload-identity-pools create-cred-config
            projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
            --service-account=deployer@my-prod.iam.gserviceaccount.com
            --credential-source-file=/tmp/token --output-file=/tmp/cloud.json
          - gcloud auth login --cred-file=/tmp/cloud.json
          - gcloud container clusters get-credentials prod --region europe-west1 --project my-prod
          - helm upgrade --install my-app charts/my-app --namespace prod    # your deployment command</failure></testcase>
    <testcase classname="credentials.workload_identity" name="my-org/shop#prod/deploy-prod (design)"><failure message="A leaked deployment secret gives long-term access to production. Job `deploy-prod` authenticates with the long-lived secret `PROD_KUBECONFIG`." type="medium">A leaked deployment secret gives long-term access to production
my-org/shop/.gocdnext/prod.yaml:53: Job `deploy-prod` authenticates with the long-lived secret `PROD_KUBECONFIG`.
How to fix it: Log in with an identity token (OIDC) instead of the secret. Your cloud must trust the tokens of your CI
system. You do not need to change your deployment command or its image digest.

    jobs:
      deploy-prod:
        id_tokens:
          CLOUD_TOKEN:
            aud: https://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
        image: ghcr.io/my-org/release-tools:v1
        script:
          - printf '%s' "$CLOUD_TOKEN" &gt; /tmp/token
          - &gt;-
            gcloud iam workload-identity-pools create-cred-config
            projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
            --service-account=deployer@my-prod.iam.gserviceaccount.com
            --credential-source-file=/tmp/token --output-file=/tmp/cloud.json
          - gcloud auth login --cred-file=/tmp/cloud.json
          - gcloud container clusters get-credentials prod --region europe-west1 --project my-prod
          - helm upgrade --install my-app charts/my-app --namespace prod    # your deployment command</failure></testcase>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/_notify_0 (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Secrets do not appear in process arguments, URLs or image history
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/deploy-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Secrets do not appear in process arguments, URLs or image history
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/migrate-prod (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Secrets do not appear in process arguments, URLs or image history
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/preflight (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Secrets do not appear in process arguments, URLs or image history
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#prod/watch-canary (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Secrets do not appear in process arguments, URLs or image history
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#prod/deploy-prod#PROD_KUBECONFIG (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production secrets are available only to jobs that need them
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#prod/migrate-prod#GOOSE_DBSTRING (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production secrets are available only to jobs that need them
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#prod/smoke-prod#PROD_KUBECONFIG (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production secrets are available only to jobs that need them
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#prod/smoke-prod#PROD_SMOKE_TOKEN (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production secrets are available only to jobs that need them
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.scoped" name="my-org/shop#prod/watch-canary#PROD_KUBECONFIG (design)"><error message="unknown: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys)." type="unknown">Production secrets are available only to jobs that need them
my-org/shop#prod: gocdnext rejects my-org/shop/.gocdnext/prod.yaml, so an earlier version may still be active. Correct line 18 first (pipelines.honoured_keys).</error><system-out>Questions: my-org/shop/.gocdnext/prod.yaml#unread-file.</system-out></testcase>
    <testcase classname="credentials.least_privilege" name="production/User/orders-deployer@my-prod.iam.gserviceaccount.com (implementation)"/>
    <testcase classname="credentials.least_privilege" name="production/User/prod-deployer@my-prod.iam.gserviceaccount.com (implementation)"/>
    <testcase classname="credentials.least_privilege" name="production/prod-shop/ServiceAccount/deployer (implementation)"/>
    <testcase classname="credentials.no_direct_access" name="production (implementation)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/orders#release.yml/notify (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/orders#release.yml/staging (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#main/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#main/build (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#pr/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#prod/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#prod/migrate-prod (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#prod/preflight (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/_notify_1 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/attest-sbom (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/attest-slsa (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/build (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/cosign-sign (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/create-tag (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/deploy-stage (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/github-release (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/promote (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/sbom (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/trivy-image (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/pay#release/verify-main-green (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#main/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#main/build (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#main/deploy-preview (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#main/test (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#pr/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/_notify_0 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/_notify_1 (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/attest-sbom (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/attest-slsa (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/build (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/cosign-sign (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/create-tag (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/deploy-stage (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/github-release (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/promote (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/sbom (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/trivy-image (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#release/verify-main-green (design)"/>
    <testcase classname="credentials.not_on_argv" name="my-org/shop#translations.yml/propose (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#prod/migrate-prod#GOOSE_DBSTRING (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/attest-sbom#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/attest-sbom#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/attest-slsa#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/attest-slsa#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/cosign-sign#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/pay#release/cosign-sign#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#main/deploy-preview#PROD_KUBECONFIG (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/attest-sbom#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/attest-sbom#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/attest-slsa#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/attest-slsa#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/cosign-sign#COSIGN_PASSWORD (design)"/>
    <testcase classname="credentials.scoped" name="my-org/shop#release/cosign-sign#COSIGN_PRIVATE_KEY (design)"/>
    <testcase classname="credentials.trust_condition" name="my-org/orders/infra/database.tf#google_service_account_iam_member.migrator (design)"/>
    <testcase classname="credentials.trust_condition" name="my-org/orders/infra/trust.tf#google_service_account_iam_member.deployer (design)"/>
    <testcase classname="credentials.trust_condition" name="my-org/pay/infra/trust.tf#google_service_account_iam_member.deployer (design)"/>
    <testcase classname="credentials.workload_identity" name="my-org/mail#deploy.yml/deploy (design)"/>
    <testcase classname="credentials.workload_identity" name="my-org/orders#release.yml/deploy (design)"/>
    <testcase classname="credentials.workload_identity" name="my-org/orders#release.yml/migrate (design)"/>
    <testcase classname="credentials.workload_identity" name="my-org/pay#prod/deploy-prod (design)"/>
    <testcase classname="credentials.least_privilege" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="credentials.no_direct_access" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="credentials.auth_enabled" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
    <testcase classname="credentials.rotated" name="* (implementation)"><skipped message="not evaluated: requires `secrets: true` under sources.kubernetes">not evaluated: requires `secrets: true` under sources.kubernetes</skipped></testcase>
    <testcase classname="credentials.server_secrets_rotated" name="* (implementation)"><skipped message="not evaluated: requires sources.gocdnext.url">not evaluated: requires sources.gocdnext.url</skipped></testcase>
  </testsuite>
  <testsuite name="Access" tests="3" failures="1" errors="0" skipped="2" timestamp="2026-11-24T14:30:00">
    <testcase classname="access.two_factor" name="organization/accounts/my-org (implementation)"><failure message="A stolen password is enough to use an account that can change production. 1 account that can change production in `my-org` has no second factor." type="medium">A stolen password is enough to use an account that can change production
https://api.github.example.com/orgs/my-org:20: 1 account that can change production in `my-org` has no second factor.
How to fix it: Ask the holders of the accounts to add a second factor. To list them, run `auditor access`. Then turn on
"Require two-factor authentication" under "Authentication security" in the settings of the organization.</failure></testcase>
    <testcase classname="access.leavers_removed" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="access.reviewed" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
  </testsuite>
  <testsuite name="Audit integrity" tests="19" failures="3" errors="0" skipped="5" timestamp="2026-11-24T14:30:00">
    <testcase classname="audit.cluster_matches_files" name="production/ClusterPolicy/require-cosign-signature (implementation)"><failure message="The cluster has drifted from its manifests. ClusterPolicy `require-cosign-signature` differs from its manifest: `spec.validationFailureActionOverrides[0].namespaces[1]` is prod in the cluster, but is not set in signatures.yaml." type="medium">The cluster has drifted from its manifests
prod-cluster/signatures.yaml:10: ClusterPolicy `require-cosign-signature` differs from its manifest: `spec.validationFailureActionOverrides[0].namespaces[1]` is prod in the cluster, but is not set in signatures.yaml.
How to fix it: Apply the manifest again with `kubectl apply -f FILE`, or update the manifest to match the cluster.
To see all changes first, run `kubectl diff -f FILE`. Flux reverts manual changes automatically, and so
does Argo CD with `selfHeal`.</failure></testcase>
    <testcase classname="audit.cluster_matches_files" name="production/ClusterPolicy/rollouts-only (implementation)"><failure message="The cluster has drifted from its manifests. ClusterPolicy `rollouts-only` is missing from the cluster." type="medium">The cluster has drifted from its manifests
prod-cluster/rollouts.yaml:4: ClusterPolicy `rollouts-only` is missing from the cluster.
How to fix it: Apply the manifest again with `kubectl apply -f FILE`, or update the manifest to match the cluster.
To see all changes first, run `kubectl diff -f FILE`. Flux reverts manual changes automatically, and so
does Argo CD with `selfHeal`.</failure></testcase>
    <testcase classname="audit.waivers_sound" name="organization/waiver/pipelines.pr_never_publishes:my-org/shop#pr (design)"><failure message="A waiver or confirmation is invalid, expired or no longer needed. The waiver for `pipelines.pr_never_publishes` was approved by the person who requested it." type="medium">A waiver or confirmation is invalid, expired or no longer needed
auditor.yaml:65: The waiver for `pipelines.pr_never_publishes` was approved by the person who requested it.
How to fix it: Let another person approve the waiver, and enter their name under `approved_by`.</failure></testcase>
    <testcase classname="audit.containers_accounted" name="production/prod-orders/Rollout/orders (implementation)"/>
    <testcase classname="audit.containers_accounted" name="production/prod-shop/Rollout/shop (implementation)"/>
    <testcase classname="audit.containers_accounted" name="production/prod/Deployment/pay-debug (implementation)"/>
    <testcase classname="audit.containers_accounted" name="production/prod/Rollout/pay (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/ClusterPolicy/require-attestations (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/ImageValidatingPolicy/orders-released-images (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/Namespace/prod (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/Namespace/prod-orders (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/Namespace/prod-shop (implementation)"/>
    <testcase classname="audit.cluster_matches_files" name="production/ValidatingPolicy/orders-rollouts-only (implementation)"/>
    <testcase classname="audit.waivers_sound" name="organization/waiver/digests.no_moving_tags:my-org/shop#release* (design)"/>
    <testcase classname="audit.check_blocks" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="audit.check_required" name="* (implementation)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="audit.deliveries_in_sync" name="* (implementation)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="audit.rules_owned" name="* (design)"><skipped message="not applicable">not applicable</skipped></testcase>
    <testcase classname="audit.ran_on_schedule" name="* (operation)"><skipped message="not evaluated: requires `store` with `every` in auditor.yaml">not evaluated: requires `store` with `every` in auditor.yaml</skipped></testcase>
  </testsuite>
</testsuites>

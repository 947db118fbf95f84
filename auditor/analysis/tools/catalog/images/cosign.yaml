# Cosign
programs: [cosign]
hook: signing.cosign
values:
  other: --annotations --attachment --attachment-tag-prefix --certificate --certificate-chain --certificate-identity
    --certificate-identity-regexp --certificate-oidc-issuer --certificate-oidc-issuer-regexp --fulcio-auth-flow
    --fulcio-url --identity-token --key --mirror --oidc-client-id --oidc-client-secret-file --oidc-issuer
    --oidc-provider --oidc-redirect-url --only --output --output-certificate --output-file --output-payload
    --output-signature --payload --policy --predicate --registry-cacert --registry-client-cert --registry-client-key
    --registry-password --registry-referrers-mode --registry-server-name --registry-token --registry-username
    --rekor-url --sign-container-identity --signing-algorithm --signing-config --slot --timeout
    --timestamp-client-cacert --timestamp-client-cert --timestamp-client-key --timestamp-server-name
    --timestamp-server-url --trusted-root --type -a -o -t
actions:
  sigstore/cosign-installer: {hook: attesting.install_cosign}
examples:
  cosign sign --yes acme/shop:1: {effect: sign}
action_examples:
  - uses: sigstore/cosign-installer@v4
    after: [{run: "cosign sign --yes ghcr.io/my-org/shop:v1.4.0"}]
    effects: {signs: [{target: tag, key: keyless}], formats: [bundle]}

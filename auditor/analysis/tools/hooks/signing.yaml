# Options of programs that sign images. Keep each list sorted.

# Options of cosign with a value. If an option is missing here, auditor reads its value as an argument.
cosign_options:
  - --annotations
  - --attachment
  - --certificate
  - --certificate-chain
  - --certificate-identity
  - --certificate-identity-regexp
  - --certificate-oidc-issuer
  - --certificate-oidc-issuer-regexp
  - --fulcio-url
  - --identity-token
  - --key
  - --oidc-issuer
  - --output
  - --output-certificate
  - --output-signature
  - --payload
  - --policy
  - --predicate
  - --registry-password
  - --registry-username
  - --rekor-url
  - --slot
  - --timeout
  - --type
  - -a
  - -o
  - -t

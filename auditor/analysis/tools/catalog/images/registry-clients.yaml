# Clients that copy and tag images
programs: [crane, gcrane, oras, regctl, skopeo]
hook: docker.images.crane
values:
  other: --authfile --creds --dest-authfile --dest-creds --dest-password --dest-registry-token --dest-tls-verify
    --dest-username --digestfile --format --from-identity-token --from-password --from-username --jobs --multi-arch
    --platform --retry-times --src-authfile --src-creds --src-password --src-registry-token --src-tls-verify
    --src-username --to-identity-token --to-password --to-username -j
lists:
  options of index: --add --annotation --artifact-type --digest --manifest --media-type --output --platform --ref --remove
    --tag -a -m -t
  options of inputs: --password --username -p -u
commands:
  export: {pulls: "{1}", pulls_to: "{2}"}
  artifact get, pull:  # `crane pull IMAGE FILE` extracts nothing
    {when: unless 2, pulls: "{1}", pulls_to: "{--output|-o}"}
  image get-file: {pulls: "{1}", pulls_to: "{3}"}
examples:
  crane ls acme/shop: {effect: none}

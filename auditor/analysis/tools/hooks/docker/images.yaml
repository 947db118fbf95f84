# Options of programs that build and copy images. Keep each list sorted.

# Options with a value of `docker build` and compatible programs.
# If an option is missing here, auditor reads its value as an argument.
build_options:
  - --add-host
  - --annotation
  - --attest
  - --authfile
  - --build-arg
  - --build-context
  - --builder
  - --cache-from
  - --cache-to
  - --cert-dir
  - --creds
  - --digestfile
  - --file
  - --format
  - --iidfile
  - --isolation
  - --label
  - --load-name
  - --memory
  - --metadata-file
  - --network
  - --output
  - --platform
  - --progress
  - --provenance
  - --sbom
  - --secret
  - --ssh
  - --tag
  - --target
  - -f
  - -m
  - -o
  - -t

# Options with a value of crane, skopeo, regctl and oras.
# If an option is missing here, auditor reads its value as an argument.
copy_options:
  - --authfile
  - --creds
  - --dest-creds
  - --dest-tls-verify
  - --digestfile
  - --format
  - --jobs
  - --multi-arch
  - --platform
  - --retry-times
  - --src-creds
  - --src-tls-verify
  - -j

# Options of kaniko with a value. If an option is missing here, auditor reads its value as an argument.
kaniko_options:
  - --build-arg
  - --cache-dir
  - --cache-repo
  - --cache-ttl
  - --context
  - --destination
  - --digest-file
  - --dockerfile
  - --image-name-with-digest-file
  - -c
  - -d
  - -f

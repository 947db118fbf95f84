# Programs that create and read SBOMs. Keep each list sorted.

# Options of Syft with a value. If an option is missing here, auditor reads its value as an argument.
syft_options:
  - --base-path
  - --catalogers
  - --config
  - --enrich
  - --exclude
  - --file
  - --from
  - --key
  - --name
  - --output
  - --override-default-catalogers
  - --parallelism
  - --platform
  - --scope
  - --select-catalogers
  - --source-name
  - --source-supplier
  - --source-version
  - --template
  - -c
  - -o
  - -q
  - -t

# Options of Trivy with a value, for SBOMs. If an option is missing here, auditor reads its value as an argument.
trivy_options:
  - --cache-dir
  - --config
  - --db-repository
  - --format
  - --input
  - --output
  - --password
  - --pkg-types
  - --platform
  - --scanners
  - --severity
  - --skip-dirs
  - --skip-files
  - --timeout
  - --username
  - --vuln-type
  - -c
  - -f
  - -o
  - -s

# Programs that do not modify an SBOM that they get. Other programs may replace it.
# Add a program that only reads its files.
readers:
  - "["
  - "[["
  - cat
  - chmod
  - cosign
  - du
  - echo
  - grep
  - head
  - jq
  - ls
  - mkdir
  - printf
  - rm
  - sha256sum
  - stat
  - tail
  - tee
  - test
  - wc

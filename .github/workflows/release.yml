name: release
on:
  workflow_dispatch:
    inputs:
      version: {type: string, required: true, description: "Version in auditor/__init__.py, such as 1.3.0"}
permissions: {contents: read}
env:
  IMAGE: ghcr.io/${{ github.repository }}
  VERSION: ${{ inputs.version }}
  GH_REPO: ${{ github.repository }}

jobs:
  # A separate job, because the build scripts of Rust crates must not have access to the signing identity.
  page:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: {init-shell: none, generate-run-shell: false}
      - run: |
          .ci/tools uv
          make setup
          PATH=$PWD/.venv/bin:$PATH make verify-page  # the Python of the runner is too old
          .venv/bin/auditor export --demo --sample 5 --output dist/demo-evidence.zip
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: page, path: dist/, if-no-files-found: error}

  build:
    needs: page
    runs-on: ubuntu-24.04
    permissions: {actions: read, contents: read, packages: write, id-token: write, attestations: write}
    outputs:
      digest: ${{ steps.image.outputs.digest }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      # Only a commit of main that passed the workflow `ci` is released.
      - env: {GH_TOKEN: "${{ github.token }}"}
        run: |
          test "$(gh run list --workflow ci.yml --branch main --commit "$GITHUB_SHA" --status success --json databaseId --jq length)" -gt 0
          grep -qx "__version__ = \"$VERSION\"" auditor/__init__.py

      - run: |
          TOOLS=$RUNNER_TEMP/tools .ci/tools uv
          "$RUNNER_TEMP/tools/uv" build --quiet --wheel --out-dir dist
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: page, path: "${{ runner.temp }}/page"}
      - run: cp "$RUNNER_TEMP"/page/{verify.html,verify.html.sha256,demo-evidence.zip} dist/
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: |
            dist/*.whl
            dist/verify.html

      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with: {registry: ghcr.io, username: "${{ github.actor }}", password: "${{ github.token }}"}
      - id: image
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with: {context: ., file: Containerfile, push: true, tags: "ghcr.io/${{ github.repository }}:build-${{ github.run_id }}"}
      - uses: aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0
        with:
          image-ref: ghcr.io/${{ github.repository }}@${{ steps.image.outputs.digest }}
          severity: HIGH,CRITICAL
          ignore-unfixed: true
          exit-code: "1"
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - run: cosign sign --yes "$IMAGE@${{ steps.image.outputs.digest }}"
      - uses: anchore/sbom-action@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
        with:
          image: ghcr.io/${{ github.repository }}@${{ steps.image.outputs.digest }}
          format: cyclonedx-json
          output-file: dist/sbom.cdx.json
          upload-artifact: false
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ghcr.io/${{ github.repository }}
          subject-digest: ${{ steps.image.outputs.digest }}
          sbom-path: dist/sbom.cdx.json
          push-to-registry: true
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ghcr.io/${{ github.repository }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: dist, path: dist/, if-no-files-found: error}

  # Waits for a reviewer. The release contains the files and the image that were scanned, signed and attested.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    environment: release
    permissions: {contents: write, packages: write}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: dist, path: dist}
      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with: {registry: ghcr.io, username: "${{ github.actor }}", password: "${{ github.token }}"}
      - run: docker buildx imagetools create --prefer-index=false --tag "$IMAGE:v$VERSION" "$IMAGE@${{ needs.build.outputs.digest }}"
      - env: {GH_TOKEN: "${{ github.token }}"}
        run: |
          (cd dist && sha256sum --check verify.html.sha256)
          printf 'Image: %s\n\nSHA-256 of verify.html: %s\n' "$IMAGE@${{ needs.build.outputs.digest }}" "$(cut -c1-64 dist/verify.html.sha256)" >notes.md
          gh release create "v$VERSION" --target "$GITHUB_SHA" --notes-file notes.md dist/*

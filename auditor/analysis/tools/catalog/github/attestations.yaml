# Artifact attestations of GitHub
actions:
  actions/attest, actions/attest-sbom, actions/attest-build-provenance: {hook: attesting.attest}
action_examples:
  - uses: actions/attest@v4
    with: &attest-sbom
      subject-name: ghcr.io/my-org/shop
      subject-digest: "${{ steps.push.outputs.digest }}"
      sbom-path: sbom.json
      push-to-registry: true
    before: &push-and-describe
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}
      - uses: anchore/sbom-action@v0
        with:
          image: "ghcr.io/my-org/shop@${{ steps.push.outputs.digest }}"
          format: cyclonedx-json
          output-file: sbom.json
    effects: &sbom-attested
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: [{target: build, body: cyclonedx, source: build, key: keyless, where: registry}]
  - {uses: actions/attest-sbom@v3, with: *attest-sbom, before: *push-and-describe, effects: *sbom-attested}
  - uses: actions/attest-build-provenance@v4
    with: {subject-name: ghcr.io/my-org/shop, subject-digest: "${{ steps.push.outputs.digest }}"}
    before: [{id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: [{target: build, body: provenance v1, key: keyless, where: github}]
  - uses: actions/attest@v4
    with: {subject-checksums: ./out/images.txt, push-to-registry: true}
    files: &goreleaser-file
      .goreleaser.yaml: "{dist: out, docker_digest: {name_template: images.txt}, dockers: [{image_templates: ['ghcr.io/my-org/shop:v1.4.0']}]}"
    before: &release-images [{uses: goreleaser/goreleaser-action@v7, with: {args: release}}]
    effects:
      tag_creations: [{what: release}]
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      attests: [{target: build, body: provenance v1, key: keyless, where: registry}]
  - uses: actions/attest@v4
    with: {subject-checksums: out/images.txt}
    files: *goreleaser-file
    before: *release-images
    effects:
      tag_creations: [{what: release}]
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      attests: null
  - uses: actions/attest@v4
    with: {subject-checksums: out/checksums.txt}
    files: *goreleaser-file
    before: *release-images
    effects:
      tag_creations: [{what: release}]
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
  - uses: actions/attest-build-provenance@v4
    with: {subject-checksums: subjects, push-to-registry: true}
    before:
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}
      - {run: 'echo "${DIGEST#sha256:}  ghcr.io/my-org/shop" > subjects', env: {DIGEST: "${{ steps.push.outputs.digest }}"}}
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: [{target: build, body: provenance v1, key: keyless, where: registry}]
  - uses: actions/attest@v4
    with: {subject-checksums: subjects}
    before: [{id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: null
  - uses: actions/attest@v4
    before: [{id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: null
  - uses: actions/attest@v4
    with: {subject-path: dist/*}
    before: [{id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]

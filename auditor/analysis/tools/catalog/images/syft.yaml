# Syft
programs: [syft]
hook: signing.syft
actions:
  anchore/sbom-action: {hook: attesting.create_sbom}
  anchore/sbom-action/*: none
examples:
  syft acme/shop:1: {effect: none}
action_examples:
  - uses: anchore/sbom-action@v0
    with: {image: "ghcr.io/my-org/shop@${{ steps.push.outputs.digest }}", format: cyclonedx-json, output-file: sbom.json}
    before: [{id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    after:
      - run: "cosign attest --yes --type cyclonedx --predicate sbom.json ghcr.io/my-org/shop@${{ steps.push.outputs.digest }}"
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      attests: [{target: build, body: cyclonedx, source: build, key: keyless, where: registry}]

# Podman
programs: [podman]
hook: docker.client.record_command
traits: [deploying_options]
actions:
  redhat-actions/buildah-build: {hook: building.build_with_buildah, renamed: {tag: tags}}
  redhat-actions/push-to-registry: {hook: building.push_to_registry, renamed: {tag: tags}}
  redhat-actions/podman-login: {hook: logging_in.log_in_to_registry, credentials: "{password} {registry-auth}"}
examples:
  podman build -t acme/shop:1 .: [{effect: build, pushes: false}, {effect: check}]
action_examples:
  - uses: redhat-actions/buildah-build@v2
    with: {image: ghcr.io/my-org/shop, tags: v1.4.0, containerfiles: Containerfile}
    effects: {builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: false}], checks: [{of: build, blocks: true}]}
  - uses: redhat-actions/push-to-registry@v2
    with: {image: shop, tags: v1.4.0, registry: ghcr.io/my-org}
    before: [{uses: redhat-actions/buildah-build@v2, with: {image: shop, tags: v1.4.0, containerfiles: Containerfile}}]
    after: [{run: "cosign sign --yes ghcr.io/my-org/shop@${{ steps.action.outputs.digest }}"}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      signs: [{target: build, key: keyless}]
  - uses: redhat-actions/push-to-registry@v2
    with: {tags: "ghcr.io/my-org/shop:v1.4.0"}
    before: [{uses: redhat-actions/buildah-build@v2, with: {tags: "ghcr.io/my-org/shop:v1.4.0"}}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
  - uses: redhat-actions/push-to-registry@v2
    with:
      image: "${{ steps.build.outputs.image }}"
      tags: "${{ steps.build.outputs.tags }}"
      registry: ghcr.io/my-org
      digestfile: d
    before: [{id: build, uses: redhat-actions/buildah-build@v2, with: {image: shop, tags: v1.4.0}}]
    after: [{run: 'cosign sign --yes "ghcr.io/my-org/shop@$(cat d)"'}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      signs: [{target: build, key: keyless}]
  - uses: redhat-actions/buildah-build@v2
    with: {tags: "ghcr.io/my-org/shop:v1.4.0", build-args: "KEY=${{ secrets.SHOP_KEY }}"}
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: false}]
      checks: [{of: build, blocks: true}]
      disclosures: [{secret: SHOP_KEY, where: image}]
  - uses: redhat-actions/podman-login@v1
    with: {registry: ghcr.io, username: ci, password: "${{ secrets.SHOP_KEY }}"}
    after: [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects: {logins: [registry secret], touches: [{verb: deploy, namespace: prod, images: [tag]}]}

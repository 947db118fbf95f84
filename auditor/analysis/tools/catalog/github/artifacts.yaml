# Actions that upload and download the artifacts of a run
actions:
  actions/upload-artifact: {hook: artifacts.upload}
  actions/upload-artifact/merge: {hook: artifacts.merge}
  actions/download-artifact: {hook: artifacts.download}
  dawidd6/action-download-artifact: {hook: artifacts.download_from_run}
action_examples:
  - uses: actions/upload-artifact@v6
    with: {name: digest, path: digest.txt}
    before:
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}
      - {run: 'echo "${{ steps.push.outputs.digest }}" > digest.txt'}
    after:
      - {uses: actions/download-artifact@v7, with: {name: digest, path: in}}
      - {run: 'cosign sign --yes "ghcr.io/my-org/shop@$(cat in/digest.txt)"'}
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      signs: [{target: build, key: keyless}]
  - uses: actions/upload-artifact/merge@v6
    with: {name: all, pattern: dig*}
    before:
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}
      - {run: 'echo "${{ steps.push.outputs.digest }}" > digest.txt'}
      - {uses: actions/upload-artifact@v6, with: {name: digest, path: digest.txt}}
    after:
      - {uses: actions/download-artifact@v7, with: {name: all, path: in}}
      - {run: 'cosign sign --yes "ghcr.io/my-org/shop@$(cat in/digest.txt)"'}
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      signs: [{target: build, key: keyless}]
  - uses: actions/download-artifact@v7
    with: {name: digest, path: in}
    before:
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "ghcr.io/my-org/shop:v1.4.0"}}
      - {run: 'echo "${{ steps.push.outputs.digest }}" > digest.txt'}
      - {uses: actions/upload-artifact@v6, with: {name: digest, path: digest.txt}}
    after: [{run: 'cosign sign --yes "ghcr.io/my-org/shop@$(cat in/digest.txt)"'}]
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
      signs: [{target: build, key: keyless}]
  - uses: dawidd6/action-download-artifact@v11
    with: {workflow: build.yml, name: digest, path: in}
    after: [{run: 'cosign sign --yes "ghcr.io/my-org/shop@$(cat in/digest.txt)"'}]
    effects: {signs: [{target: unknown, key: keyless}]}

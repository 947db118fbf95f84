# Development Containers
actions:
  devcontainers/ci: {hook: building.build_dev_container, script_after: runcmd}
action_examples:
  # Not recorded: the check `build`.
  - uses: devcontainers/ci@v0.3
    with: {imageName: ghcr.io/my-org/shop, imageTag: v1.4.0}
    effects:
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
  - uses: devcontainers/ci@v0.3
    with: {imageName: ghcr.io/my-org/shop, imageTag: v1.4.0, push: never}
    effects: {builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: false}]}
  - uses: devcontainers/ci@v0.3
    with: {imageName: ghcr.io/my-org/shop, imageTag: v1.4.0, refFilterForPush: refs/heads/images, runCmd: npm test}
    effects: {checks: [{of: tests, blocks: true}], builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: false}]}

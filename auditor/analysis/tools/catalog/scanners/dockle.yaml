# Dockle
actions:
  erzz/dockle-action: {effect: check, check: lint, ignores_failures: exit-code=0}
action_examples:
  - uses: erzz/dockle-action@v1
    with: {image: "ghcr.io/my-org/shop:v1.4.0"}
    effects: {checks: [{of: lint, blocks: true}]}
  - uses: erzz/dockle-action@v1
    with: {image: "ghcr.io/my-org/shop:v1.4.0", exit-code: 0}
    effects: {checks: [{of: lint, blocks: false}]}

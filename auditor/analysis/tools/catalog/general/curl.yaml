# curl. A request with a secret can start a deployment.
programs: [curl]
commands:
  "*": {platform: other, waits: never}
actions:
  jtalk/url-health-check-action: {runs: "curl --fail {url}"}
examples:
  curl -fsS https://shop.example/health: {effect: request}
action_examples:
  - uses: jtalk/url-health-check-action@v4
    with: {url: "https://shop.example/up"}
    before: [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects:
      touches: [{verb: deploy, namespace: prod, images: [tag]}]
      smokes: [{tool: curl}]
      checks: [{of: tests, blocks: true}]

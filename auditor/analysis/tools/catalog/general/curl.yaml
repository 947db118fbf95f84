# curl. A request with a secret can start a deployment.
programs: [curl]
commands:
  "*": {platform: other, waits: never}
examples:
  curl -fsS https://shop.example/health: {effect: request}

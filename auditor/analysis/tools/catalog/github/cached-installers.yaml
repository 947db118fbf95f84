# Actions that install a program and use a cache by default
actions:
  actions/setup-go: {effect: none, lists: {caches_since: "4"}}
  astral-sh/setup-uv: {effect: none, lists: {caches_since: "5"}}
  jdx/mise-action: {effect: none, lists: {caches_since: "1"}}
  oven-sh/setup-bun: {effect: none, lists: {caches_since: "2"}}

# Grafana Tanka
programs: [tk]
commands:
  apply: {platform: other, waits: never}
examples:
  tk apply: {effect: unknown, platform: other, waits: false}

# Cargo Lambda
programs: [cargo lambda]
commands:
  deploy: {platform: source, waits: never}
examples:
  cargo lambda deploy: {effect: unknown, platform: source, waits: false}

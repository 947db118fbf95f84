# Shopify
programs: [shopify]
commands:
  "*": {platform: source, waits: always}
examples:
  shopify deploy: {effect: unknown, platform: source, waits: true}

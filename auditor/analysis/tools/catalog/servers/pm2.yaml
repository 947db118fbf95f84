# PM2
programs: [pm2]
commands:
  "*": {platform: other, waits: never}  # `--wait-ready` also succeeds after its timeout
examples:
  pm2 restart shop: {effect: unknown, platform: other, waits: false}

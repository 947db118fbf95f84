# Laravel Vapor
programs: [vapor]
commands:
  deploy: {platform: source, waits: unless --without-waiting}
examples:
  vapor deploy: {effect: unknown, platform: source, waits: true}
  vapor deploy --without-waiting: {effect: unknown, waits: false}

# Upsun, also under its former name Platform.sh
programs: [upsun, platform]
commands:
  push: {platform: source, waits: unless --no-wait -W}
examples:
  upsun push: {effect: unknown, platform: source, waits: true}
  upsun push --no-wait: {effect: unknown, waits: false}

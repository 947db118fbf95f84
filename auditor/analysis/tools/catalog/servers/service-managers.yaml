# Service managers of Linux
programs: [service, supervisorctl, systemctl]
commands:
  "*": {platform: other, waits: never}
examples:
  service restart shop: {effect: unknown, platform: other, waits: false}

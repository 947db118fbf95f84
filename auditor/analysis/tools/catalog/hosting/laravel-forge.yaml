# Laravel Forge. Atlassian Forge has a program with the same name
programs: [forge]
commands:
  deploy: {platform: source, waits: always}
actions:
  jbrooksuk/laravel-forge-action: {waits: never}
examples:
  forge deploy: {effect: unknown, platform: source, waits: true}

# Claudia.js
programs: [claudia]
commands:
  update: {effect: likely_deploy, platform: source, waits: always}
examples:
  claudia update: {effect: likely_deploy, platform: source, waits: true}

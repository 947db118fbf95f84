# Tencent CloudBase
programs: [tcb]
commands:
  hosting deploy: {platform: source, waits: always}
examples:
  tcb hosting deploy: {effect: unknown, platform: source, waits: true}

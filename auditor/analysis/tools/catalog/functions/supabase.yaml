# Supabase
programs: [supabase]
commands:
  "*": {platform: source, waits: always}
examples:
  supabase deploy: {effect: unknown, platform: source, waits: true}

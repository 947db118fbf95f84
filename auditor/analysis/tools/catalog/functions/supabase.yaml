# Supabase
programs: [supabase]
keys: [SUPABASE_ACCESS_TOKEN, SUPABASE_TOKEN]
commands:
  "*": {platform: source, waits: always}
examples:
  supabase deploy: {effect: unknown, platform: source, waits: true}

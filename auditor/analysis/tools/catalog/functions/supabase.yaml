# Supabase
programs: [supabase]
keys: [SUPABASE_ACCESS_TOKEN, SUPABASE_TOKEN]
lists:
  options: --db-url --password --profile --workdir -p
commands:
  "*": {platform: source, waits: always}
examples:
  supabase deploy: {effect: unknown, platform: source, waits: true}

# Databricks
programs: [databricks]
commands:
  bundle deploy: {platform: source, waits: always}
examples:
  databricks bundle deploy: {effect: unknown, platform: source, waits: true}

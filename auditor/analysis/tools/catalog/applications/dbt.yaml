# dbt
programs: [dbt]
commands:
  build, run: {effect: likely_deploy, platform: source, waits: always}
examples:
  dbt run: {effect: likely_deploy, platform: source, waits: true}

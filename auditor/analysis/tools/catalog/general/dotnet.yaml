# .NET
programs: [dotnet]
lists:
  checking_options of format: --verify-no-changes --check
  options of ef: --configuration --context --framework --output --project --runtime --startup-project -c -o -p -s
defaults: {hook: build_plugins.record_local_image}
wiping:
  ef database drop, ef database update 0: always
examples:
  dotnet format --verify-no-changes: {effect: check, check: lint, blocks: true}
  dotnet format: {effect: none}
  dotnet ef database drop: {effect: migrate, wipe: "ef database drop"}

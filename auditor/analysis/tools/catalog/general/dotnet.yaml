# .NET
programs: [dotnet]
lists:
  checking_options of format: --verify-no-changes --check
defaults: {hook: dotnet.record_local_image}

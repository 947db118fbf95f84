# .NET
programs: [dotnet]
defaults: {hook: dotnet.record_local_image}

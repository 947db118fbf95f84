# Web Deploy for IIS
programs: [msdeploy, msdeploy.exe]
commands:
  "*": {platform: source, waits: "unless -source:recycleApp"}
actions:
  rasmusbuchholdt/simply-web-deploy: {platform: source, waits: never}  # it restarts the application pool
examples:
  msdeploy deploy: {effect: unknown, platform: source, waits: true}
  "msdeploy deploy -source:recycleApp": {effect: unknown, waits: false}

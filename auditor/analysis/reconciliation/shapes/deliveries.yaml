# The shapes of deliveries that each mark needs. Keep each list sorted. `known_shapes.py` explains the paths.

# Parts in which each value must be listed, with the instruction for other values.
closed:
  argocd-cm: Remove this setting, or limit it to objects that are neither workloads nor policies.
  spec.source.helm.parameters.value: Write the value without a variable.
  spec.source.helm.valueFiles: List each values file by its name, without a pattern or a variable.

# Patterns of the paths and values that are known to be safe.
listed:
  - 'argocd-cm\.(accounts|admin|cluster|dex|exec|extension|ga|help|oidc|server|statusbadge|timeout|ui|users|webhook)'
  - 'argocd-cm\.(additionalUrls|application|create|installationID|passwordPattern|repositories|repository|url)'
  - 'argocd-cm\.kustomize\.buildOptions=(\s*--(enable-helm|load-restrictor[ =]\w+))*\s*'
  - 'argocd-cm\.resource\.(compareoptions|customLabels|ignoreResourceUpdatesEnabled|links|respectRBAC|sensitive)'
  - 'argocd-cm\.resource\.customizations\.(actions|health|ignoreResourceUpdates|knownTypeFields|useOpenLibs)'
  - 'argocd-cm\.resource\.exclusions\.(apiGroups|clusters)'
  - 'argocd-cm\.resource\.exclusions\.kinds=(Backup|Cilium\w+|Endpoints|EndpointSlice|Event|Lease|ProviderConfigUsage)'
  - 'argocd-cm\.resource\.exclusions\.kinds=\w+(Report|Request|Review|Run)'
  - 'spec\.source\.helm\.parameters\.value=([^$]|\$(?![\w{]))*'
  - 'spec\.source\.helm\.valueFiles=(\$[\w-]+/)?[^*?\[{$]+'

# The shapes of deliveries that each mark needs. Keep each list sorted. `known_shapes.py` explains the paths.

# Parts in which each value must be listed, with the instruction for other values.
closed:
  spec.source.helm.parameters.value: Write the value without a variable.
  spec.source.helm.valueFiles: List each values file by its name, without a pattern or a variable.

# Patterns of the paths and values that are known to be safe.
listed:
  - 'spec\.source\.helm\.parameters\.value=([^$]|\$(?![\w{]))*'
  - 'spec\.source\.helm\.valueFiles=(\$[\w-]+/)?[^*?\[{$]+'

# ko
programs: [ko]
hook: docker.images.ko
lists:
  options: --image-refs --platform --sbom --tag --tags -f -t
examples:
  ko version: {effect: none}

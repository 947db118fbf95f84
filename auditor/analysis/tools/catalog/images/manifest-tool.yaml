# manifest-tool
programs: [manifest-tool]
hook: docker.images.manifest_tool
values:
  other: --annotations --docker-cfg --password --platforms --tags --target --template --type --username
examples:
  manifest-tool inspect acme/shop:1: {effect: none}

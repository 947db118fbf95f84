# Cloud Native Buildpacks
programs: [pack]
values:
  tags: -t --tag
  other: --builder --buildpack --cache --cache-image --creation-time --default-process --descriptor --env --env-file
    --extension --lifecycle-image --network --path --platform --previous-image --pull-policy --run-image
    --sbom-output-dir --volume --workspace -B -D -b -d -e -p
commands:
  build: {effect: build, images: "{1} {tags}", pushes: with --publish}
  config, inspect, report, version: none
examples:
  pack build acme/shop:1 -B base --publish: [{effect: build, images: "acme/shop:1", pushes: true}, {effect: check}]
  pack rebase acme/shop:1: {effect: unknown}

# BuildKit and Depot, which have the options of `docker buildx`
programs: [buildctl, buildctl-daemonless.sh, depot]
hook: docker.builders.build_like_docker
examples:
  depot build --push -t acme/shop:1 .: [{effect: build, pushes: true}, {effect: check}]

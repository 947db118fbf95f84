# Further programs with the commands of Docker
programs: [buildah, img, nerdctl]
hook: docker.client.record_command
examples:
  nerdctl build -t acme/shop:1 .: [{effect: build, pushes: false}, {effect: check}]

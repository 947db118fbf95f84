# Kaniko
programs: [executor, kaniko]
hook: docker.images.kaniko
examples:
  executor --destination acme/shop:1: [{effect: build, images: "acme/shop:1", pushes: true}, {effect: check}]

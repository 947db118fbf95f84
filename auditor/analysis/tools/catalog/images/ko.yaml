# ko
programs: [ko]
hook: docker.images.ko
examples:
  ko version: {effect: none}

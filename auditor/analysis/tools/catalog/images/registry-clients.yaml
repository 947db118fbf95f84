# Clients that copy and tag images
programs: [crane, gcrane, oras, regctl, skopeo]
hook: docker.images.crane
examples:
  crane ls acme/shop: {effect: none}

# Commands that read a registry. Keep each list sorted.

# Program that can read a digest from a registry -> the subcommands that do.
lookups:
  cosign: triangulate
  crane: digest manifest
  docker: inspect images
  gcrane: digest manifest
  manifest-tool: inspect
  nerdctl: inspect
  oras: resolve manifest
  podman: inspect
  regctl: digest manifest head inspect
  skopeo: inspect

# Owners of actions, images and downloads, in lower case. Keep each list sorted.

# The makers of the CI systems. They are always trusted, because their software runs every job.
platforms: [actions, github, gocdnext, klinux]

# The default of `scope.trusted_owners`: the makers of the clouds, Docker, Helm and Sigstore, with the registries and
# hosts that only they can publish to. `library` contains the official images of Docker Hub.
default_owners: [
  aka.ms, amazon, aws, aws-actions, awscli.amazonaws.com, azure, cloud-builders, cloudflare, digitalocean,
  dl.google.com, dl.k8s.io, docker, download.docker.com, get.docker.com, get.helm.sh, go-containerregistry, google,
  google-github-actions, google.com, googlecloudplatform, helm, kaniko-project, library, mcr.microsoft.com, microsoft,
  packages.cloud.google.com, packages.microsoft.com, projectsigstore, registry.k8s.io, sdk.cloud.google.com, sigstore,
  slsa-framework,
]

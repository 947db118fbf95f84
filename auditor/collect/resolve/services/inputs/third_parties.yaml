# The default of `scope.trusted_owners`: the makers of the clouds, Docker, Helm and Sigstore. A name is trusted only where
# its maker owns it. Write names in lower case, and keep each list sorted.

# The makers of the CI systems. They are always trusted, because their software runs every job.
platform_accounts: [actions, github]

# Their folders in shared registries, and the owners of gocdnext's plugins.
platform_publishers: [actions, github, gocdnext, klinux]

# Accounts on GitHub.
accounts: [
  aws, aws-actions, azure, cloudflare, digitalocean, docker, google, google-github-actions, googlecloudplatform, helm,
  microsoft, sigstore, slsa-framework,
]

# Registries, and folders in shared registries. `library` contains the official images of Docker Hub.
publishers: [
  amazon, aws, azure, cloud-builders, cloudflare, digitalocean, docker, go-containerregistry, google, google.com, helm,
  kaniko-project, library, mcr.microsoft.com, microsoft, projectsigstore, registry.k8s.io, sigstore,
]

# Hosts of downloads.
hosts: [
  aka.ms, awscli.amazonaws.com, dl.google.com, dl.k8s.io, download.docker.com, get.docker.com, get.helm.sh,
  packages.cloud.google.com, packages.microsoft.com, sdk.cloud.google.com,
]

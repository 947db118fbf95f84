# Publishers of widely used images. Their images are third-party unless their name or `scope.production.images` shows
# otherwise. Add a name only if it cannot be the account of an unrelated organization. Keep each list sorted.

# Registries that only their operator can publish to, including their subdomains.
registries: [
  agentgateway.dev, cgr.dev, crunchydata.com, dhi.io, dragonflydb.io, elastic.co, external-secrets.io, fluentbit.io,
  gitea.com, hashicorp.com, istio.io, k8s.gcr.io, k8s.io, kyverno.io, l5d.io, lscr.io, microsoft.com, n8n.io, nvcr.io,
  openshift.org, opensuse.org, oracle.com, rancher.com, redhat.com, redhat.io, redpanda.com, suse.com, upbound.io,
]

# Accounts in Docker Hub, GitHub, Quay and other registries: the first part of the path.
accounts: [
  actions, actualbudget, adguard, alpine, amazon, apache, aquasec, aquasecurity, argoproj, argoprojlabs, atlassian,
  authelia, aws-observability, axllent, bitnami, bitnamilegacy, bitwarden, brancz, cadvisor, calico, ceph, cephcsi,
  chainguard, cilium, clickhouse, cloud-sql-connectors, cloudflare, cloudnative-pg, cloudsql-docker, cockroachdb,
  confluentinc, containrrr, controlplaneio-fluxcd, coredns, coreos, crossplane, curl, curlimages, datadog, datadoghq,
  debezium, dexidp, distroless, docker, dpage, dragonflydb, edoburu, eks, eks-distro, elastic, emberstack, emqx,
  envoyproxy, esphome, external-secrets, falcosecurity, flannel, fluent, fluxcd, forgejo, gethomepage, getmeili,
  getsentry, gitea, gitlab, gitlab-org, goauthentik, goharbor, google, google-containers, google-samples,
  google_containers, grafana, haproxytech, hashicorp, hasura, headlamp-k8s, home-assistant, home-operations,
  homeassistant, hotio, immich-app, intel, istio, itzg, jaegertracing, jellyfin, jenkins, jetstack, jimmidyson,
  k8s-at-home, kedacore, keycloak, kiwigrid, knative-releases, koenkk, kong, kube-vip, kubebuilder, kubernetesui,
  kubevirt, kyverno, linuxserver, litestream, localstack, longhornio, louislam, mailhog, mariadb, metabase,
  metallb, minio, moby, mongodb, mysql, n8nio, natsio, netbox-community, newrelic, nextcloud, nginx, nginxinc, nicolaka,
  nodered, nvidia, oauth2-proxy, oliver006, ollama, onedr0p, open-telemetry, open-webui, openebs, openpolicyagent,
  opensearchproject, openshift, openzipkin, operator-framework, otel, paperless-ngx, percona, pgvector, pihole, plexinc,
  portainer, postgis, projectcontour, prom, prometheus, prometheus-operator, prometheuscommunity, provectuslabs, qdrant,
  qmcgaw, rabbitmqoperator, rancher, rclone, redis, redislabs, redpandadata, renovate, renovatebot, restic, rook,
  selenium, sigstore, sonatype, stakater, strimzi, syncthing, tailscale, tektoncd, temporalio, thanos, timberio,
  timescale, traefik, valkey, vaultwarden, velero, victoriametrics, weaveworks, wiremock, zalando, zitadel,
]

# Official images of Docker Hub. Other names without an account can be placeholders that a tool replaces.
official_images: [
  adminer, alpine, bash, busybox, caddy, cassandra, consul, couchdb, debian, docker, eclipse-mosquitto, elasticsearch,
  ghost, golang, haproxy, httpd, influxdb, kibana, mariadb, memcached, mongo, mysql, nats, neo4j, nextcloud, nginx, node,
  php, postgres, python, rabbitmq, redis, registry, ruby, telegraf, traefik, ubuntu, varnish, wordpress, zookeeper,
]

# Container image for scheduled audits.  It does not run as root and contains policies and engine.
#
#   podman build -t auditor .
#   podman run --rm -v "$PWD:/work:ro" -e GITHUB_TOKEN auditor auditor collect --public > evidence.json
#
# For reproducible builds, pin the base image by digest: --build-arg PYTHON=docker.io/library/python@sha256:...
ARG PYTHON=docker.io/library/python:3.15-slim
ARG GO=docker.io/library/golang:1.27

# Helm from its official source.  Go verifies each module against its public checksum database.
FROM ${GO} AS helm
RUN CGO_ENABLED=0 go install -trimpath -ldflags='-s -w' helm.sh/helm/v4/cmd/helm@v4.3.1

FROM ${PYTHON} AS build
RUN python3 -m venv /uv && /uv/bin/pip install --no-cache-dir --quiet uv
WORKDIR /src
COPY . .
# All extras except `helm`, which is a third-party build.  For a smaller image, use --build-arg EXTRAS=--extra=store
ARG EXTRAS="--extra=dask --extra=keyless --extra=kubernetes --extra=store"
# The commit is read from .git.  In a linked work tree, use --build-arg AUDITOR_BUILD_COMMIT=$(git rev-parse HEAD)
ARG AUDITOR_BUILD_COMMIT=
ENV UV_PROJECT_ENVIRONMENT=/opt/auditor UV_PYTHON_DOWNLOADS=never UV_LINK_MODE=copy
RUN /uv/bin/uv sync --quiet --locked --no-editable --no-cache ${EXTRAS} && echo image >/opt/auditor/auditor-installation

FROM ${PYTHON}
COPY --from=build /opt/auditor /opt/auditor
COPY --from=helm /go/bin/helm /usr/local/bin/helm
# Pipelines use Git to fetch missing history.  auditor does not run it.
RUN apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --create-home auditor
# In gocdnext, the files of a job belong to root.  Use --build-arg USER=0
ARG USER=10001
USER ${USER}
ENV PATH=/opt/auditor/bin:$PATH PYTHONDONTWRITEBYTECODE=1
WORKDIR /work
CMD ["auditor", "audit"]

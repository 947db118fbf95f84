# Container image for scheduled audits.  It does not run as root and contains policies and engine.
#
#   podman build -t auditor .
#   podman run --rm -v "$PWD:/work:ro" -e GITHUB_TOKEN auditor auditor collect --public > evidence.json
#
# For reproducible builds, pin the base image by digest: --build-arg PYTHON=docker.io/library/python@sha256:...
ARG PYTHON=docker.io/library/python:3.13-slim

FROM ${PYTHON} AS build
RUN python3 -m venv /uv && /uv/bin/pip install --no-cache-dir --quiet uv
WORKDIR /src
COPY . .
# Helm needs 250 MB.  Without charts, use --build-arg EXTRAS=--extra=store
ARG EXTRAS=--extra=all
# The commit is read from .git.  In a linked work tree, use --build-arg AUDITOR_BUILD_COMMIT=$(git rev-parse HEAD)
ARG AUDITOR_BUILD_COMMIT=
ENV UV_PROJECT_ENVIRONMENT=/opt/auditor UV_PYTHON_DOWNLOADS=never UV_LINK_MODE=copy
RUN /uv/bin/uv sync --quiet --locked --no-editable --no-cache ${EXTRAS} && echo image >/opt/auditor/auditor-installation

FROM ${PYTHON}
COPY --from=build /opt/auditor /opt/auditor
# Pipelines use Git to fetch missing history.  auditor does not run it.
RUN apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 10001 --create-home auditor
# In gocdnext, the files of a job belong to root.  Use --build-arg USER=0
ARG USER=10001
USER ${USER}
ENV PATH=/opt/auditor/bin:$PATH PYTHONDONTWRITEBYTECODE=1
WORKDIR /work
CMD ["auditor", "audit"]

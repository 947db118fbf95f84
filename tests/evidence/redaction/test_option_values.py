"""The value of an option is not stored as the image, release or folder of a command."""

import pytest

from tests.helpers.workflows import read_job


@pytest.mark.parametrize(
    "command",
    [
        "trivy image --token walrus --custom-headers X:walrus --server https://walrus.example.com ghcr.io/acme/app:1",
        "grype --name walrus ghcr.io/acme/app:1",
        "cosign sign --registry-token walrus --oidc-client-id walrus ghcr.io/acme/app:1",
        "skopeo copy --src-registry-token walrus docker://ghcr.io/acme/app:1 docker://ghcr.io/acme/app:2",
        "argocd app sync --header X:walrus shop",
        "helm upgrade --post-renderer-args walrus shop ./chart",
        "gitleaks detect --report-template walrus",
    ],
)
def test_the_value_of_an_option_is_no_operand(tmp_path, command):
    assert "walrus" not in repr(read_job(tmp_path, command))

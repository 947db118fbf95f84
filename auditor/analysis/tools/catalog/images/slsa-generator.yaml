# The generator of provenance of the SLSA project
actions:
  slsa-framework/slsa-github-generator/.github/workflows/generator_container_slsa3.yml:
    {hook: attesting.generate_provenance, ignores_failures: continue-on-error=true}
action_examples:
  - uses: slsa-framework/slsa-github-generator/.github/workflows/generator_container_slsa3.yml@v2.1.0
    with:
      image: ghcr.io/my-org/shop
      digest: "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
      registry-username: ci
    effects: {attests: [{target: literal, body: provenance v0.2, key: keyless, where: registry}]}

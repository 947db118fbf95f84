# What the registry of the demo's organisation holds.  `pay` was built from the commit of pull request 12.
ghcr.io/my-org/pay:
  - {image: v1.4.0}
  - {sign: v1.4.0}
  - {attest: v1.4.0, what: sbom, lists: {log4j-core: 2.24.3, jackson-databind: 2.18.2, postgresql: 42.7.4}}
  - attest: v1.4.0
    what: provenance
    with:
      source: https://github.com/my-org/pay
      commit: b6201498112989968fcb8dd850e36a9007c6c9c5
      run: https://gocdnext.example.com/runs/4711
# `shop` was released with an SBOM and provenance that say nothing, and its tag was pushed again by hand.
ghcr.io/my-org/shop:
  - {image: v1.4.0, named: released}
  - {sign: released}
  - {attest: released, what: sbom, with: {components: 0}}
  - {attest: released, what: provenance, says: {}}
  - {image: v1.4.0, named: by hand}
  - {sign: by hand, key: rogue}
# GitHub Actions built `mail` from the commit of pull request 3.
ghcr.io/my-org/mail:
  - {image: v2.3.0}
  - {sign: v2.3.0}
  - {attest: v2.3.0, what: sbom}
  - attest: v2.3.0
    what: provenance
    with:
      builder: https://github.com/my-org/mail/.github/workflows/release.yml@refs/heads/main
      source: https://github.com/my-org/mail
      commit: acbdd7c7c85f58a6bb6d4810de47bdbaa4e049b6
      run: https://github.example.com/my-org/mail/actions/runs/5003/attempts/1
# The release workflow of `orders` built it from the commit of pull request 3. As for `mail`, the release key replaces
# the keyless signatures, because verify.html cannot verify those in the evidence bundle of the demo.
ghcr.io/my-org/orders:
  - {image: v1.1.0}
  - {sign: v1.1.0}
  - {attest: v1.1.0, what: sbom}
  - attest: v1.1.0
    what: provenance
    kind: https://slsa.dev/provenance/v0.2
    says:
      builder:
        id: https://github.com/slsa-framework/slsa-github-generator/.github/workflows/generator_container_slsa3.yml@refs/tags/v2.1.0
      buildType: https://github.com/slsa-framework/slsa-github-generator/container@v1
      invocation:
        configSource:
          uri: git+https://github.com/my-org/orders@refs/heads/main
          digest: {sha1: 44c9815ca61df2f673771f0bc87e42e862b604b3}
          entryPoint: .github/workflows/release.yml
      metadata: {buildInvocationID: 5002-1}

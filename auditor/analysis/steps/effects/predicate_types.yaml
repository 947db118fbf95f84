# The predicate types of cosign. Keep each list sorted.

# Short name -> predicate type in the statement. Other names are used unchanged.
cosign_types:
  custom: "https://cosign.sigstore.dev/attestation/v1"
  cyclonedx: "https://cyclonedx.org/bom"
  link: "https://in-toto.io/Link/v1"
  openvex: "https://openvex.dev/ns"
  slsaprovenance: "https://slsa.dev/provenance/v0.2"
  slsaprovenance02: "https://slsa.dev/provenance/v0.2"
  slsaprovenance1: "https://slsa.dev/provenance/v1"
  spdx: "https://spdx.dev/Document"
  spdxjson: "https://spdx.dev/Document"
  vuln: "https://cosign.sigstore.dev/attestation/vuln/v1"

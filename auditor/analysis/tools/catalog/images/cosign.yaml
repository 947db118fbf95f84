# Cosign
programs: [cosign]
hook: signing.cosign
examples:
  cosign sign --yes acme/shop:1: {effect: sign}

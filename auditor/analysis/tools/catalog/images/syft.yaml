# Syft
programs: [syft]
hook: signing.syft
examples:
  syft acme/shop:1: {effect: none}

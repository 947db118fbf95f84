# Notation
programs: [notation]
hook: signing.notation
examples:
  notation sign acme/shop:1: {effect: sign}

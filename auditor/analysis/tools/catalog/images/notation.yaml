# Notation
programs: [notation]
hook: signing.notation
lists:
  options: --id --key --plugin --signature-format -k -p -u
examples:
  notation sign acme/shop:1: {effect: sign}

"use strict"; // this is the first file of the script

// Text that lazy_rows.py compressed: DEFLATE (RFC 1951) in Base64.  Browsers have a decompressor too, but one that answers later, when a page may be on paper already.
function inflate(text) {
  const data = Uint8Array.from(atob(text), (sign) => sign.charCodeAt(0));
  let out = new Uint8Array(data.length * 16);
  let end = 0;
  let next = 0; // of data
  let buffer = 0;
  let buffered = 0;

  function bits(count) {
    for (; buffered < count; buffered += 8) buffer |= data[next++] << buffered;
    const value = buffer & ((1 << count) - 1);
    buffer >>>= count;
    buffered -= count;
    return value;
  }
  function room(more) {
    if (end + more <= out.length) return;
    const wider = new Uint8Array((end + more) * 2);
    wider.set(out);
    out = wider;
  }
  // A Huffman code is told by the length of each symbol's code: how many there are of each length, and the symbols in the order of their codes.
  function huffman(lengths) {
    const counts = new Uint16Array(16);
    for (const length of lengths) if (length) counts[length]++;
    const symbols = [...lengths.keys()].filter((symbol) => lengths[symbol]).sort((a, b) => lengths[a] - lengths[b] || a - b);
    return { counts, symbols };
  }
  function symbol({ counts, symbols }) {
    let code = 0; // what was read, less the first code of this length
    let before = 0;
    for (let length = 1; length < 16; length++) {
      code += bits(1);
      if (code < counts[length]) return symbols[before + code];
      code = (code - counts[length]) * 2;
      before += counts[length];
    }
    throw new Error("no such code");
  }
  function codes() {
    const literals = bits(5) + 257;
    const distances = bits(5) + 1;
    const own = new Array(19).fill(0);
    const given = bits(4) + 4;
    for (const place of [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15].slice(0, given)) own[place] = bits(3);
    const code = huffman(own);
    const lengths = [];
    while (lengths.length < literals + distances) {
      const length = symbol(code);
      if (length < 16) lengths.push(length);
      else {
        const again = length === 16 ? lengths.at(-1) : 0;
        for (let times = length === 16 ? bits(2) + 3 : length === 17 ? bits(3) + 3 : bits(7) + 11; times; times--) lengths.push(again);
      }
    }
    return [huffman(lengths.slice(0, literals)), huffman(lengths.slice(literals))];
  }
  function block(literals, distances) {
    for (let found = symbol(literals); found !== 256; found = symbol(literals)) {
      room(258);
      if (found < 256) {
        out[end++] = found;
        continue;
      }
      const step = found - 257;
      const wide = step < 8 || step === 28 ? 0 : (step >> 2) - 1;
      const length = step === 28 ? 258 : (step < 8 ? step : (4 + (step & 3)) << wide) + 3 + bits(wide);
      const far = symbol(distances);
      const wider = far < 4 ? 0 : (far >> 1) - 1;
      const distance = (far < 4 ? far : (2 + (far & 1)) << wider) + 1 + bits(wider);
      for (const stop = end + length; end < stop; end++) out[end] = out[end - distance];
    }
  }

  for (let last = 0; !last;) {
    last = bits(1);
    const kind = bits(2);
    if (kind === 2) block(...codes());
    else if (kind === 1) block(huffman(Array.from({ length: 288 }, (_, n) => (n < 144 ? 8 : n < 256 ? 9 : n < 280 ? 7 : 8))), huffman(new Array(30).fill(5)));
    else {
      buffer = buffered = 0;
      const length = data[next] | (data[next + 1] << 8);
      room(length);
      out.set(data.subarray(next + 4, next + 4 + length), end);
      next += 4 + length;
      end += length;
    }
  }
  return new TextDecoder().decode(out.subarray(0, end));
}

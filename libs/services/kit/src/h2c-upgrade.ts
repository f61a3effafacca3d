// Node's HTTP/2 server cannot adopt the request of an upgrade, so the request is rewritten as the frames of stream 1.

const FRAME_BYTES_MAX = 16_384;
const DATA = 0;
const HEADERS = 1;
const END_STREAM = 1;
const END_HEADERS = 4;
const HOP_BY_HOP = /^(?:connection|upgrade|http2-settings|keep-alive|proxy-connection|te|host)$/;

/**
 * The frames for the first bytes of a connection, if these are one whole small request with `Upgrade: h2c`. Any other
 * request is served with HTTP/1.1, because a server may ignore the header.
 */
export function framesOfUpgrade(bytes: Buffer): Buffer | undefined {
  const end = bytes.indexOf("\r\n\r\n");
  if (end < 0 || bytes.length > FRAME_BYTES_MAX / 2) return undefined;
  const [first, ...lines] = bytes.toString("latin1", 0, end).split("\r\n");
  const [, method, path] = /^([A-Z]+) (\S+) HTTP\/1\.1$/.exec(first!) ?? [];
  const fields = lines.map((line): [string, string] => {
    const colon = line.indexOf(":");
    return [line.slice(0, Math.max(0, colon)).toLowerCase(), line.slice(colon + 1).trim()];
  });
  const headers = new Map(fields);
  const body = bytes.subarray(end + 4);
  const isWhole = !headers.has("transfer-encoding") && Number(headers.get("content-length") ?? 0) === body.length;
  if (method === undefined || !isWhole || headers.get("upgrade") !== "h2c" || !headers.has("http2-settings")) {
    return undefined;
  }
  const pseudo = { ":method": method, ":scheme": "http", ":path": path!, ":authority": headers.get("host") ?? "" };
  const all = [...Object.entries(pseudo), ...fields.filter(([name]) => !HOP_BY_HOP.test(name))];
  // Literals without indexing (RFC 7541, section 6.2.2) leave the table as the client expects it.
  const block = Buffer.concat(all.flatMap(([name, value]) => [Buffer.of(0), literal(name), literal(value)]));
  return Buffer.concat([frame(HEADERS, END_HEADERS, block), frame(DATA, END_STREAM, body)]);
}

/** Encodes an HPACK string without Huffman coding. Its length is an integer with a 7-bit prefix (RFC 7541, section 5). */
function literal(text: string): Buffer {
  const length = [Math.min(127, text.length)];
  for (let rest = text.length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
    length.push(rest < 128 ? rest : (rest & 127) | 128);
  }
  return Buffer.concat([Buffer.from(length), Buffer.from(text, "latin1")]);
}

/** An HTTP/2 frame of stream 1. Its header has the length (3 bytes), the type, the flags and the stream id (4 bytes). */
function frame(type: number, flags: number, payload: Buffer): Buffer {
  const header = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 1);
  header.writeUIntBE(payload.length, 0, 3);
  return Buffer.concat([header, payload]);
}

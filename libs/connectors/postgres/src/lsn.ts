/** A position in the write-ahead log (WAL). Unit: bytes. A number is exact for the first 8 PiB. */
export type Lsn = number;

const HIGH = 2 ** 32;

/** Parses PostgreSQL's notation, such as `16/B374D848`. */
export function parseLsn(text: string): Lsn {
  const [high, low] = text.split("/") as [string, string];
  return lsnOf(parseInt(high, 16), parseInt(low, 16));
}

export function formatLsn(lsn: Lsn): string {
  return `${Math.floor(lsn / HIGH).toString(16)}/${(lsn % HIGH).toString(16)}`.toUpperCase();
}

export function readLsn(bytes: Buffer, at: number): Lsn {
  return lsnOf(bytes.readUInt32BE(at), bytes.readUInt32BE(at + 4));
}

function lsnOf(high: number, low: number): Lsn {
  if (high >= 2 ** 21)
    throw new Error("The server's WAL position is beyond 2^53, which the connector does not support.");
  return high * HIGH + low;
}

import { Lent, type Piece } from "@moldau/base";

/**
 * A parcel is a run of bytes after a header of four bytes, big-endian: its length, and in the highest bit whether the receiver only
 * passes it on to another socket. A header with the length 0 is a keep-alive.
 */
export const HEADER_BYTES = 4;
const PASSED_ON = 2 ** 31;

export interface ParcelHeader {
  /** Unit: bytes. */
  readonly length: number;
  /** The receiver does not look at the bytes, so it may leave them in the kernel. */
  readonly isPassedOn: boolean;
}

export interface OutgoingParcel extends ParcelHeader {
  readonly pieces: readonly Piece[];
}

/**
 * A parcel that has arrived. `giveBack` frees the memory or the kernel pipes of its pieces; for a parcel that is passed on, that
 * call is required.
 */
export class ReceivedParcel extends Lent {
  /** One piece of memory, unless the parcel is passed on. */
  readonly pieces: Piece[] = [];

  constructor(readonly length: number) {
    super();
  }
}

export function writeHeader({ length, isPassedOn }: ParcelHeader): Buffer {
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  header.writeUInt32BE(isPassedOn ? PASSED_ON + length : length);
  return header;
}

export function readHeader(header: Buffer): ParcelHeader {
  const value = header.readUInt32BE();
  return { length: value & (PASSED_ON - 1), isPassedOn: value >= PASSED_ON };
}

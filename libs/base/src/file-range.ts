/**
 * Bytes of an open file that are sent without reading them into the process's memory (`sendfile`). The creator keeps the file
 * open and the bytes unchanged until it is notified that they were sent.
 */
export class FileRange {
  constructor(
    /** The descriptor of the open file. */
    readonly descriptor: number,
    /** The position of the first byte. Unit: bytes. */
    readonly position: number,
    /** Unit: bytes. */
    readonly length: number,
  ) {}
}

/** A part of an outgoing message. */
export type Piece = Uint8Array | FileRange;

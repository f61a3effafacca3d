// Calls between two processes travel as frames on a gRPC stream. Large records bypass it on a second connection, the bulk
// lane, as parcels: one run of bytes for each partition. This file moves the records of a message out of its frame into
// parcels, and puts them back at the receiver. A parcel that is passed on goes from a gateway's lane to a client's socket
// without being read into memory.
import { FileRange, type Piece } from "@moldau/base";
import {
  type AppendPartition,
  type Codec,
  codecs,
  frameAround,
  type FrameHead,
  type LocalReadResult,
  type Outgoing,
  type Parcel,
} from "@moldau/contracts";
import type { OutgoingParcel, ReceivedParcel } from "@moldau/net";

/** A partition's records stay in the frame if they are shorter: a parcel costs a system call. Unit: bytes. */
export const PARCEL_BYTES_MIN = 8 * 1024;
/** All records of a message stay in the frame if its parcels would be shorter together. Unit: bytes. */
export const BULK_BYTES_MIN = 32 * 1024;
/** Shorter records are cheaper to copy than to pass through a kernel pipe. Unit: bytes. */
const PASSED_ON_BYTES_MIN = 128 * 1024;

/** Gets the parcels of a frame; undefined if they will never arrive. */
export type Claimant = (parcels: ReceivedParcel[] | undefined) => void;

/** What the ends of a pipe need of a `BulkLane`. */
export interface Lane {
  readonly number: number;
  readonly isOpen: boolean;
  readonly sendsFiles: boolean;
  send(parcels: readonly OutgoingParcel[], done?: () => void): void;
  claim(listed: readonly Parcel[], claimant: Claimant): void;
}

/** A frame that is ready to be sent, and the records that travel beside it. */
export interface Packed {
  readonly frame: Outgoing;
  readonly beside: { readonly lane: Lane; readonly parcels: readonly OutgoingParcel[] } | undefined;
  /** The size of the frame and the records together. Unit: bytes. */
  readonly length: number;
}

/** Where the records are in one of a message's `partitions`. */
interface RecordsField<P> {
  get(partition: P): readonly Piece[];
  /** A copy without records: the message belongs to its sender. */
  without(partition: P): P;
  set(partition: P, pieces: Piece[]): void;
}

const NO_BYTES = new Uint8Array(0);
const isInMemory = (piece: Piece): piece is Uint8Array => !(piece instanceof FileRange);

const ofAppends: RecordsField<AppendPartition> = {
  get: ({ records }) => [records],
  without: (partition) => ({ ...partition, records: NO_BYTES }),
  set: (partition, [records]) => (partition.records = records as Uint8Array),
};

const ofReads: RecordsField<LocalReadResult> = {
  get: ({ records, recordsInFile }) => (recordsInFile === undefined ? records : [recordsInFile]),
  without: (result) => Object.assign({}, result, { records: [], recordsInFile: undefined }),
  set(result, pieces) {
    if (pieces.every(isInMemory)) result.records = pieces;
    else result.recordsPassedOn = pieces;
  },
};

const fields = new Map<unknown, RecordsField<unknown>>([
  [codecs.AppendRequest, ofAppends],
  [codecs.ReadReply, ofReads],
]);

type WithPartitions = { partitions: unknown[] };

/** Wraps a frame that has no parcels. */
export function alone(frame: Outgoing): Packed {
  return { frame, beside: undefined, length: frame.length };
}

/**
 * Makes the frame of a message, and takes the records out of it if that is worth it. It lists them in `head`, whose `passesOn` applies to
 * a reply. Throws if the message cannot be encoded.
 */
export function pack(head: FrameHead, codec: Codec<unknown>, message: unknown, lane: Lane | undefined): Packed {
  const field = lane && fields.get(codec);
  if (lane === undefined || field === undefined) return alone(frameAround(head, codec, message));
  const whole = message as WithPartitions;
  const parcels: (OutgoingParcel & Parcel)[] = [];
  whole.partitions.forEach((partition, index) => {
    const pieces = field.get(partition);
    const length = lengthOf(pieces);
    if (length < PARCEL_BYTES_MIN) return;
    parcels.push({ index, length, pieces, isPassedOn: head.passesOn && length >= PASSED_ON_BYTES_MIN });
  });
  const bulkBytes = lengthOf(parcels);
  const isWorthIt = lane.isOpen && bulkBytes >= BULK_BYTES_MIN;
  // Ranges of files can travel only on the lane. If it has closed since the read, the caller never gets them, and fails the call.
  if (!isWorthIt && parcels.every(({ pieces }) => pieces.every(isInMemory))) {
    return alone(frameAround(head, codec, message));
  }
  const partitions = whole.partitions.slice();
  for (const { index } of parcels) partitions[index] = field.without(partitions[index]);
  head.bulkLane = lane.number;
  head.parcels = parcels;
  const frame = frameAround(head, codec, { ...whole, partitions });
  return { frame, beside: { lane, parcels }, length: frame.length + bulkBytes };
}

/** Decodes a frame's message and puts the records back. Throws if it is malformed. */
export function unpack(
  frame: { readonly payload: Uint8Array; readonly parcels: readonly Parcel[] },
  codec: Codec<unknown>,
  parcels: readonly ReceivedParcel[],
  passesOn = false,
): unknown {
  const message = codec.decode(frame.payload);
  if (frame.parcels.length === 0) return message;
  frame.parcels.forEach(({ index }, i) => {
    const field = fields.get(codec);
    const partition = field && (message as WithPartitions).partitions[index];
    const { pieces } = parcels[i]!;
    if (partition === undefined) throw new Error(`a parcel for partition ${index}, which the message does not have`);
    if (!passesOn && !pieces.every(isInMemory)) throw new Error("a parcel to pass on, for a caller that reads it");
    field!.set(partition, pieces);
  });
  return message;
}

export function lengthOf(parts: readonly { readonly length: number }[]): number {
  let length = 0;
  for (const part of parts) length += part.length;
  return length;
}

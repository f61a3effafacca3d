import { codecs, type FrameHead, type FrameKind, type Outgoing } from "@moldau/contracts";
import { type Claimant, type Lane, lengthOf } from "../bulk/packing";

/**
 * What both ends of a pipe share. A pipe is one long-lived bidirectional stream that carries the calls of one process to one service
 * of another, as frames.
 *
 *   caller                             answerer
 *   HELLO window for replies   ->      HELLO window for requests, of each method
 *   REQUEST id method payload  ->      called in the order of arrival
 *                              <-      REPLY id payload | ERROR id text, in any order
 *   CANCEL id                  ->      the call's signal aborts; it is still answered, by an empty ERROR
 *   CREDIT bytes               ->      replies that the caller has read
 *   PING                       ->      if the server's HTTP/2 pings do not arrive, or wait behind data
 *                              <-      PONG, at once
 *   BUNDLE frames              <->     small frames in one message
 *
 * Memory is bounded in both directions. Requests: each method is a flow of its own, in order, with at most a window (and one message)
 * unanswered. So a follower's reads never wait behind the appends that wait for those reads. The response to a request frees its part of
 * the window; that needs no frame. Replies: the answerer sends a window (and one message) more than CREDIT has confirmed, and handles
 * no further request while a window of replies waits. Each end knows the longest frame that the other accepts, and rejects a longer one
 * itself: the other end would close the stream, with all its calls. A HELLO with a window of zero announces that the answerer stops:
 * no further request is sent, and those in progress are answered.
 *
 * Records may travel beside their frame, on a bulk lane (`bulk/bulk-lane.ts`). They count as part of it, and it is handled when they
 * have arrived. If they never do, a reply fails its call; a request ends the pipe, so that no later request overtakes it.
 *
 * `connections/liveness.ts` describes how silence is noticed.
 */

/** The connection of one end to the other. The transport calls `receive` and `closed` of its end. */
export interface PipeTransport {
  /**
   * Sends a frame, whose message must not change until it is sent. Calls `copied` when its memory is no longer read; if the
   * stream breaks before, perhaps never. The frame may wait `lingerMs` for further ones.
   */
  send(frame: Outgoing, copied?: () => void, lingerMs?: number): void;
  /** Neither a received frame nor a view of it is used any more. */
  giveBack?(frame: Uint8Array): void;
  /** Closes the stream, without calling `closed`. */
  close(): void;
  /** Absent if this pipe never has a bulk lane. */
  readonly bulk?: BulkEnd | undefined;
}

/** Where an end of a pipe gets its bulk lane. */
export interface BulkEnd {
  /** The latest bulk lane, which may have closed. */
  readonly lane: Lane | undefined;
  /** A large message has passed without a lane. */
  wanted?(): void;
  /** The pipe has closed. */
  close(): void;
}

/** The bulk lane that a frame names, if this end still has it. */
export function laneOf({ bulk }: PipeTransport, { bulkLane }: FrameHead): Lane | undefined {
  return bulk?.lane?.number === bulkLane ? bulk.lane : undefined;
}

/** Calls `claimant` when the parcels of a frame have arrived or are lost; at once if it has none. */
export function claimParcels(transport: PipeTransport, frame: FrameHead, claimant: Claimant): void {
  if (frame.parcels.length === 0) return claimant(NO_PARCELS);
  const lane = laneOf(transport, frame);
  if (lane === undefined) claimant(undefined);
  else lane.claim(frame.parcels, claimant);
}

/** The window of each direction. */
export const PIPE_WINDOW_BYTES = 16 * 1024 * 1024;

/** The longest frame for an end that does not give a limit. */
export const FRAME_BYTES_MAX = 128 * 1024 * 1024;
/** The most credit that a caller can give, whatever its window: this much is sent to a caller that does not read. */
export const CREDIT_BYTES_MAX = 4 * PIPE_WINDOW_BYTES;

/** Added to the length of each frame, so that a window also bounds the number of small calls. */
const CALL_OVERHEAD_BYTES = 256;

export function frameCost(frame: { readonly length: number }): number {
  return frame.length + CALL_OVERHEAD_BYTES;
}

/** The cost of a frame that has arrived, with its parcels. */
export function receivedCost(bytes: Uint8Array, { parcels }: FrameHead): number {
  return frameCost(bytes) + lengthOf(parcels);
}

const none: never[] = [];
export const NO_PARCELS: never[] = none;
const nothing = new Uint8Array(0);

/** A frame without a message. */
export function controlFrame(
  kind: FrameKind,
  fields: { correlationId?: number; creditBytes?: number; error?: string },
): Outgoing {
  const { correlationId = 0, creditBytes = 0, error = "" } = fields;
  const head = Object.assign(headOf(kind, correlationId), { creditBytes, error });
  return codecs.Frame.prepare({ payload: nothing, ...head });
}

/** The header of a frame. It always has all fields, in one order, so that V8 sees a single object shape. */
export function headOf(
  kind: FrameKind,
  correlationId: number,
  method = "",
  deadlineMs = 0,
  traceparent = "",
): FrameHead {
  return {
    correlationId,
    kind,
    method,
    deadlineMs,
    traceparent,
    creditBytes: 0,
    error: "",
    bulkLane: 0,
    parcels: none,
    passesOn: false,
    frames: none,
  };
}

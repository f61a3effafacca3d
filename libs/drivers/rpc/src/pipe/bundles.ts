// A pipe is one long-lived gRPC stream that carries all calls to a service as frames. A bundle is a frame that contains
// several others. A caller may allow its frame to linger: to wait some milliseconds for more frames, as with a producer's
// `linger.ms`.
import { timerMs } from "@moldau/base";
import { bundleAround, FrameKind, type Outgoing } from "@moldau/contracts";
import { CoalescedWrite } from "@moldau/net";
import { headOf, type PipeTransport } from "./pipe";

/** Metadata key, in both directions: its sender understands BUNDLE frames. */
export const BUNDLES_KEY = "moldau-bundles";

/** Longer frames are sent alone: few of them would fit into a bundle. Unit: bytes. */
const FRAME_BYTES_MAX = 12 * 1024;
/** Longer frames do not wait for later turns. Unit: bytes. */
const LINGERING_BYTES_MAX = 4 * 1024;
/** This is below LARGE_BYTES, because the frames of a bundle share its memory, which therefore must not be pooled. Unit: bytes. */
const BUNDLE_BYTES_MAX = 24 * 1024;
/** Tag and length of a frame in a bundle. */
const FRAME_OVERHEAD_BYTES = 3;
/** A bundle with this many frames is sent without lingering, because more would save little. */
const LINGERING_MAX = 32;

const clock = { monotonicMs: () => performance.now() };
const bundleHead = headOf(FrameKind.FRAME_KIND_BUNDLE, 0);

/**
 * Sends the small frames of one turn of the event loop as one gRPC message, in their order. grpc-js spends more on a message than the
 * roles on a small request, and writes one message a turn. Frames that may linger also wait for later turns, until one comes that may not.
 */
export class Bundler {
  /** The size limit of a bundle. It is 0 until the peer has said that it understands bundles. */
  private bytesMax = 0;
  private frames: Outgoing[] = [];
  /** The `copied` callbacks of the waiting frames. They are called when the stream no longer reads the frames' memory. */
  private callbacks: (() => void)[] = [];
  private bytes = 0;
  private readonly writes = new CoalescedWrite(clock, () => this.flush());
  private lingering: NodeJS.Timeout | undefined;

  constructor(private readonly write: PipeTransport["send"]) {}

  /** `peerFrameBytesMax`: the longest frame that the peer accepts. */
  enable(peerFrameBytesMax: number): void {
    this.bytesMax = Math.min(BUNDLE_BYTES_MAX, peerFrameBytesMax - FRAME_OVERHEAD_BYTES);
  }

  readonly send: PipeTransport["send"] = (frame, copied, lingerMs = 0) => {
    const isAlone = frame.length > Math.min(FRAME_BYTES_MAX, this.bytesMax);
    if (isAlone || this.bytes + frame.length + FRAME_OVERHEAD_BYTES > this.bytesMax) this.flush();
    if (isAlone) return this.write(frame, copied);
    this.frames.push(frame);
    this.bytes += frame.length + FRAME_OVERHEAD_BYTES;
    if (copied !== undefined) this.callbacks.push(copied);
    if (this.writes.isDue) return;
    if (lingerMs === 0 || frame.length > LINGERING_BYTES_MAX || this.frames.length >= LINGERING_MAX)
      this.writes.request();
    else this.lingering ??= setTimeout(this.flush, timerMs(lingerMs));
  };

  /** Sends what waits. Call it before the stream ends. */
  readonly flush = (): void => {
    const { frames, callbacks } = this;
    if (frames.length === 0) return;
    this.frames = [];
    this.callbacks = [];
    this.bytes = 0;
    if (this.lingering !== undefined) clearTimeout(this.lingering);
    this.lingering = undefined;
    const copied = callbacks.length === 0 ? undefined : () => callbacks.forEach((each) => each());
    this.write(frames.length === 1 ? frames[0]! : bundleAround(bundleHead, frames), copied);
  };
}

import { asBuffer, type Codec, EmbeddedSizes, type Outgoing } from "./codec";
import { sizeFrameHead, writeFrameHead, type FrameHead } from "./generated/two-pass-codecs";
import { delimitedSize, writeVarint } from "./wire";

/** The protobuf tag of a frame's field 8, which is length-delimited. */
const PAYLOAD_TAG = 0x42;
/** The tag of field 12, which is length-delimited too. */
const FRAMES_TAG = 0x62;

/**
 * A frame with `message` as its payload. Both are written together, without a buffer for the payload alone. The payload comes
 * last, which protobuf allows whatever its field number.
 */
export function frameAround<T>(head: FrameHead, codec: Codec<T>, message: T): Outgoing {
  return new FrameAround(head, codec.prepare(message));
}

/** A frame with other frames in it, each written directly to its place. */
export function bundleAround(head: FrameHead, frames: readonly Outgoing[]): Outgoing {
  const sizes = new EmbeddedSizes();
  const length = frames.reduce((sum, frame) => sum + delimitedSize(frame.length), sizeFrameHead(head, sizes));
  return {
    length,
    byteLength: length,
    copy(target, position) {
      const buffer = asBuffer(target);
      position = writeFrameHead(head, buffer, position, sizes);
      for (const frame of frames) {
        buffer[position] = FRAMES_TAG;
        position = writeVarint(buffer, position + 1, frame.length);
        frame.copy(buffer, position);
        position += frame.length;
      }
    },
  };
}

class FrameAround implements Outgoing {
  readonly length: number;
  private readonly sizes = new EmbeddedSizes();

  constructor(
    private readonly head: FrameHead,
    private readonly payload: Outgoing,
  ) {
    this.length = sizeFrameHead(head, this.sizes) + (payload.length === 0 ? 0 : delimitedSize(payload.length));
  }

  get byteLength(): number {
    return this.length;
  }

  copy(target: Uint8Array, position: number): void {
    const buffer = asBuffer(target);
    position = writeFrameHead(this.head, buffer, position, this.sizes);
    if (this.payload.length === 0) return;
    buffer[position] = PAYLOAD_TAG;
    this.payload.copy(buffer, writeVarint(buffer, position + 1, this.payload.length));
  }
}

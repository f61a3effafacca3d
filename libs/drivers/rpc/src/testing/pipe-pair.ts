import { codecs, type Frame, type Outgoing } from "@moldau/contracts";
import type { Implementation, Method } from "../method";
import { PipeResponder } from "../pipe/pipe-responder";
import { PipeCaller, type PipeCallerOptions } from "../pipe/pipe-caller";

/** The encoded bytes of an outgoing frame. */
export function bytesOf(frame: Outgoing): Uint8Array {
  const bytes = Buffer.alloc(frame.length);
  frame.copy(bytes, 0);
  return bytes;
}

/** The frames in one direction. A test can inspect them and decides when they are delivered. */
export class Direction {
  readonly frames: Uint8Array[] = [];
  deliver: (frame: Uint8Array) => void = () => undefined;

  send(frame: Outgoing): void {
    this.frames.push(bytesOf(frame));
  }

  get waiting(): Frame[] {
    return this.frames.map((bytes) => codecs.Frame.decode(bytes));
  }

  /** Delivers the waiting frames; returns their number. */
  flush(): number {
    const now = this.frames.splice(0);
    for (const frame of now) this.deliver(frame);
    return now.length;
  }
}

/** A caller and an answerer, connected by two queues instead of a network. */
export class PipePair {
  readonly there = new Direction();
  readonly back = new Direction();
  readonly caller: PipeCaller;
  answerer!: PipeResponder;
  opened = 0;
  callerClosed = 0;
  answererClosed = 0;
  private closed!: (reason: string) => void;

  constructor(
    private readonly methods: readonly Method[],
    private readonly implementation: Implementation,
    options: Partial<PipeCallerOptions> & {
      requestWindowBytes?: number;
      requestBytesMax?: number;
      replyBytesMax?: number;
    } = {},
  ) {
    this.caller = new PipeCaller({
      peer: "Test at nowhere",
      open: (events) => {
        this.opened++;
        this.there.frames.length = this.back.frames.length = 0;
        this.closed = events.closed;
        if (options.requestBytesMax !== undefined) events.frameLimit(options.requestBytesMax);
        this.back.deliver = events.receive;
        this.answerer = new PipeResponder({
          methods: this.methods,
          implementation: this.implementation,
          transport: {
            send: (frame, copied) => {
              this.back.send(frame);
              copied?.();
            },
            close: () => this.answererClosed++,
          },
          callerNodeId: 5,
          callerFrameBytesMax: options.replyBytesMax,
          ...(options.requestWindowBytes !== undefined && { windowBytes: options.requestWindowBytes }),
        });
        const answerer = this.answerer;
        this.there.deliver = (frame) => answerer.receive(frame);
        return { send: (frame) => this.there.send(frame), close: () => this.callerClosed++ };
      },
      ...options,
    });
  }

  break(reason: string): void {
    this.answerer.closed();
    this.closed(reason);
  }

  /** Delivers in both directions until all queues are empty. */
  async settle(): Promise<void> {
    for (let quiet = 0; quiet < 3;) {
      const moved = this.there.flush() + this.back.flush();
      await new Promise((resolve) => setImmediate(resolve));
      quiet = moved === 0 ? quiet + 1 : 0;
    }
  }
}

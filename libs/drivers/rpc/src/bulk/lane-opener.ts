import { type Backoff, backoffMs } from "@moldau/base";
import type { Dialer } from "../connections/dialer";
import { kernelPipes } from "../pipe/message-memory";
import { TICK_MS } from "../connections/liveness";
import type { WireOptions } from "../wire-options";
import { BulkLane } from "./bulk-lane";
import { writePreface } from "./preface";

/** A lane that has lasted as long as the longest pause resets the backoff. */
const BACKOFF: Backoff = { firstMs: 2_000, maxMs: 300_000 };

/**
 * The caller's side of the bulk lanes to one broker. A lane is opened when large messages first pass, and again some time after a
 * failure. No call waits for it: without a lane, records travel in their frames. The pauses outlast the pipe, so that a network that
 * breaks every lane costs few calls.
 */
export class LaneOpener {
  /** The latest lane of the present pipe. */
  lane: BulkLane | undefined;
  /** Undefined while there is no pipe whose server offers a lane. */
  private ticket: string | undefined;
  /** A lane is open, or being opened. */
  private isBusy = false;
  private attempts = 0;
  private ticks = 0;
  private notBeforeTick = 0;
  private retries = 0;

  constructor(
    private readonly dialer: Dialer,
    private readonly wire: WireOptions,
    private readonly onFailure: (reason: string) => void,
  ) {}

  /** A new pipe's server offers a lane. */
  offered(ticket: string): void {
    this.ticket = ticket;
  }

  /** Opens a lane if one is due. Call it when a message has passed that a lane would have carried. */
  wanted(): void {
    const { ticket, wire, ticks: begunTick } = this;
    if (ticket === undefined || this.isBusy || this.ticks < this.notBeforeTick) return;
    this.isBusy = true;
    const number = ++this.attempts;
    const closed = (reason: string): void => {
      this.isBusy = false;
      this.pause(this.ticks - begunTick);
      if (this.ticket === ticket) this.onFailure(reason);
    };
    this.dialer.dial().then(
      (socket) => {
        if (this.ticket !== ticket) {
          socket.destroy();
          return closed("its pipe has closed");
        }
        const former = this.lane;
        const preface = writePreface({ ticket, number });
        this.lane = new BulkLane(socket, { number, wire, preface, pipes: kernelPipes, closed });
        former?.close("another lane was opened");
      },
      (error: Error) => closed(error.message),
    );
  }

  /** Call every TICK_MS. */
  tick(isPingDue: boolean): void {
    this.ticks++;
    this.dialer.tick();
    this.lane?.tick(isPingDue);
  }

  /** Closes the lane when its pipe has closed. */
  close(): void {
    const { lane } = this;
    this.ticket = this.lane = undefined;
    lane?.close("its pipe has closed");
  }

  private pause(lastedTicks: number): void {
    if (lastedTicks * TICK_MS >= BACKOFF.maxMs) this.retries = 0;
    this.notBeforeTick = this.ticks + backoffMs(BACKOFF, this.retries++, Math.random()) / TICK_MS;
  }
}

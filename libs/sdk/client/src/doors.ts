import type { KafkaClientError } from "./client-error";
import { backoffMs, pause } from "./retry";
import { isRefusal } from "./security/refusal";

/** Pauses after a refused login or certificate: the first one, doubled each time, up to the last one. */
const REFUSED_MS = 1_000;
const REFUSED_MS_MAX = 300_000;

/**
 * How often a client knocks at addresses that do not open. After a failure only one connection at a time is tried, after a back-off that
 * grows to a second (KIP-144); all others wait for its outcome. So an outage costs about one attempt a second for each address, however many
 * partitions and requests wait for it. A refused login is tried again ever more rarely, and meanwhile told to everybody at once: a program that goes
 * on with a wrong password must not keep its cluster busy, or have its account locked.
 */
export class Doors {
  private readonly shut = new Map<string, ShutDoor>();

  constructor(private readonly signal: AbortSignal) {}

  /** Whether the last attempt failed. */
  isShut(address: string): boolean {
    return this.shut.has(address);
  }

  /** Runs `connect` now, or after the back-off, or rejects with the failure of another attempt that was under way. */
  async through<T>(address: string, connect: () => Promise<T>): Promise<T> {
    for (let door = this.shut.get(address); door !== undefined; door = this.shut.get(address)) {
      if (door.refusal !== undefined && performance.now() < door.notBeforeMs) throw door.refusal;
      if (door.attempt === undefined) return this.tryAgain(address, door, connect);
      await door.attempt;
    }
    try {
      return await connect();
    } catch (error) {
      this.failed(address, this.shut.get(address), error);
      throw error;
    }
  }

  private async tryAgain<T>(address: string, door: ShutDoor, connect: () => Promise<T>): Promise<T> {
    const trying = (async () => {
      await pause(Math.max(0, door.notBeforeMs - performance.now()), this.signal);
      return connect();
    })();
    const attempt = trying.then(() => undefined);
    attempt.catch(() => undefined); // nobody may be waiting for it
    door.attempt = attempt;
    try {
      const opened = await trying;
      this.shut.delete(address);
      return opened;
    } catch (error) {
      this.failed(address, door, error);
      throw error;
    }
  }

  private failed(address: string, door: ShutDoor | undefined, error: unknown): void {
    const refusal = isRefusal(error) ? error : undefined;
    // Other failures before do not count.
    const failures = (refusal === undefined || door?.refusal !== undefined ? (door?.failures ?? 0) : 0) + 1;
    const pauseMs =
      refusal === undefined ? backoffMs(failures - 1) : Math.min(REFUSED_MS_MAX, REFUSED_MS * 2 ** (failures - 1));
    this.shut.set(address, { failures, notBeforeMs: performance.now() + pauseMs, refusal, attempt: undefined });
  }
}

interface ShutDoor {
  readonly failures: number;
  readonly notBeforeMs: number;
  /** The last failure, if it was a refused login or certificate. */
  readonly refusal: KafkaClientError | undefined;
  /** The connection that is being tried. */
  attempt: Promise<void> | undefined;
}

import { ApiKey } from "@moldau/protocol";
import type { Route } from "../network/virtual-socket";
import type { VirtualTime } from "../time/virtual-time";
import type { Held } from "./mirror-plan";

const RETRANSMIT_MS = 40;

/** The network between the clusters. Like TCP, it delivers what a cut has held back, unless the sender has given up. */
export class Link {
  readonly #cuts = new Set<{ held: Held }>();

  constructor(
    private readonly time: VirtualTime,
    private readonly latencyMs: number,
  ) {}

  /** Returns the function that ends the cut. */
  cut(held: Held): () => void {
    const cut = { held };
    this.#cuts.add(cut);
    return () => void this.#cuts.delete(cut);
  }

  /** The route of a new socket. */
  route(): Route {
    let isFetching = false;
    const holds = (isHeld: (held: Held) => boolean) => () => [...this.#cuts].some(({ held }) => isHeld(held));
    const toServer = this.#direction(holds((held) => held === "everything"));
    return {
      toServer(arrive, frame) {
        isFetching ||= frame?.readInt16BE() === ApiKey.Fetch;
        toServer(arrive);
      },
      toClient: this.#direction(holds((held) => held !== "fetches" || isFetching)),
    };
  }

  /** Its events belong to the socket's process. */
  #direction(isHeld: () => boolean): (arrive: () => void) => void {
    const { time } = this;
    const queue: { dueMs: number; arrive: () => void }[] = [];
    const deliver = (): void => {
      if (isHeld()) return void time.after(RETRANSMIT_MS, deliver);
      const { arrive } = queue.shift()!;
      if (queue.length > 0) time.after(queue[0]!.dueMs - time.nowMs, deliver);
      arrive();
    };
    return (arrive) => {
      if (queue.push({ dueMs: time.nowMs + this.latencyMs, arrive }) === 1) time.after(this.latencyMs, deliver);
    };
  }
}

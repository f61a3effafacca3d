// The simplest well-behaved client: connects, requests the metadata, disconnects.
import { connect } from "node:net";
import { delay, monotonicMs } from "../cluster/machine";
import { request } from "./frames";

const everyMs = 100;
const patienceMs = 30_000;

export interface Visit {
  /** On the machine's monotonic clock. */
  atMs: number;
  /** undefined: no answer. */
  tookMs: number | undefined;
}

/** Visits the gateways in turn until `stop` is called, which returns the visits. */
export function visitor(gateways: readonly string[]): { stop(): Promise<readonly Visit[]> } {
  const bytes = request("Metadata", 12, { topics: [] });
  const visits: Visit[] = [];
  const underWay = new Set<Promise<void>>();
  let stopping = false;
  const coming = (async () => {
    for (let turn = 0; !stopping; turn++) {
      const visit = visitOnce(gateways[turn % gateways.length]!, bytes).then((seen) => void visits.push(seen));
      underWay.add(visit);
      void visit.then(() => underWay.delete(visit));
      await delay(everyMs);
    }
  })();
  return {
    async stop() {
      stopping = true;
      await coming;
      await Promise.all(underWay);
      return visits;
    },
  };
}

function visitOnce(gateway: string, bytes: Uint8Array): Promise<Visit> {
  const atMs = monotonicMs();
  const colon = gateway.lastIndexOf(":");
  const socket = connect({ host: gateway.slice(0, colon), port: Number(gateway.slice(colon + 1)) });
  return new Promise((resolve) => {
    const end = (isAnswered: boolean) => {
      clearTimeout(late);
      socket.destroy();
      resolve({ atMs, tookMs: isAnswered ? monotonicMs() - atMs : undefined });
    };
    const late = setTimeout(() => end(false), patienceMs);
    socket
      .once("connect", () => socket.write(bytes))
      .once("data", () => end(true))
      .once("error", () => end(false))
      .once("close", () => end(false));
  });
}

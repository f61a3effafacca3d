import { createServer } from "node:net";
import { parseListeners } from "../parse-listeners";
import { type ClusterShape, planTopology } from "../topology";

const attempts = 50;
/**
 * The range for the first port. With the cluster's other ports above it, it stays below the range from which Linux takes the
 * ports of outgoing connections (32,768 on). A free port in that range could be taken by a connection before its process listens on
 * it.
 */
const lowest = 10_000;
const highest = 22_000;

/**
 * Chooses the ports for `--port 0`: nodes register their addresses before they listen, so the ports must be known before. All
 * ports of the cluster are free at that moment. Rejects if none are found.
 */
export async function chooseFreePorts<T extends ClusterShape>(options: T): Promise<T> {
  if (options.port !== 0) return options;
  for (let attempt = 0; attempt < attempts; attempt++) {
    const chosen = { ...options, port: lowest + Math.floor(Math.random() * (highest - lowest)) };
    const free = await Promise.all(portsOf(chosen).map(isFree));
    if (free.every(Boolean)) return chosen;
  }
  throw new Error(`found no free ports in ${attempts} attempts; choose the first port with --port`);
}

/** All ports that a cluster of this shape listens on, including those at which its gateways stand for nodes. */
export function portsOf(shape: ClusterShape): number[] {
  // Listeners that the user has configured are not chosen here.
  const plans = planTopology({ ...shape, overrides: new Map() });
  const listeners = plans.map(({ config }) =>
    parseListeners("listeners", config.get("listeners")!.split(",").filter(Boolean)),
  );
  const clientPorts = plans.flatMap(({ role }, i) =>
    role === "gateway" ? plans.map(({ nodeId }) => listeners[i]![0]!.port + nodeId) : [],
  );
  return [...new Set([...listeners.flat().map(({ port }) => port), ...clientPorts])];
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { formatAddress } from "@moldau/base";
import type { TestCluster } from "@moldau/testkit";

/** The ports of `moldau up`. */
const PORTS = { registryUrl: 8081, restUrl: 8082, connectUrl: 8083, sqlUrl: 8088 } as const;

/** Makes the HTTP services, which have free ports on loopback, reachable at fixed ports until the process exits. */
export async function forwardServices(cluster: TestCluster, host: string): Promise<void> {
  for (const [name, port] of Object.entries(PORTS)) {
    const url = cluster[name as keyof typeof PORTS];
    if (url !== undefined) await forward({ host, port }, new URL(url));
  }
}

async function forward({ host, port }: { host: string; port: number }, to: URL): Promise<void> {
  const options = { noDelay: true, allowHalfOpen: true };
  const server = createServer(options, (caller) => {
    const service = connect({ ...options, host: to.hostname, port: Number(to.port) });
    caller.on("error", () => service.destroy()).pipe(service);
    service.on("error", () => caller.destroy()).pipe(caller);
  });
  await once(server.listen(port, host), "listening").catch((error: NodeJS.ErrnoException) => {
    throw new Error(`cannot listen on ${formatAddress(host, port)} (${error.code}); free the port, or omit --host`);
  });
}

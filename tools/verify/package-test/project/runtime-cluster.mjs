// Starts clusters under Node, and runs runtime.mjs against them. The arguments are the command of the other runtime.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { startCluster } from "moldau/testkit";

const [program, ...flags] = process.argv.slice(2);
const secured = await startCluster({ tls: true, sasl: true, readyMs: 120_000 });
const plain = await startCluster({ registry: true, readyMs: 120_000 });
try {
  const addresses = JSON.stringify({ client: secured.client, registryUrl: plain.registryUrl });
  process.stdout.write((await promisify(execFile)(program, [...flags, "runtime.mjs", addresses])).stdout);
} finally {
  await Promise.all([secured.stop(), plain.stop()]);
}

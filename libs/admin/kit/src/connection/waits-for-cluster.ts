import type { Terminal } from "../terminal/terminal";

/**
 * Whether Kafka's tools and the HTTP services wait for a cluster that is not up yet, as the originals do. Compose starts them at the
 * same time as the broker.
 */
export function waitsForCluster(env: Terminal["env"]): boolean {
  return env["MOLDAU_WAIT_FOR_CLUSTER"] === "true";
}

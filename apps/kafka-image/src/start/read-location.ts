import { lookup } from "node:dns/promises";
import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { type Ensemble, isLocal, withAddresses } from "../decide/ensemble";
import { locate, type Location } from "../decide/location";
import { outerInterfaces } from "./ensemble-socket";

/** The user may have removed ZooKeeper, and a name server may then take long to respond. */
const LOOKUP_MS = 1_000;
/** The engine resolves a container's name at once, so a broker that expects no others does not delay its start for one. */
const BRIEF_LOOKUP_MS = 50;

/** Also returns the ensemble with the addresses of its servers. */
export async function readLocation(
  ensemble: Ensemble,
  expectsOthers: boolean,
): Promise<{ location: Location; resolved: Ensemble }> {
  if (isLocal(ensemble)) return { location: { networks: [] }, resolved: ensemble };
  const names = ensemble.map((server) => server.replace(/:\d+(\/.*)?$/, "")).filter((name) => name !== "localhost");
  const timeoutMs = expectsOthers || names.some((name) => name.includes(".")) ? LOOKUP_MS : BRIEF_LOOKUP_MS;
  const hosts = await Promise.all(names.map(async (name) => ({ name, address: await addressOf(name, timeoutMs) })));
  // Only a container in the host's network sees Docker's bridge.
  const spansMachines = process.env.KUBERNETES_SERVICE_HOST !== undefined || existsSync("/sys/class/net/docker0");
  const location = locate({ interfaces: outerInterfaces(), spansMachines, hosts });
  return { location, resolved: withAddresses(ensemble, hosts) };
}

async function addressOf(name: string, timeoutMs: number): Promise<string | undefined> {
  const found = lookup(name, { family: 4 }).catch(() => undefined);
  return (await Promise.race([found, delay(timerMs(timeoutMs), undefined, { ref: false })]))?.address;
}

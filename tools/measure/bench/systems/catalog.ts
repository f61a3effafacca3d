import { availableParallelism } from "node:os";
import { join } from "node:path";
import { ApacheKafka, apacheKafkaVersion, whyNoApacheKafka } from "./apache-kafka";
import { BareBrokers, BehindProxy, whyNoHaproxy } from "./bounds";
import { Moldau } from "./moldau";
import type { Place, System } from "./system";

/** A system, regardless of its number of brokers. */
export type Kind = "one" | "ports" | "self" | "kafka" | "one-tls" | "cores-tls" | "kafka-tls" | "bare" | "proxy";

export const kinds: Readonly<Record<Kind, { title: string; args: readonly string[] }>> = {
  one: { title: "Moldau, one process", args: [] },
  ports: { title: "Moldau, split, gateway apart (gRPC)", args: ["--split", "--advertise", "ports"] },
  self: { title: "Moldau, split, --advertise self", args: ["--split", "--advertise", "self"] },
  kafka: { title: `Apache Kafka ${apacheKafkaVersion}`, args: [] },
  "one-tls": { title: "Moldau, one process, TLS", args: [] },
  "cores-tls": { title: "Moldau, a broker for each core, TLS", args: ["--split", "--advertise", "self"] },
  "kafka-tls": { title: `Apache Kafka ${apacheKafkaVersion}, TLS`, args: [] },
  bare: { title: "a bare broker: network, CRC and a file", args: [] },
  proxy: { title: "Moldau, one process, behind HAProxy", args: [] },
};

export const kindNames = Object.keys(kinds) as Kind[];

/** `one` with one broker, `one-3` with three. */
export const systemName = (kind: Kind, brokers: number): string => (brokers === 1 ? kind : `${kind}-${brokers}`);

export function systemTitle(kind: Kind, brokers: number): string {
  if (brokers === 1) return kinds[kind].title;
  return `${kinds[kind].title}, ${brokers} brokers${isKafka(kind) ? ` in ${brokers} JVMs` : ""}`;
}

/** Why a system cannot run on this machine; undefined if it can. */
export function whyNot(kind: Kind): string | undefined {
  if (kind === "proxy") return whyNoHaproxy();
  return isKafka(kind) ? whyNoApacheKafka() : undefined;
}

const isKafka = (kind: Kind): boolean => kind === "kafka" || kind === "kafka-tls";

/** A new system, not started yet. `slot`, from 0 to 8, distinguishes systems that run at the same time. */
export function systemOf(
  kind: Kind,
  brokers: number,
  at: { dir: string; port: number; slot: number; profiles?: string },
): System {
  const name = systemName(kind, brokers);
  // Moldau's internal ports are those of nodes 1 to 3, 101, 201 and 301, 10,000 higher: with ten ports per system they do not
  // overlap.
  const place: Place = {
    isEncrypted: kind.endsWith("-tls"),
    dir: join(at.dir, name),
    port: at.port + 10 * at.slot,
    adminPort: at.port + 500 + 10 * at.slot,
  };
  const title = systemTitle(kind, brokers);
  if (isKafka(kind)) return new ApacheKafka(name, title, brokers, place);
  const ports = Array.from({ length: brokers }, (_, id) => place.port + id);
  if (kind === "bare") return new BareBrokers(name, title, place.dir, ports);
  if (kind === "proxy") return new BehindProxy(name, title, place);
  // As with `--brokers auto`, but no more than the ports of a slot allow.
  const processes = kind === "cores-tls" ? Math.min(9, availableParallelism()) : brokers;
  return new Moldau(name, title, processes, kinds[kind].args, place, at.profiles);
}

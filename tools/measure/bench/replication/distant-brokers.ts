// Clusters whose brokers reach each other through a relay that delays their bytes. Clients connect directly.
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { planTopology } from "@moldau/host";
import { median } from "../figures/statistics";
import { makeTopic } from "../generator/topics";
import { ApacheKafka, serverJvm } from "../systems/apache-kafka";
import { end, start } from "../systems/children";
import { moldauProgram } from "../systems/moldau";
import { moldauOptions, type Place, type System } from "../systems/system";
import { dropTopic } from "../workloads/topic";

const host = "127.0.0.1";
const BROKER_IDS = [1, 2, 3];
/** Another loopback address. The relay listens there, on the ports that it relays to. */
export const relayHost = "127.0.0.2";
const PROBES = 200;
const PROBING_MS_MAX = 2_000;

/** Moldau's ports for other nodes are those of `moldau up`. */
export const moldauPeerPorts = ({ port }: Place): number[] => BROKER_IDS.map((id) => port + 10_000 + id);
export const kafkaPeerPorts = ({ port }: Place): number[] => BROKER_IDS.map((id) => port + 3 + id);

/** Starts the relay for these ports. Returns it with the measured round-trip time to an echo server at `probePort`. */
export async function startRelay(options: { ports: readonly number[]; probePort: number; roundTripMs: number }) {
  const { ports, probePort, roundTripMs } = options;
  const relayed = [...ports, probePort].map(String);
  const args = ["--import", "tsx", join(__dirname, "delay-relay.ts"), String(roundTripMs / 2), relayHost, ...relayed];
  const relay = start(process.execPath, args, { stdio: "inherit" });
  const echo = createServer({ noDelay: true }, (socket) => socket.pipe(socket)).listen(probePort, host);
  try {
    return { relay, measuredMs: await probe(probePort, relay) };
  } finally {
    echo.close();
  }
}

async function probe(port: number, relay: ChildProcess): Promise<number> {
  const socket = connect({ host: relayHost, port, noDelay: true });
  try {
    await once(socket, "connect");
  } catch (error) {
    if (relay.exitCode !== null) throw new Error("the relay has not started", { cause: error });
    await delay(100);
    return probe(port, relay);
  }
  const timesMs: number[] = [];
  const untilMs = performance.now() + PROBING_MS_MAX;
  while (timesMs.length < PROBES && performance.now() < untilMs) {
    const sentMs = performance.now();
    socket.write("x");
    await once(socket, "data");
    timesMs.push(performance.now() - sentMs);
  }
  socket.end();
  return median(timesMs);
}

/** How many bytes the relay has read. */
export function relayedBytes({ pid }: ChildProcess): number {
  return Number(/^rchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))![1]);
}

/**
 * Three brokers that reach each other directly or through the relay, so that one warm-up of the JVMs serves both. They find each
 * other in a hosts file. Call `useRelay` while there is no topic.
 */
export function reroutableKafka(
  name: string,
  place: Place,
): { system: System; useRelay(isUsed: boolean): Promise<void> } {
  const hostsFile = `${place.dir}.hosts`;
  const writeHosts = (isUsed: boolean) =>
    writeFileSync(hostsFile, `${isUsed ? relayHost : host} peer\n${host} localhost ${hostname()}\n`);
  writeHosts(false);
  const jvm = [...serverJvm, `-Djdk.net.hosts.file=${hostsFile}`, "-Dsun.net.inetaddr.ttl=0"];
  const system = new ApacheKafka(name, name, BROKER_IDS.length, place, jvm, (id, listeners) => {
    const port = kafkaPeerPorts(place)[id - 1]!;
    return {
      listeners: [...listeners, `REPLICATION://${host}:${port}`].join(","),
      "advertised.listeners": [...listeners, `REPLICATION://peer:${port}`].join(","),
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICATION:PLAINTEXT",
      "inter.broker.listener.name": "REPLICATION",
    };
  });
  const useRelay = async (isUsed: boolean) => {
    writeHosts(isUsed);
    // A broker closes the connections of idle fetchers when it gets a new partition (ReplicaManager.applyDelta).
    const topic = `reroute-${String(isUsed)}`;
    await makeTopic(system.bootstrap, { name: topic, partitions: 2 * BROKER_IDS.length, replicationFactor: 1 });
    await dropTopic(system, topic);
  };
  return { system, useRelay };
}

/** The processes of `moldau up --split --advertise self`, which cannot give each broker an advertised address. */
export class DistantMoldau implements System {
  readonly title: string;
  readonly brokers = BROKER_IDS.length;
  readonly dir: string;
  readonly bootstrap: string;
  failed: Promise<never> = new Promise(() => undefined);
  private nodes: { name: string; child: ChildProcess }[] = [];
  private isStopping = false;

  constructor(
    readonly name: string,
    private readonly place: Place,
    private readonly overrides: Readonly<Record<string, string>>,
  ) {
    this.title = name;
    this.dir = place.dir;
    this.bootstrap = `${host}:${place.port}`;
  }

  async prepare(): Promise<void> {
    mkdirSync(this.dir, { recursive: true });
  }

  launch(): void {
    const { dir: dataDir, port, adminPort } = this.place;
    const counts = { controllers: 1, brokers: this.brokers, coordinators: 1, gateways: 0 };
    const plans = planTopology({ split: true, dataDir, port, advertise: "self", overrides: new Map(), ...counts });
    this.failed = new Promise((_, reject) => {
      this.nodes = plans.map(({ role, nodeId, config }, index) => {
        const name = `${role}-${nodeId}`;
        const values = { ...Object.fromEntries(config), ...moldauOptions, ...this.overrides };
        values["moldau.admin.listener"] = `${host}:${adminPort + index}`;
        const peerPort = moldauPeerPorts(this.place)[nodeId - 1];
        if (peerPort !== undefined) values["advertised.listeners"] = `RPC://${relayHost}:${peerPort}`;
        const file = join(dataDir, `${name}.properties`);
        const lines = Object.entries(values).map(([key, value]) => `${key}=${value}\n`);
        writeFileSync(file, lines.join(""));
        const args = [moldauProgram, "server", "--config", file, "--shared-config"];
        const child = start(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
        let stderr = "";
        child.stderr!.on("data", (data) => (stderr = (stderr + data).slice(-2_000)));
        child.once("exit", (code) => {
          if (!this.isStopping) reject(new Error(`${name} exited with status ${code}: ${stderr.trim()}`));
        });
        return { name, child };
      });
    });
    this.failed.catch(() => undefined);
  }

  processes(): { name: string; pid: number }[] {
    return this.nodes.map(({ name, child }) => ({ name, pid: child.pid! }));
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.nodes.map(({ child }) => end(child, "SIGKILL")));
  }
}

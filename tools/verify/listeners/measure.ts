// Runs one configuration on one system: starts the cluster behind relays, uses it, and lets every caller try every port.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { freePort, type Program } from "../../support/cluster";
import { writeAndRead } from "./authorized-client";
import { type Callers, routesOf } from "./callers";
import { type Measured, STRANGERS } from "./comparison";
import { type Configuration, idsOf } from "./configurations";
import { filesOf, formatOptionsOf, type Layout, listenersOf } from "./files";
import { SECRET } from "./probe";
import { Relay } from "./relay";
import type { System } from "./systems";

export interface Site extends Layout {
  readonly configuration: Configuration;
  readonly callers: Callers;
}

export async function reserveSite(configuration: Configuration, callers: Callers, folder: string): Promise<Site> {
  const endpoints = await Promise.all(
    listenersOf(configuration).map(async (each) => {
      const port = await freePort();
      return { ...each, port, advertisedPort: each.listener === "CLIENT" ? port : await freePort() };
    }),
  );
  return { configuration, callers, folder, endpoints };
}

export async function measure(system: System, site: Site): Promise<Measured> {
  const { configuration, endpoints } = site;
  const relays = endpoints
    .filter(({ port, advertisedPort }) => port !== advertisedPort)
    .map((endpoint) => ({ ...endpoint, relay: new Relay(endpoint.port, SECRET) }));
  const programs: Program[] = [];
  try {
    await Promise.all(relays.map(({ relay, advertisedPort }) => relay.listen(advertisedPort)));
    await system.start(writeFiles(site), formatOptionsOf(configuration), (program) => programs.push(program));
    const { topicId, replicatedBytes } = await writeAndRead(configuration, endpoints, site.callers.admin);
    const relayedBytes = relays.reduce((sum, { relay }) => sum + relay.bytes, 0);
    assert(relayedBytes >= replicatedBytes, `replication has bypassed the relays, which saw ${relayedBytes} bytes`);
    const inClear = [...new Set(relays.filter(({ relay }) => relay.hasSeenText).map(({ listener }) => listener))];
    if (process.platform === "linux") {
      const ports = endpoints.map(({ port }) => port);
      assert.deepEqual(new Set(programs.flatMap(listeningPorts)), new Set(ports), "other ports are open");
    }

    const cluster = { topicId, brokerIds: idsOf(configuration, "broker"), unusedPort: await freePort() };
    const callers: Measured["callers"] = { anonymous: {}, impostor: {}, user: {}, node: {} };
    // The node comes last, to show that the cluster has worked throughout.
    for (const caller of [...STRANGERS, "node"] as const) {
      const attempts = endpoints.flatMap(({ listener, port }) => {
        const evidence = (callers[caller][listener] ??= {});
        return routesOf(site.callers[caller], configuration).flatMap((route) =>
          system.probers.map((probe) =>
            probe({ ...cluster, port, route }, (capability, name) => {
              evidence[capability] = [...new Set(evidence[capability]).add(name)];
            }),
          ),
        );
      });
      await Promise.all(attempts);
    }
    for (const { exit } of programs) assert.equal(exit, undefined, "a node has exited");
    return { callers, inClear };
  } catch (error) {
    for (const { output } of programs) console.log(output.replace(/^{"level":"info".*\n/gm, "").slice(-4000));
    throw error;
  } finally {
    await Promise.all(programs.map((program) => program.stop("SIGKILL")));
    await Promise.all(relays.map(({ relay }) => relay.close()));
    rmSync(site.folder, { recursive: true, force: true });
  }
}

function writeFiles(site: Site): string[] {
  const write = (name: string, text: string) => {
    writeFileSync(`${site.folder}/${name}`, text, { mode: 0o600 });
    return `${site.folder}/${name}`;
  };
  const { ca, cert, key } = site.callers.node.tls;
  mkdirSync(site.folder, { recursive: true });
  write("ca.pem", ca);
  write("node.pem", `${key}${cert}`);
  return filesOf(site.configuration, site).map((text, index) => write(`node-${index + 1}.properties`, text));
}

/** The TCP ports on which a process listens, from Linux's table of sockets. */
function listeningPorts({ child: { pid } }: Program): number[] {
  const targets = readdirSync(`/proc/${pid}/fd`).flatMap((descriptor) => {
    try {
      return [readlinkSync(`/proc/${pid}/fd/${descriptor}`)];
    } catch {
      // The process has closed the descriptor in the meantime.
      return [];
    }
  });
  const LISTEN = "0A";
  return readdirSync(`/proc/${pid}/net`)
    .filter((table) => /^tcp6?$/.test(table))
    .flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, "utf8").split("\n"))
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === LISTEN && targets.includes(`socket:[${columns[9]}]`))
    .map((columns) => parseInt(columns[1]!.split(":")[1]!, 16));
}

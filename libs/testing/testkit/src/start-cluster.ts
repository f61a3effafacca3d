import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { entriesOf, fakeTimersProblem } from "@moldau/base";
import { type ClientOptions, createAdmin } from "@moldau/client";
import { loadConfig } from "@moldau/config";
import { chooseFreePorts, type ClusterShape, planTopology, type Role, type RunningHost, startHost } from "@moldau/host";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { gatewayRole } from "@moldau/roles-gateway";
import { withSerialization } from "@moldau/rpc";
import { createTestTelemetry, type Telemetry } from "@moldau/telemetry";

const roles: readonly Role[] = [controllerRole, brokerRole, coordinatorRole, gatewayRole];

export interface TestClusterOptions extends Partial<Omit<ClusterShape, "split" | "overrides" | "port">> {
  /** Configuration keys for all nodes. */
  config?: Readonly<Record<string, string>>;
  telemetry?: Telemetry;
  /** Roles pass objects to each other without encoding them, as they do in production when they share a process. */
  direct?: boolean;
  /** How long to wait for the cluster to become ready. Default: 20 s. */
  readyMs?: number;
  /** Creates `__consumer_offsets` before the call returns. By default the first consumer group creates it. */
  offsetsTopic?: boolean;
  /** Also starts a schema registry, at `registryUrl`. */
  registry?: boolean;
  /** Also starts a REST proxy, at `restUrl`. It uses the registry if there is one. */
  rest?: boolean;
}

/** A cluster with all roles in this process. */
export interface TestCluster {
  /** For a client's `bootstrap` or `brokers` option. */
  readonly bootstrap: readonly string[];
  readonly dataDir: string;
  /** Defined if the options enable these services. */
  readonly registryUrl?: string | undefined;
  readonly restUrl?: string | undefined;
  /** Metrics of all roles, as Prometheus text. */
  metrics(): Promise<string>;
  /** Stops cleanly, then starts with the same data and ports. */
  restart(): Promise<void>;
  /** Stops cleanly, and deletes the data if this cluster created the directory. */
  stop(): Promise<void>;
}

/**
 * Starts a cluster for a test, with a temporary data directory, a free port, few partitions for group offsets, and no
 * delay before a group's first rebalance. Messages between the roles are encoded and decoded (unless `direct` is set),
 * so that a test cannot pass with a message that cannot be sent over a network.
 */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const problem = fakeTimersProblem(setTimeout);
  if (problem !== undefined) throw new Error(problem);
  checkOwnClients(options);
  const dataDir = options.dataDir ?? mkdtempSync(join(tmpdir(), "moldau-test-"));
  const shape = await chooseFreePorts<ClusterShape>({
    split: false,
    controllers: options.controllers ?? 1,
    brokers: options.brokers ?? 1,
    coordinators: options.coordinators ?? 1,
    gateways: options.gateways ?? 1,
    advertise: options.advertise ?? "self",
    racks: options.racks,
    clientListener: options.clientListener,
    dataDir,
    port: 0,
    overrides: new Map(
      Object.entries({
        "offsets.topic.num.partitions": "4",
        "group.initial.rebalance.delay.ms": "0",
        ...Object.fromEntries(entriesOf(options.config ?? {})),
      }),
    ),
  });
  const telemetry = options.telemetry ?? createTestTelemetry();
  const start = async (): Promise<RunningHost> => {
    const failures: Error[] = [];
    const host = await startHost({
      nodes: planTopology(shape).map((plan) => ({
        nodeId: plan.nodeId,
        config: loadConfig({ overrides: plan.config }),
        roles: plan.roles.map((name) => roles.find((role) => role.name === name)!),
      })),
      telemetry,
      onFatal: (error) => failures.push(error),
      wrapPeers: options.direct ? undefined : withSerialization,
    });
    const deadline = Date.now() + (options.readyMs ?? 20_000);
    let hasGroups = options.offsetsTopic !== true;
    for (;;) {
      const waiting = host.notReady();
      if (waiting.length === 0 && hasGroups) return host;
      if (waiting.length === 0) {
        await prepareGroups(host.kafkaAddresses(), Math.max(1, deadline - Date.now()));
        hasGroups = true;
        continue;
      }
      if (failures.length > 0 || Date.now() > deadline) {
        await host.stop();
        throw failures[0] ?? new Error(`the cluster is not ready: ${waiting.join("; ")}`);
      }
      await delay(5);
    }
  };
  let host = await start();
  const stopHost = async (): Promise<void> => {
    await host.stop();
    if (options.dataDir === undefined) rmSync(dataDir, { recursive: true, force: true });
  };
  const services = await startServices({ bootstrap: host.kafkaAddresses() }, options).catch(async (error: unknown) => {
    await stopHost();
    throw error;
  });
  return {
    get bootstrap() {
      return host.kafkaAddresses();
    },
    dataDir,
    registryUrl: services.registry?.url,
    restUrl: services.rest?.url,
    metrics: () => telemetry.metrics.render(),
    async restart() {
      await host.stop();
      host = await start();
    },
    async stop() {
      await services.rest?.close();
      await services.registry?.close();
      await stopHost();
    },
  };
}

/** The testkit's own clients have no credentials and no truststore. */
function checkOwnClients(options: TestClusterOptions): void {
  const needsClient = (["offsetsTopic", "registry", "rest"] as const).find((name) => options[name]);
  if (needsClient !== undefined && /^(SSL|SASL_)/i.test(options.clientListener ?? "")) {
    throw new Error(
      `the option ${needsClient} needs a plaintext listener, but clientListener is ${options.clientListener}; ` +
        "omit one of the two options",
    );
  }
}

async function startServices(client: ClientOptions, wanted: TestClusterOptions) {
  const at = { host: "127.0.0.1", port: 0 };
  const registry = wanted.registry
    ? await (await import("@moldau/schema-registry")).startRegistry({ client, ...at })
    : undefined;
  const options = { client, listeners: [at], registry: registry && { url: registry.url } };
  const rest = wanted.rest ? await (await import("@moldau/rest-proxy")).startRestProxy(options) : undefined;
  return { registry, rest };
}

/** The first request for a group creates the offsets topic. */
async function prepareGroups(bootstrap: readonly string[], timeoutMs: number): Promise<void> {
  const admin = createAdmin({ bootstrap, timeoutMs });
  // A test may want a cluster that cannot store offsets.
  await admin.committedOffsets("").catch(() => undefined);
  await admin.close();
}

// Messages between roles with empty or missing parts get a reply or an error. They must not throw outside the call, which would
// end the process: jest fails a test for an uncaught error or an unhandled rejection.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@moldau/config";
import {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  type KafkaCall,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import { simulateDelay, until } from "@moldau/e2e-support";
import { chooseFreePorts, type ClusterShape, planTopology, type Role, type RunningHost, startHost } from "@moldau/host";
import { apis, Writer } from "@moldau/protocol";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import { implementationOf, type Method, methodsOf, noContext, type Peers, type ServiceDefinition } from "@moldau/rpc";
import { createTestTelemetry } from "@moldau/telemetry";
import { Bytes } from "./bytes";
import { protobufFields } from "./protobuf-message";
import { FrameRandom } from "./random";

const roles: readonly Role[] = [controllerRole, brokerRole, coordinatorRole, createGatewayRole()];
const MESSAGES = 60;
const PATIENCE_MS = 30;

const dataDir = mkdtempSync(join(tmpdir(), "moldau-calls-"));
const fatal: Error[] = [];
let host: RunningHost;
let peers: Peers;
let nodes: ReturnType<typeof planTopology>;

const nodeWith = (role: Role["name"]) => nodes.find((plan) => plan.roles.includes(role))!.nodeId;

async function ready(): Promise<void> {
  await until("the host is ready or has failed", () => host.notReady().length === 0 || fatal.length > 0);
}

beforeAll(async () => {
  const shape = await chooseFreePorts<ClusterShape>({
    split: false,
    controllers: 1,
    brokers: 1,
    coordinators: 1,
    gateways: 1,
    advertise: "self",
    dataDir,
    port: 0,
    overrides: new Map([["offsets.topic.num.partitions", "2"]]),
  });
  nodes = planTopology(shape);
  host = await startHost({
    nodes: nodes.map((plan) => ({
      nodeId: plan.nodeId,
      config: loadConfig({ overrides: plan.config }),
      roles: plan.roles.map((name) => roles.find((role) => role.name === name)!),
    })),
    telemetry: createTestTelemetry(),
    onFatal: (error) => fatal.push(error),
    wrapPeers: (own) => (peers = own),
  });
  await ready();
});

afterAll(async () => {
  await host.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

const services: [string, ServiceDefinition, () => object][] = [
  ["broker", BrokerDefinition, () => peers.broker(nodeWith("broker"))],
  ["coordinator", CoordinatorDefinition, () => peers.coordinator(nodeWith("coordinator"))],
  ["node", NodeDefinition, () => peers.node(nodeWith("gateway"))],
  ["controller", ControllerDefinition, () => peers.controller()],
  ["quorum", QuorumDefinition, () => peers.quorum(nodeWith("controller"))],
];

/** The first message is empty, the others have random fields; undefined if the bytes are not a valid message of this type. */
function messageOf(method: Method, number: number): unknown {
  const random = new FrameRandom(7, number);
  const bytes = new Bytes();
  if (number > 0) protobufFields(bytes, random, 0);
  try {
    const message = method.request.decode(bytes.copy());
    return method.key === "handle" && number > 0 ? { ...(message as KafkaCall), ...clientsRequest(random) } : message;
  } catch {
    return undefined;
  }
}

/** A client request with default values only, or an empty body. */
function clientsRequest(random: FrameRandom): Pick<KafkaCall, "apiKey" | "apiVersion" | "body"> {
  const { key, versions, writeRequest } = random.pick([...apis.values()]);
  const apiVersion = versions.min + random.below(versions.max - versions.min + 1);
  const writer = new Writer();
  if (!random.oneIn(4)) writeRequest(writer, {}, apiVersion);
  return { apiKey: key, apiVersion, body: writer.toBytes() };
}

async function ask(service: object, method: Method, message: unknown): Promise<void> {
  const gone = new AbortController();
  const call = { ...noContext, signal: gone.signal };
  const answered = async () => {
    const reply = implementationOf(service)[method.key]!(message, call);
    if (!method.serverStream) return reply;
    for await (const update of reply as AsyncIterable<unknown>) return update;
    return undefined;
  };
  await Promise.race([answered().catch(() => undefined), simulateDelay(PATIENCE_MS)]);
  gone.abort();
}

const calls = services.flatMap(([name, definition, service]) =>
  methodsOf(definition).map((method) => [`${name}.${method.key}`, method, service] as const),
);

it.each(calls)("%s", async (_, method, service) => {
  const messages = Array.from({ length: MESSAGES }, (_, number) => messageOf(method, number));
  for (const message of messages) if (message !== undefined) await ask(service(), method, message);
  expect(fatal).toEqual([]);
});

it("the node still serves", async () => {
  await ready();
  expect(fatal).toEqual([]);
  expect(host.notReady()).toEqual([]);
});

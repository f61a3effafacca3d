import { connect } from "node:net";
import * as contracts from "@moldau/contracts";
import { useStallFreeTime } from "@moldau/e2e-support";
import {
  type ClusterTls,
  createPeers,
  createServiceRegistry,
  implementationOf,
  methodsOf,
  noContext,
  type OwnedPeers,
  type Refusal,
  type RoleName,
  type RpcServer,
  type Service,
  type ServiceDefinition,
  startRpcServer,
} from "@moldau/rpc";
import { type CertificateAndKey, createAuthority } from "@moldau/tls";
import { clusterTls } from "../testing/certificates";

useStallFreeTime();

// Every method of every service, over real connections, with each kind of certificate.

const services = Object.entries(contracts)
  .filter(([name]) => name.endsWith("Definition"))
  .map(([, definition]) => definition as unknown as ServiceDefinition);
const methods = services.flatMap((service) => methodsOf(service).map((method) => ({ service, method })));
const roles: RoleName[] = ["controller", "broker", "coordinator", "gateway"];

let authority: CertificateAndKey;
let server: RpcServer;
let atServer: Refusal[];
let atCaller: Refusal[];
const called: string[] = [];
const open: OwnedPeers[] = [];

async function serve(tls: ClusterTls | undefined): Promise<void> {
  const registry = createServiceRegistry();
  for (const service of services) {
    const implementation = methodsOf(service).map(({ key, serverStream, reply }) => {
      const answer = () => {
        called.push(`${service.name}.${key}`);
        return reply.decode(new Uint8Array(0));
      };
      const stream = async function* () {
        yield answer();
      };
      return [key, serverStream ? stream : async () => answer()];
    });
    registry.offer(service as never, Object.fromEntries(implementation) as never);
  }
  atServer = [];
  server = await startRpcServer({
    host: "127.0.0.1",
    port: 0,
    services: registry,
    tls,
    onRefused: (refusal) => atServer.push(refusal),
  });
}

function peersWith(tls: ClusterTls | undefined): OwnedPeers {
  const refusals: Refusal[] = [];
  atCaller = refusals;
  const peers = createPeers({
    nodeId: 7,
    localNode: () => undefined,
    addressOf: () => ({ host: "127.0.0.1", port: server.port }),
    controllers: [{ id: 1, host: "127.0.0.1", port: server.port }],
    controllerTimeoutMs: 300,
    tls,
    onRefused: (refusal) => refusals.push(refusal),
  });
  open.push(peers);
  return peers;
}

function serviceOf(peers: OwnedPeers, { name }: ServiceDefinition): Service<never> {
  const of: Record<string, () => unknown> = {
    Broker: () => peers.broker(1),
    Controller: () => peers.controller(),
    Coordinator: () => peers.coordinator(1),
    Node: () => peers.node(1),
    Quorum: () => peers.quorum(1),
  };
  return of[name]!() as Service<never>;
}

/** Calls a method with the request that this caller may send; resolves with "served" or the reason of the refusal. */
async function call(
  peers: OwnedPeers,
  { service, method }: (typeof methods)[number],
  deadlineMs = 2_000,
): Promise<string> {
  const request = { ...(method.request.decode(new Uint8Array(0)) as object), ...senders[nameOf({ service, method })] };
  const context = { ...noContext, deadlineMs };
  try {
    const answer = implementationOf(serviceOf(peers, service))[method.key]!(request, context);
    if (method.serverStream) for await (const _ of answer as AsyncIterable<unknown>) break;
    else await answer;
    return "served";
  } catch (error) {
    return (error as Error).message;
  }
}

function nameOf({ service, method }: (typeof methods)[number]): string {
  return `${service.name}.${method.key}`;
}

/** What requests say about their sender, node 7. */
const senders: Record<string, object> = {
  "Broker.read": { replicaId: -1 },
  "Broker.inspectLog": { brokerId: 7 },
  "Broker.claim": { ownerId: 7 },
  "Coordinator.prepareShards": { leavingNodeId: 7 },
  "Controller.registerNode": { nodeId: 7 },
  "Controller.heartbeat": { nodeId: 7 },
  "Controller.alterPartition": { brokerId: 7 },
  "Controller.assignReplicasToDirs": { brokerId: 7 },
  "Controller.allocateProducerIds": { nodeId: 7 },
  "Controller.admitConnections": { nodeId: 7 },
  "Controller.exchangeTenantUsage": { nodeId: 7 },
  "Controller.divideQuotas": { nodeId: 7 },
  "Controller.reportClientLoad": { nodeId: 7 },
  "Controller.watchMetadata": { nodeId: 7 },
  "Quorum.step": { from: 7 },
};

beforeAll(async () => {
  authority = await createAuthority("cluster");
  await serve(await clusterTls(authority, { roles, nodeId: 1, clusterId: "ours" }));
});
beforeEach(() => {
  called.length = atServer.length = 0;
});
afterEach(() => open.splice(0).forEach((peers) => peers.close()));
afterAll(() => server.stop(0));

const refused: [string, RegExp, () => Promise<ClusterTls | undefined>][] = [
  ["without a certificate", /plaintext/, async () => undefined],
  ["with a client's certificate", /names no cluster role/, () => clusterTls(authority, undefined)],
  [
    "with the certificate of another cluster",
    /issued by CN=other/,
    async () => clusterTls(await createAuthority("other"), { roles, nodeId: 7 }, { trusted: [authority] }),
  ],
  [
    "of another cluster that has the same authority",
    /is for cluster theirs/,
    async () => {
      const tls = await clusterTls(authority, { roles, nodeId: 7, clusterId: "theirs" });
      // Otherwise the caller would be the one that refuses.
      return { ...tls, identity: { ...tls.identity, clusterId: undefined } };
    },
  ],
];

describe.each(refused)("a caller %s", (kind, why, certificate) => {
  it("is refused by every method, and both sides know why", async () => {
    const peers = peersWith(await certificate());
    const outcomes = await Promise.all(methods.map((each) => call(peers, each)));
    expect(outcomes).not.toContain("served");
    expect(called).toEqual([]);
    // The caller of the test before may have tried once more.
    const noted = atServer.find(({ reason }) => why.test(reason));
    expect(noted).toBeDefined();
    expect(atCaller[0]).toMatchObject({ by: "peer", peer: `127.0.0.1:${server.port}` });
    expect(atCaller[0]!.reason).toMatch(why);
    if (kind.startsWith("without")) return;
    expect(noted!.certificate).toMatchObject({
      expires: expect.stringMatching(/GMT$/),
      issuer: expect.any(String),
    });
  });
});

it.each(roles)("a %s may call just the methods of its role", async (role) => {
  const peers = peersWith(await clusterTls(authority, { roles: [role], nodeId: 7 }));
  // A controller may only ask to become a voter.
  const tried = methods.filter(({ method }) => role !== "controller" || method.key !== "handle");
  const outcomes = await Promise.all(tried.map(async (each) => ({ ...each, outcome: await call(peers, each) })));
  const served = outcomes.filter(({ outcome }) => outcome === "served").map(nameOf);
  for (const each of outcomes) {
    if (each.outcome !== "served")
      expect(each.outcome).toMatch(
        new RegExp(`refused: ${nameOf(each)}: (the method is restricted to|only a (gateway|broker) may)`),
      );
  }
  expect([...called].sort()).toEqual([...served].sort());
  expect(served).toMatchSnapshot();
});

it("a monitor may call no method", async () => {
  const peers = peersWith(await clusterTls(authority, { roles: ["monitor"] }));
  expect(await Promise.all(methods.map((each) => call(peers, each)))).toEqual(
    methods.map((each) => expect.stringContaining(`refused: ${nameOf(each)}: the method is restricted to`)),
  );
  expect(called).toEqual([]);
});

it("a controller may ask controllers for nothing that clients ask, and coordinators for nothing", async () => {
  const peers = peersWith(await clusterTls(authority, { roles: ["controller"], nodeId: 7 }));
  for (const each of methods.filter(({ method }) => method.key === "handle"))
    expect(await call(peers, each)).toContain(`refused: ${nameOf(each)}: `);
  expect(called).toEqual([]);
});

it("a node cannot speak in the name of another, nor for a role that it does not have", async () => {
  const peers = peersWith(await clusterTls(authority, { roles: ["broker"], nodeId: 8 }));
  for (const name of ["Controller.registerNode", "Controller.heartbeat", "Controller.watchMetadata"]) {
    const each = methods.find((method) => nameOf(method) === name)!;
    expect(await call(peers, each)).toContain("claims to come from node 7");
  }
  for (const [refusals, by] of [
    [atServer, "us"],
    [atCaller, "peer"],
  ] as const) {
    const certificate = {
      subject: expect.stringMatching(/^CN=node/),
      issuer: "CN=cluster",
      expires: expect.any(String),
    };
    // The server may also have rejected a last attempt of the previous test's caller.
    const noted = refusals.find(({ reason }) => reason.includes("claims to come from node 7"));
    expect(noted).toMatchObject({ by, certificate });
  }
  expect(called).toEqual([]);
});

it("a caller does not trust a server with another role or node, or of another cluster", async () => {
  const former = server;
  const own = await clusterTls(authority, { roles, nodeId: 7 });
  const read = methods.find(({ method }) => method.key === "describeLogDirs")!;
  const attempt = async (tls: ClusterTls): Promise<string> => {
    await serve(tls);
    const outcome = await call(peersWith(own), read);
    await server.stop(0);
    return outcome;
  };
  try {
    expect(await attempt(await clusterTls(authority, { roles: ["gateway"], nodeId: 1 }))).toContain(
      "expected a broker",
    );
    expect(await attempt(await clusterTls(authority, { roles, nodeId: 2 }))).toContain(
      "expected node 1 at that address",
    );
    const other = await createAuthority("other");
    expect(await attempt(await clusterTls(other, { roles, nodeId: 1 }, { trusted: [authority] }))).toContain(
      "issued by CN=other",
    );
    const days = { validFromMs: Date.now() - 3 * 86_400_000, days: 1 };
    expect(await attempt(await clusterTls(authority, { roles, nodeId: 1 }, days))).toContain("expired");
    expect(called).toEqual([]);
  } finally {
    server = former;
  }
});

it("serves its peers while others say nothing, or nonsense", async () => {
  const random = (length: number) => Buffer.from(Array.from({ length }, (_, i) => (i * 7919) % 251));
  const openings = [undefined, Buffer.of(0x16), Buffer.concat([Buffer.of(0x16, 3, 1, 2, 0), random(512)]), random(900)];
  const peers = peersWith(await clusterTls(authority, { roles: ["gateway"], nodeId: 7 }));
  const sockets = Array.from({ length: 400 }, (_, i) => {
    const socket = connect(server.port, "127.0.0.1").on("error", () => undefined);
    const opening = openings[i % openings.length];
    if (opening !== undefined) socket.write(opening);
    return socket.resume();
  });
  try {
    const append = methods.find(({ method }) => method.key === "append")!;
    // The server accepts in order, so it has all connections when it rejects the last one.
    await new Promise((resolve) => sockets.at(-1)!.once("close", resolve));
    // The deadline is below the time after which the server gives up a handshake.
    expect(await call(peers, append, 4_500)).toBe("served");
    const lastSilent = sockets.at(-openings.length)!;
    expect(lastSilent.readyState).toBe("open");
    expect(called).toEqual(["Broker.append"]);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
});

describe("while a cluster changes over", () => {
  const append = () => methods.find(({ method }) => method.key === "append")!;
  let former: RpcServer;
  beforeAll(() => (former = server));
  afterEach(() => server.stop(0));
  afterAll(() => (server = former));

  it("a node with a certificate serves those without one", async () => {
    await serve(await clusterTls(authority, { roles, nodeId: 1 }, { acceptsPlaintext: true }));
    expect(await call(peersWith(undefined), append())).toBe("served");
    expect(await call(peersWith(await clusterTls(authority, { roles: ["gateway"], nodeId: 7 })), append())).toBe(
      "served",
    );
  });

  it("and calls those that know no TLS", async () => {
    await serve(undefined);
    const tls = { roles: ["gateway" as const], nodeId: 7 };
    expect(await call(peersWith(await clusterTls(authority, tls, { acceptsPlaintext: true })), append())).toBe(
      "served",
    );
    expect(await call(peersWith(await clusterTls(authority, tls)), append())).toMatch(/does not use TLS/);
  });
});

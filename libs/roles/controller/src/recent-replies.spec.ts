// A controller role behind the route that gateways use, on a connection that breaks once.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { codecOf, ControllerDefinition, KafkaAnswer, KafkaCall } from "@moldau/contracts";
import { ApiKey, type CreateTopicsResponse, type UnregisterBrokerResponse } from "@moldau/protocol";
import { followController, implementationOf, noContext, PeerUnavailable, RemoteError, serviceOf } from "@moldau/rpc";
import { RecentReplies } from "./recent-replies";
import { ask, type ControllerNode, join as register, RoleCluster } from "./testing/role-cluster";

const directory = mkdtempSync(join(tmpdir(), "recent-replies-"));
const cluster = new RoleCluster([201], directory, { "broker.session.timeout.ms": "3600000" });
let node: ControllerNode;

beforeAll(async () => {
  node = await cluster.start(201);
  await cluster.active();
  for (const nodeId of [1, 2]) await register(node, nodeId);
});
afterAll(async () => {
  await cluster.stopAll();
  rmSync(directory, { recursive: true, force: true });
});

type Deliver = () => Promise<unknown>;

/** A caller whose first call fails as possibly sent. `carry` decides whether and when that request arrives. */
function callerWithBrokenConnection(
  carry: (deliver: Deliver) => unknown,
  controller = node.service,
  monotonicMs = () => 0,
) {
  let isFirst = true;
  const connection = serviceOf(ControllerDefinition, ({ key }) => async (request, call) => {
    const deliver = async () => implementationOf(controller)[key]!(request, call);
    if (!isFirst) return deliver();
    isFirst = false;
    await carry(deliver);
    throw new PeerUnavailable("the controller is silent", true);
  });
  const time = { monotonicMs, sleep: () => Promise.resolve() };
  return { service: followController({ voters: [201], nodeId: 7, at: () => connection, ...time }) };
}

async function createTopic(caller: Pick<ControllerNode, "service">, name: string): Promise<number> {
  const request = { topics: [{ name, numPartitions: 1, replicationFactor: 1 }], timeoutMs: 30_000 };
  const { response } = await ask<CreateTopicsResponse>(caller, ApiKey.CreateTopics, 4, request);
  return response.topics[0]!.errorCode;
}

const lost = { message: "the controller is silent", mayHaveBeenSent: true };

it.each<[string, (deliver: Deliver) => unknown]>([
  ["finished", (deliver) => deliver()],
  ["running", (deliver) => void deliver()],
])("recovers the reply to a request that is %s", async (name, carry) => {
  expect(await createTopic(callerWithBrokenConnection(carry), name)).toBe(KafkaError.NONE);
  expect(await createTopic(callerWithBrokenConnection(carry), name)).toBe(KafkaError.TOPIC_ALREADY_EXISTS);
});

it("reports that a broker is unregistered, with the offset of that change", async () => {
  await register(node, 3, ["coordinator"]);
  const caller = callerWithBrokenConnection((deliver) => deliver());
  const { answer, response } = await ask<UnregisterBrokerResponse>(caller, ApiKey.UnregisterBroker, 0, { brokerId: 3 });
  expect(response.errorCode).toBe(KafkaError.NONE);
  expect(answer.metadataOffset).toBeGreaterThan(0);
});

it.each([
  ["changeTenant", { change: "{}", validateOnly: false }],
  ["changeMirror", { name: "", change: "{}" }],
] as const)("asks for the reply of %s", async (method, request) => {
  const replies = new RecentReplies({ isActive: true, leaderId: 201 });
  const reply = { errorCode: KafkaError.NONE, errorMessage: "", leaderId: 201, metadataOffset: 12 };
  const handler = jest.fn(() => Promise.resolve(reply));
  const { service } = callerWithBrokenConnection((deliver) => deliver(), {
    ...node.service,
    [method]: replies.keep(ControllerDefinition.methods[method].responseType, handler),
    recoverReply: (recovery) => replies.recover(recovery),
  });
  expect(await implementationOf(service)[method]!(request, noContext)).toEqual(reply);
  expect(handler).toHaveBeenCalledTimes(1);
});

it.each([
  { recoveryMs: 0, silenceMs: 10_000, outcome: "recovered" },
  { recoveryMs: 0, silenceMs: 12_000, outcome: lost.message },
  { recoveryMs: 25_000, silenceMs: 24_000, outcome: "recovered" },
  { recoveryMs: 25_000, silenceMs: 26_000, outcome: lost.message },
])("waits for the longer of a deadline of 11 s and $recoveryMs ms: $silenceMs ms", async (row) => {
  let nowMs = 0;
  const reply = codecOf(KafkaAnswer).encode({ body: Buffer.from("recovered") });
  const { service } = callerWithBrokenConnection(
    () => (nowMs += row.silenceMs),
    { ...node.service, recoverReply: () => Promise.resolve({ errorCode: KafkaError.NONE, leaderId: 201, reply }) },
    () => nowMs,
  );
  const context = { ...noContext, deadlineMs: 11_000, recoveryMs: row.recoveryMs };
  const outcome = await service.handle(KafkaCall.decode(new Uint8Array()), context).then(
    ({ body }) => Buffer.from(body).toString(),
    (error: Error) => error.message,
  );
  expect(outcome).toBe(row.outcome);
});

it("does not execute a request that arrives after its caller has given it up", async () => {
  let late!: Deliver;
  const caller = callerWithBrokenConnection((deliver) => (late = deliver));
  await expect(createTopic(caller, "late")).rejects.toMatchObject(lost);
  await expect(late()).rejects.toThrow("the caller has given up this request");
  expect(await createTopic(caller, "late")).toBe(KafkaError.NONE);
});

it("reports the broken connection if the controller is of a release that keeps no replies", async () => {
  const older = { ...node.service, recoverReply: () => Promise.reject(new RemoteError("no such method")) };
  const caller = callerWithBrokenConnection((deliver) => deliver(), older);
  await expect(createTopic(caller, "older")).rejects.toMatchObject(lost);
});

it("sends the caller to the active controller after a reply of NOT_CONTROLLER", async () => {
  const replies = new RecentReplies({ isActive: false, leaderId: 202 });
  const refusal = { errorCode: KafkaError.NOT_CONTROLLER, leaderId: 202 };
  const handle = replies.keep(KafkaAnswer, (): Promise<KafkaAnswer> =>
    Promise.resolve({ ...refusal, body: new Uint8Array() }),
  );
  await handle({ requestId: 1 }, noContext);
  await handle({ requestId: 1 }, noContext);
  expect(await replies.recover({ requestId: 1 })).toEqual(refusal);
});

it("forgets the oldest replies beyond its limit", async () => {
  const replies = new RecentReplies({ isActive: true, leaderId: 201 });
  const handle = replies.keep(KafkaAnswer, (): Promise<KafkaAnswer> =>
    Promise.resolve({ body: new Uint8Array(1024 * 1024) }),
  );
  for (let requestId = 0; requestId < 10; requestId++) await handle({ requestId }, noContext);
  expect((await replies.recover({ requestId: 0 })).reply).toBeUndefined();
  expect((await replies.recover({ requestId: 9 })).reply?.length).toBeGreaterThan(1024 * 1024);
});

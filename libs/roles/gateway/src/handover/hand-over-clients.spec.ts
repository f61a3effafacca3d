import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  readFetchResponse,
  readHeartbeatResponse,
  readProduceResponse,
  writeFetchRequest,
  writeProduceRequest,
  Writer,
} from "@moldau/protocol";
import type { ResponseFrame, Call, ClientInformation } from "../requests/call";
import { read } from "../testing/one-gateway";
import { handOverClients } from "./hand-over-clients";
import { Redirects } from "./redirects";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const SERVED: ResponseFrame = [];
const VERSION = 3;
const clock = { monotonicMs: () => Date.now() };

function setUp() {
  const redirects = new Redirects(clock);
  const state = { successor: "other address" as string | undefined, isOver: false };
  const open = new Set<ReturnType<typeof connect>>();
  function connect(softwareName?: string) {
    const client: ClientInformation = { port: 1, ...(softwareName && { softwareName }) };
    const send = async (
      apiKey: number,
      write?: (writer: Writer) => void,
      response: Promise<ResponseFrame> | ResponseFrame = SERVED,
    ) => {
      const writer = new Writer();
      write?.(writer);
      const call = { apiKey, version: apiKey === ApiKey.Fetch ? 11 : VERSION, correlationId: 7, client, listener: "L" };
      const signal = new AbortController().signal;
      return redirects.serve({ ...call, body: writer.toBytes(), signal } as Call, undefined, () => response);
    };
    const connection = {
      label: "L",
      data: { client, login: { isInProgress: false } },
      closed: false,
      leave(): void {
        connection.closed = true;
        open.delete(connection);
        redirects.disconnected(client);
      },
      async produce(acks = -1): Promise<number> {
        const topicData = [{ name: "t", partitionData: [{ index: 0, records: new Uint8Array(1) }] }];
        const response = await send(ApiKey.Produce, (w) => writeProduceRequest(w, { acks, topicData }, VERSION));
        if (response === SERVED) return 0;
        return read(response, false, readProduceResponse, VERSION).responses[0]!.partitionResponses[0]!.errorCode;
      },
      /** Finds no records, and waits forever. */
      async fetch(): Promise<number> {
        const topics = [{ topic: "t", partitions: [{ partition: 0 }] }];
        const response = await send(ApiKey.Fetch, (w) => writeFetchRequest(w, { topics }, 11), new Promise(() => 0));
        return read(response, false, readFetchResponse, 11).responses[0]!.partitions[0]!.errorCode;
      },
      async heartbeat(): Promise<number> {
        const response = await send(ApiKey.Heartbeat);
        return response === SERVED ? 0 : read(response, false, readHeartbeatResponse, VERSION).errorCode;
      },
    };
    open.add(connection);
    return connection;
  }
  const stop = () =>
    void handOverClients({
      connections: () => [...open],
      listeners: (successor) => new Set(successor === state.successor ? ["L"] : []),
      redirects,
      clock,
      clientsMs: 3_000,
      deadlineMs: clock.monotonicMs() + 7_500,
    }).then(() => (state.isOver = true));
  return { connect, stop, state };
}

const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);

it("closes the connections of named clients, and rejects the records of those that come back and stay", async () => {
  const { connect, stop, state } = setUp();
  const first = connect("java");
  stop();
  await pass(100);
  expect(first.closed).toBe(true);
  const second = connect("java");
  expect(await second.produce()).toBe(0);
  await pass(1_000);
  expect([second.closed, state.isOver]).toEqual([true, false]);
  const third = connect("java");
  expect([await third.produce(), await third.produce(0)]).toEqual([KafkaError.NOT_LEADER_OR_FOLLOWER, 0]);
  await pass(1_400);
  expect(state.isOver).toBe(false);
  await pass(200);
  expect(state.isOver).toBe(true);
});

it("ends the waiting fetch of a client without a name, and waits for its next heartbeat", async () => {
  const { connect, stop, state } = setUp();
  const member = connect();
  const fetching = member.fetch();
  stop();
  expect([await fetching, await member.heartbeat()]).toEqual([KafkaError.NOT_LEADER_OR_FOLLOWER, 0]);
  await pass(5_000);
  expect([member.closed, state.isOver]).toEqual([false, false]);
  expect(await member.heartbeat()).toBe(KafkaError.NOT_COORDINATOR);
  await pass(1_600);
  expect(state.isOver).toBe(true);
});

it("waits for a member that lost its connection just before the stop, until the deadline", async () => {
  const { connect, stop, state } = setUp();
  const member = connect();
  await member.heartbeat();
  member.leave();
  stop();
  await pass(7_000);
  expect(state.isOver).toBe(false);
  await pass(600);
  expect(state.isOver).toBe(true);
});

it("stops waiting when the other gateways stop too", async () => {
  const { connect, stop, state } = setUp();
  await connect().heartbeat();
  stop();
  await pass(100);
  state.successor = undefined;
  await pass(100);
  expect(state.isOver).toBe(true);
});

it("only closes connections behind a load balancer", async () => {
  const { connect, stop, state } = setUp();
  state.successor = "same address";
  const client = connect();
  stop();
  expect(await client.produce()).toBe(0);
  await pass(100);
  expect([client.closed, state.isOver]).toEqual([true, true]);
});

it.each([
  ["until it ends", false, 100],
  ["for a limited time if it never ends", true, 2_000],
])("waits for a late authentication of kafkajs %s", async (_, isInProgress, remainingMs) => {
  const { connect, stop, state } = setUp();
  connect();
  stop();
  await pass(1_200);
  const { login } = connect().data;
  login.isInProgress = true;
  await pass(2_000);
  expect(state.isOver).toBe(false);
  login.isInProgress = isInProgress;
  await pass(remainingMs);
  expect(state.isOver).toBe(true);
});

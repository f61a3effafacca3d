import { KafkaError } from "@moldau/base";
import { ApiKey, ErrorCounts } from "@moldau/protocol";
import { createTestTelemetry } from "@moldau/telemetry";
import { ClientMonitor } from "./client-monitor";
import { DEPARTED_MAX, SUMS_MAX, TOPICS_MAX, type TrackedConnection } from "./client-table";

function start() {
  let nowMs = 0;
  const telemetry = createTestTelemetry();
  const monitor = new ClientMonitor({ nodeId: 1, telemetry, clock: { monotonicMs: () => nowMs } });
  monitor.start();
  const { table } = monitor;
  function connect(clientId: string, address = "10.0.0.1") {
    const client: TrackedConnection = { address };
    const channel = { mutedMs: 0 };
    const call = () => ({ apiKey: 0, clientId, requester: { principal: "User:a" }, client, channel, startedMs: nowMs });
    return {
      channel,
      send({ bytes = 100, errorCode = 0, ...rest }: Partial<ReturnType<typeof call>> & Details = {}) {
        const errors = new ErrorCounts();
        errors.add(errorCode);
        table.count({ ...call(), errors, ...rest }, bytes, 10, nowMs);
        return this;
      },
      write: (topic: string) => table.countTopic(call(), "produce", topic, 50, 0),
      close: () => table.disconnected(client, nowMs),
    };
  }
  return {
    monitor,
    connect,
    at: (ms: number) => void (nowMs = ms),
    clients: async () => (await monitor.own()).clients,
    series: (name: string) => Array.from(telemetry.metrics.read(name), ([labels, value]) => [labels[1], value]),
  };
}

interface Details {
  bytes?: number;
  errorCode?: number;
  groupId?: string;
}

it("sums the connections of a client, and gives its rates over the last windows", async () => {
  const { connect, at, clients } = start();
  const [first, second] = [connect("shop"), connect("shop")];
  for (let ms = 0; ms < 22_000; ms += 100) {
    at(ms);
    first.send().write("orders");
    if (ms % 1_000 === 0) {
      second.channel.mutedMs += 250;
      second.send({ bytes: 0, errorCode: KafkaError.MESSAGE_TOO_LARGE });
    }
  }
  at(22_000);
  const rates = { bytesIn: 1_000, bytesOut: 110, requests: 11, errors: 1, throttleMs: 250 };
  const topics = [{ name: "orders", bytesIn: 500, bytesOut: 0, errors: 0 }];
  expect(await clients()).toMatchObject([{ connections: 2, lastError: "MESSAGE_TOO_LARGE", topics, ...rates }]);
  at(90_000);
  expect(await clients()).toMatchObject([{ requests: 0, lastError: null, topics: [{ name: "orders", bytesIn: 0 }] }]);
  at(400_000);
  expect(await clients()).toMatchObject([{ connections: 2, topics: [] }]);
});

it("lists the groups that a client takes part in, and counts no error for a rebalance", async () => {
  const { connect, clients } = start();
  connect("worker")
    .send({ apiKey: ApiKey.Heartbeat, groupId: "billing", errorCode: KafkaError.REBALANCE_IN_PROGRESS })
    .send({ apiKey: ApiKey.OffsetDelete, groupId: "administered" });
  connect("denied").send({
    apiKey: ApiKey.JoinGroup,
    groupId: "secret",
    errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED,
  });
  expect(await clients()).toMatchObject([
    { groups: ["billing"], errors: 0 },
    { groups: [], errors: 1 },
  ]);
});

it("shows a client for a minute after it has disconnected, also if a request ends after its connection", async () => {
  const { connect, at, clients } = start();
  const [early, late] = [connect("early").send(), connect("late")];
  for (const connection of [early, late]) {
    connection.close();
    connection.send();
  }
  expect(await clients()).toMatchObject([
    { connections: 0, requests: 2 },
    { connections: 0, requests: 1 },
  ]);
  at(60_000);
  expect(await clients()).toEqual([]);
});

it.each(["connection", "request"])("keeps the load, but not the names, of a new id for each %s", async (each) => {
  const { connect, clients, series } = start();
  connect("steady").send({ bytes: 1_000_000 });
  const shared = connect("");
  for (let i = 0; i < 20_000; i++) {
    if (each === "request") shared.send({ clientId: `id-${i}` });
    else connect(`id-${i}`).send().close();
  }
  const listed = await clients();
  expect(listed.length).toBeLessThanOrEqual(DEPARTED_MAX + 3);
  expect(listed.reduce((sum, { requests }) => sum + requests, 0)).toBe(20_001);
  expect(listed.filter(({ clientId }) => clientId === null)).toMatchObject([{ address: "10.0.0.1", connections: 0 }]);
  expect(series("moldau_client_bytes_in_rate")).toEqual([
    ["steady", 1_000_000],
    ["(other)", 2_000_000],
  ]);
  expect(series("moldau_client_request_rate")).toEqual([["(other)", 20_001]]);
});

it("stays bounded with a new address for each connection, and with long ids", async () => {
  const { connect, clients } = start();
  for (let i = 0; i < 5_000; i++) connect("x".repeat(30_000), `address-${i}`).send().close();
  const listed = await clients();
  expect([listed.length, listed[0]!.clientId!.length]).toEqual([DEPARTED_MAX + SUMS_MAX, 200]);
});

it("lists 10,000 connected clients, and names ten of them in a metric", async () => {
  const { monitor, connect, clients, series } = start();
  for (let i = 0; i < 10_000; i++) connect(`id-${i}`).send({ bytes: i < 20 ? 1_000_000 + i : 1 });
  connect("failing").send({ bytes: 0, errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER });
  expect(await clients()).toHaveLength(10_001);
  expect(series("moldau_client_bytes_in_rate").map(([id]) => id)).toEqual([
    ...Array.from({ length: 10 }, (_, i) => `id-${19 - i}`),
    "(other)",
  ]);
  expect(await monitor.own(2)).toMatchObject({
    clients: [{ clientId: "failing" }, { clientId: "id-19" }],
    omitted: 9_999,
  });
});

it("reports that topics are omitted, until their clients have gone", async () => {
  const { monitor, connect, at } = start();
  const greedy = connect("greedy");
  for (let i = 0; i <= TOPICS_MAX; i++) greedy.write(`topic-${i}`);
  expect(monitor.table.hasRoomForTopics).toBe(false);
  greedy.close();
  at(60_000);
  expect(await monitor.own()).toMatchObject({ clients: [], omitsTopics: false });
});

import type { ClientDescription, ClientQuery } from "@moldau/extensions";
import type { ActivityReport } from "@moldau/host";
import { gatherClients } from "./gather-clients";
import { noRates } from "./recent-counts";
import { selectClients, type Viewer } from "./select-clients";

const topic = (name: string, bytesOut: number) => ({ name, bytesIn: 0, bytesOut, errors: 0 });
const client = (clientId: string, fields: Partial<ClientDescription>): ClientDescription => ({
  ...noRates(),
  principal: "User:a",
  clientId,
  software: null,
  softwareVersion: null,
  address: "10.0.0.1",
  gateways: [],
  connections: 1,
  groups: [],
  topics: [],
  lastError: null,
  ...fields,
});
const report = (nodeId: number, clients?: ClientDescription[], omitted = 0): ActivityReport => ({
  nodeIds: [nodeId],
  version: "0.7.0",
  uptimeSeconds: 1,
  memoryBytes: 1,
  disk: null,
  load: [],
  topics: [],
  groups: nodeId === 1 ? [["idle", 30]] : [],
  lags: nodeId === 1 ? [["idle", 500]] : [],
  gateways: clients && [
    { nodeId, clients: clients.map((each) => ({ ...each, gateways: [nodeId] })), omitted, omitsTopics: false },
  ],
});
const reports = [
  report(1, [
    client("billing", { groups: ["invoices"], topics: [topic("orders", 100)], bytesOut: 100, requests: 1 }),
    client("audit", {
      principal: "User:b",
      topics: [topic("secrets", 5)],
      bytesOut: 5,
      requests: 9,
      software: "Sarama",
    }),
  ]),
  report(2, [client("billing", { topics: [topic("orders", 200)], bytesOut: 200, requests: 2 })], 7),
  report(3),
];
const nodes = [1, 2, 3, 4, 5].map((nodeId) => ({
  nodeId,
  roles: ["gateway"],
  rack: null,
  state: nodeId === 5 ? ("fenced" as const) : ("up" as const),
  isActiveController: false,
  listeners: [],
}));
const administrator: Viewer = {
  seesNodes: true,
  seesClientsOf: () => true,
  seesTopic: () => true,
  seesGroup: () => true,
};

async function select(query: ClientQuery, viewer: Partial<Viewer> = {}) {
  const cluster = { nodes: () => Promise.resolve(nodes), reports: () => Promise.resolve(reports) };
  return selectClients(await gatherClients(cluster, { monotonicMs: () => 0 }), query, { ...administrator, ...viewer });
}

it("joins a client's connections to all gateways before it filters", async () => {
  expect(await select({ group: "invoices", activity: true })).toMatchObject({
    clients: [{ gateways: [1, 2], connections: 2, bytesOut: 300, topics: [topic("orders", 300)] }],
    activity: { groups: [{ name: "invoices", clients: 1, bytesOut: 300, lag: null }] },
  });
  expect((await select({ gateway: 2 })).clients).toMatchObject([{ gateways: [2], bytesOut: 200 }]);
});

it.each<[ClientQuery, string[]]>([
  [{}, ["billing", "audit"]],
  [{ sort: "requests" }, ["audit", "billing"]],
  [{ sort: "name", offset: 1, limit: 1 }, ["billing"]],
  [{ search: "sARAMA" }, ["audit"]],
  [{ principal: "User:b" }, ["audit"]],
  [{ topic: "orders", clientId: "audit" }, []],
  [{ address: "10.0.0.2" }, []],
])("selects %j", async (query, ids) => {
  expect((await select(query)).clients.map(({ clientId }) => clientId)).toEqual(ids);
});

it("sums all matching clients, and lists a group that has lag but no clients", async () => {
  expect(await select({ limit: 1 })).toMatchObject({ total: 2, totals: { connections: 3, requests: 12 } });
  expect((await select({ activity: true })).activity!.groups[1]).toMatchObject({
    name: "idle",
    lag: 500,
    lagSeconds: 30,
  });
});

it("names each running gateway whose clients are missing", async () => {
  expect((await select({})).gaps).toEqual([
    expect.stringMatching(/^7 less busy clients of gateway 2 .* RPC listener/),
    expect.stringMatching(/gateway 3 .*release 0\.7\.0/),
    expect.stringMatching(/gateway 4 .*has not responded/),
  ]);
});

it("reveals no name that the caller may not describe, also not by a filter", async () => {
  const viewer = { seesNodes: false, seesTopic: (name: string) => name === "orders", seesGroup: () => false };
  const list = await select({ activity: true }, viewer);
  expect(JSON.stringify(list)).not.toMatch(/secrets|invoices|idle|gateway \d|nodeIds|"gateways":\[\d/);
  expect([list.total, list.gaps.length]).toEqual([2, 1]);
  for (const query of [{ topic: "secrets" }, { group: "invoices" }, { gateway: 1 }, { search: "secrets" }])
    expect((await select(query, viewer)).total).toBe(0);
});

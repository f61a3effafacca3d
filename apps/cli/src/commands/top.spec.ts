import type { ClientDescription, ClientList } from "@moldau/extensions";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal, type FakeTerminalOptions } from "../testing/fake-terminal";

const rates = { bytesIn: 2_048, bytesOut: 0, requests: 12.4, errors: 0.01, throttleMs: 250 };
const topics = ["a", "b", "c", "d"].map((name) => ({ name, bytesIn: 512, bytesOut: 0, errors: 0 }));
const client: ClientDescription = {
  principal: "User:alice",
  clientId: "shop\u001b[2J",
  software: "librdkafka",
  softwareVersion: "2.12.0",
  address: "10.0.0.1",
  gateways: [1, 2],
  connections: 2,
  groups: [],
  topics,
  lastError: "MESSAGE_TOO_LARGE",
  ...rates,
};
const list: ClientList = {
  clients: [client],
  total: 1,
  totals: { connections: 2, ...rates },
  gaps: ["The clients of gateway 3 are missing."],
  activity: {
    topics: Array.from({ length: 100 }, (_, i) => ({ ...topics[0]!, name: `topic-${i}`, clients: 1 })),
    groups: [{ name: "billing", clients: 0, bytesOut: 0, lag: 500, lagSeconds: 30 }],
    nodes: [],
  },
};

function start(args: string, options?: FakeTerminalOptions) {
  const cluster = new FakeCluster();
  const listClients = (cluster.onListClients = jest.fn((): Promise<ClientList | undefined> => Promise.resolve(list)));
  const terminal = fakeTerminal(cluster, options);
  return { listClients, terminal, run: () => run(args.split(" "), terminal), out: () => terminal.out().toString() };
}

it("client list passes its filters on, and warns of missing clients even in a script", async () => {
  const { run, out, terminal, listClients } = start("client list --sort bytes-in --gateway 1 --topic a --limit 5");
  expect(await run()).toBe(0);
  expect(listClients).toHaveBeenCalledWith({ sort: "bytesIn", gateway: 1, topic: "a", limit: 5 });
  expect(out().split("\n")[1]!.split(/ {2,}/).join("|")).toBe(
    "shop\\u001b[2J|2.0 KB/s|0 B/s|12|0.1|250 ms/s|2|User:alice|10.0.0.1|1,2|a,b,+2|-|librdkafka 2.12.0|MESSAGE_TOO_LARGE",
  );
  expect(terminal.err()).toBe("warning: The clients of gateway 3 are missing.\n");
});

it("client list prints whole clients as JSON, and fails on Apache Kafka", async () => {
  const { run, out, listClients, terminal } = start("client list --output json");
  await run();
  expect(JSON.parse(out())).toEqual([client]);
  listClients.mockResolvedValue(undefined);
  expect([await run(), terminal.err()]).toEqual([1, expect.stringContaining("does not list its clients")]);
});

it("top prints plain updates into a pipe, and leaves room for the clients", async () => {
  const { run, out } = start("top --count 2");
  expect(await run()).toBe(0);
  expect(out().match(/^(TOPIC|billing|shop|warning)/gm)).toHaveLength(8);
  expect(out()).not.toMatch(/\p{Cc}(?<!\n)|topic-10/u);
});

it("top stays on the screen while the cluster does not respond, and restores the terminal", async () => {
  const { run, out, terminal, listClients } = start("top", {
    shown: true,
    onWrite: (written) => void (written.includes("out of date") && terminal.interrupt()),
  });
  const timeout = Object.assign(new Error("timed out"), { name: "KafkaClientError", code: 7, retriable: true });
  listClients.mockResolvedValueOnce(list).mockRejectedValue(timeout);
  expect(await run()).toBe(0);
  expect([out().startsWith("\x1b[?1049h"), out().endsWith("\x1b[?1049l"), out().includes("\x1b[2J")]).toEqual([
    true,
    true,
    false,
  ]);
});

it("client list takes a bare name for a user", async () => {
  const { run, listClients } = start("client list --principal alice");
  await run();
  expect(listClients).toHaveBeenCalledWith({ sort: "bytes", principal: "User:alice" });
});

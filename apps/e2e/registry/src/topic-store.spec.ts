// The kit's store with its default election, as a service other than the registry uses it.
import { createAdmin, createProducer } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import {
  createForwarder,
  createHandler,
  HttpError,
  LeaderForwarder,
  listen,
  NotLeader,
  readBody,
  type Route,
  type StoredRecord,
  TopicStore,
} from "@moldau/services-kit";
import { startCluster } from "@moldau/testkit";

let cluster: Awaited<ReturnType<typeof startCluster>>;
let closers: (() => unknown)[] = [];
const client = () => ({ bootstrap: cluster.bootstrap });

beforeAll(async () => void (cluster = await startCluster()));
afterEach(async () => {
  await Promise.all(closers.map((close) => close()));
  closers = [];
});
afterAll(() => cluster.stop());

/** A service in which each name can be claimed once. */
async function startNode(topic: string, { isEligible = true } = {}) {
  const claims = new Map<string, string | null>();
  const warnings: string[] = [];
  const apply = ({ key, value }: StoredRecord): boolean => {
    if (value === "invalid") throw new Error("not a claim");
    return key !== "ignored" && claims.set(key, value).has(key);
  };
  const claim = (name: string, owner: string) =>
    store.change("claims", async (write) => {
      if (claims.has(name)) throw new HttpError(409, "taken");
      await write([{ key: name, value: owner }]);
      return { owner };
    });
  const route: Route = {
    method: "POST",
    path: "/:name",
    async handle(exchange) {
      const body = await readBody(exchange.request, Infinity);
      return leader.serve(exchange, body, () => claim(exchange.params["name"]!, body.toString()));
    },
  };
  const listener = await listen({ host: "127.0.0.1", port: 0, handle: createHandler({ routes: [route] }) });
  const store = await TopicStore.open({
    client: client(),
    url: listener.url,
    groupId: topic,
    isEligible,
    replicationFactor: 3,
    sessionTimeoutMs: 10_000,
    heartbeatIntervalMs: 50,
    topics: { claims: { name: topic, apply } },
    log: (level, message) => void (level === "warn" && warnings.push(message)),
  }).catch((error: unknown) => listener.close().then(() => Promise.reject(error as Error)));
  const forwarder = await createForwarder();
  const leader = new LeaderForwarder({ election: store.election, forwarder, whyUntrusted: () => undefined });
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= listener.close().then(() => store.close().finally(() => forwarder.close())));
  closers.push(close);
  const post = async (name: string, body: string) =>
    (await fetch(`${listener.url}/${name}`, { method: "POST", body })).status;
  await store.election.changed.until(() => store.election.term > 0, 20_000);
  return { store, claims, warnings, claim, post, leader, close, url: listener.url };
}

it("has one writer, and a successor that knows all of its changes", async () => {
  const first = await startNode("claims");
  const second = await startNode("claims");
  expect(second.store.election.leader).toBe(first.url);
  await expect(second.claim("a", "direct")).rejects.toBeInstanceOf(NotLeader);

  const statuses = await Promise.all([first, second, first, second].map((node, i) => node.post("a", `owner ${i}`)));
  expect(statuses.toSorted()).toEqual([200, 409, 409, 409]);
  expect(second.leader.forwarded).toBe(2);
  await second.store.refresh("claims");
  expect([...second.claims]).toEqual([["a", `owner ${statuses.indexOf(200)}`]]);

  await first.close();
  expect([await second.post("a", "late"), await second.post("b", "new")]).toEqual([409, 200]);
});

it.each([
  { what: "forwards", before: [], error: expect.any(NotLeader) as unknown },
  { what: "fails", before: [{ key: "a", value: "a" }], error: expect.objectContaining({ status: 503 }) as unknown },
])("$what a change that meets an election after $before.length writes", async ({ before, error }) => {
  const topic = `interrupted-${before.length}`;
  const { store, claims } = await startNode(topic);
  let joining: Promise<unknown> | undefined;
  const change = store.change("claims", async (write) => {
    await write(before);
    joining = startNode(topic);
    await until("an election begins", () => !store.election.isLeader);
    await write([{ key: "b", value: "b" }]);
  });
  await expect(change).rejects.toEqual(error);
  await joining;
  expect(claims.has("b")).toBe(false);
});

it("elects no ineligible node", async () => {
  const { store } = await startNode("ineligible", { isEligible: false });
  expect(store.election).toMatchObject({ leader: undefined, isLeader: false, problem: "no node is eligible" });
});

it("rejects a write that is too large or that readers skip, and continues", async () => {
  const node = await startNode("rejected");
  await expect(node.claim("a", "x".repeat(2_000_000))).rejects.toMatchObject({ status: 413 });
  await expect(node.claim("a", "invalid")).rejects.toMatchObject({ status: 503 });
  expect(node.warnings).toEqual(["skipped the record at offset 0 of rejected: not a claim"]);
  expect(await node.claim("a", "valid")).toEqual({ owner: "valid" });
});

it("does not acknowledge a change if another program wrote after the decision", async () => {
  const { store, claims } = await startNode("shared");
  const other = createProducer(client());
  closers.push(() => other.close());
  const changeAfter = (key: string) =>
    store.change("claims", async (write) => {
      await other.send({ topic: "shared", key, value: "other" });
      await write([{ key: "own", value: "own" }]);
    });
  await expect(changeAfter("ignored")).resolves.toBeUndefined();
  await expect(changeAfter("foreign")).rejects.toThrow("another program wrote to shared");
  expect(claims.get("foreign")).toBe("other");
});

it("rejects a topic whose records could expire", async () => {
  const admin = createAdmin(client());
  closers.push(() => admin.close());
  await admin.createTopic({ name: "expiring", partitions: 1, replicationFactor: 1 });
  await expect(startNode("expiring")).rejects.toThrow("cleanup.policy=delete; it needs one partition");
});

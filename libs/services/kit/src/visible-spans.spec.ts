import type { Attributes } from "@moldau/telemetry";
import { visibleSpans } from "./visible-spans";

/** May describe the cluster, the topic sales and the group billing. Asking about another name would count as its failure. */
const user: Parameters<typeof visibleSpans>[1] = {
  authorizedOperations(names) {
    expect(names).toEqual([]);
    return Promise.resolve({ cluster: ["describe"], topics: new Map() });
  },
  listTopics: () => Promise.resolve([{ name: "sales", internal: false, partitions: 1 }]),
  listGroups: () => Promise.resolve([{ groupId: "billing", protocolType: "", state: "", type: "", coordinator: 1 }]),
};

function span(attributes: Attributes, rest: { name?: string; error?: string } = {}) {
  return { traceId: "t", name: "step", durationMs: 1, attributes, ...rest };
}

const open = span({ "messaging.destination.name": "sales" });

it.each([
  span({ "messaging.destination.name": "secret" }, { name: "wait in secret" }),
  span({ "moldau.topics": "sales,secret" }),
  span({ "messaging.consumer.group.name": "secret" }),
  span({ "moldau.possible_groups": '["billing","secret"]' }),
  span({ "moldau.sql.query": "CSAS_secret", "moldau.acl.topics": "sales,secret" }),
  span({ "moldau.connect.connector": "secret", "server.address": "secret.example" }),
])("hides $attributes, and the client ids and errors of its trace", async (hidden) => {
  const request = span({ "messaging.client.id": "consumer-secret-1" }, { error: "cannot read secret" });
  const visible = await visibleSpans([open, hidden, request], user);
  expect(JSON.stringify(visible)).not.toContain("secret");
  expect(visible).toMatchObject([open, { durationMs: 1 }, { error: "failed" }]);
});

it("shows who has sent a request only to administrators", async () => {
  const caller = { "user.name": "User:ann", "client.address": "10.0.0.7", "messaging.kafka.transactional.id": "till" };
  const request = span({ ...open.attributes, ...caller });
  expect(await visibleSpans([request], user)).toEqual([open]);
  const authorizedOperations: typeof user.authorizedOperations = async (names) => ({
    ...(await user.authorizedOperations(names)),
    cluster: ["alter"],
  });
  expect(await visibleSpans([request], { ...user, authorizedOperations })).toEqual([request]);
});

it("leaves a trace whole if the user may describe all of it", async () => {
  const spans = [open, span({ "messaging.client.id": "till", "moldau.sql.query": "Q", "moldau.acl.topics": "sales" })];
  expect(await visibleSpans(spans, user)).toEqual(spans);
});

it("shows a user without Describe on the cluster only the failures of its own topics, and no tenant", async () => {
  const failed = (traceId: string, attributes: Attributes) => ({
    ...span({ "moldau.cause": "error", ...attributes }),
    traceId,
  });
  const spans = [
    failed("own", { ...open.attributes, "moldau.tenant": "bill" }),
    failed("other", { "messaging.destination.name": "secret" }),
    failed("nameless", {}),
  ];
  const authorizedOperations = () => Promise.resolve({ cluster: [], topics: new Map() });
  expect(await visibleSpans(spans, { ...user, authorizedOperations })).toEqual([failed("own", open.attributes)]);
  expect(await visibleSpans(spans, user)).toHaveLength(3);
});

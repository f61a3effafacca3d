import type { FindGroupsReply } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { Call } from "../requests/call";
import { ClientGroups } from "./client-groups";

const HELD = { partition: 0, memberId: "m", committedOffset: 5, isFetchedElsewhere: false };

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function start(change: Partial<FindGroupsReply> = {}) {
  const findGroups = () => Promise.resolve({ groupIds: ["billing"], held: [HELD], ...change });
  const image = { brokers: new Map([[1, { nodeId: 1, roles: ["coordinator"] }]]) };
  const context = { nodeId: 9, observer: { image }, peers: { coordinator: () => ({ findGroups }) } };
  const groups = new ClientGroups(context as unknown as RoleContext<"gateway">);
  return (partition = 0) => {
    const closing = new AbortController();
    const parts = { client: {}, clientId: "rdkafka", requester: { host: "h" }, signal: closing.signal, startedMs: 0 };
    const call = parts as Call;
    const fetch = (...partitions: number[]) =>
      groups.noteFetch(call, { partitions: () => partitions.map((each) => ({ topicName: "t", partition: each })) });
    fetch(partition);
    const group = async () =>
      (await Promise.all([groups.of(call, { topic: "t", partition, offset: 5 }), jest.runAllTimersAsync()]))[0];
    return { fetch, group, close: () => closing.abort() };
  };
}

it.each<[string, Partial<FindGroupsReply>]>([
  ["two groups have the client id", { groupIds: ["billing", "shipping"] }],
  ["the member does not hold the partition", { held: [] }],
  ["the group has committed the record", { held: [{ ...HELD, committedOffset: 6 }] }],
  ["another gateway serves such a client", { held: [{ ...HELD, isFetchedElsewhere: true }] }],
])("names no group if %s", async (_why, reply) => {
  expect(await start(reply)().group()).toBeUndefined();
});

it("names no group while two connections fetch the partition", async () => {
  const connect = start();
  expect(await Promise.all([connect(), connect()].map(({ group }) => group()))).toEqual([undefined, undefined]);
});

it("keeps a member's group, and gives it to no other connection until the member's is closed", async () => {
  const connect = start();
  connect(1);
  const member = connect();
  expect(await member.group()).toBe("billing");
  member.fetch();
  const other = connect();
  expect([await other.group(), await member.group()]).toEqual([undefined, "billing"]);
  for (const { close } of [member, other]) close();
  expect(await connect().group()).toBe("billing");
});

import { KafkaError } from "@moldau/base";
import { type ShareRequest, ShareSessionEnd } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { SessionConnection, ShareSession } from "./share-session";
import { ShareSessions } from "./share-sessions";

let nowMs: number;
let sent: ShareRequest[];
let sessions: ShareSessions;

beforeEach(() => {
  [nowMs, sent] = [0, []];
  sessions = new ShareSessions({
    nodeId: 301,
    incarnationId: "incarnation",
    config: { number: () => 2 },
    clock: { monotonicMs: () => nowMs },
    peers: { broker: () => ({ share: (request: ShareRequest) => Promise.resolve(sent.push(request)) }) },
  } as unknown as RoleContext<"gateway">);
});

const connection = (isLeaving = false): SessionConnection => ({
  client: { port: 1 },
  channel: { mute() {}, isLeaving },
});
const name = (memberId: string, nodeId = 1) => ({ nodeId, groupId: "g", memberId });
const open = (memberId: string, on = connection()) => sessions.open(name(memberId), on) as ShareSession;

it("limits the sessions with each broker, and evicts none", () => {
  open("a");
  open("b");
  expect(open("c")).toBe(KafkaError.SHARE_SESSION_LIMIT_REACHED);
  expect(sessions.open(name("c", 2), connection())).toMatchObject({ epoch: 1 });
  expect(open("a")).toMatchObject({ epoch: 1 });
  sessions.resume(name("b"), -1);
  expect(open("c")).toMatchObject({ epoch: 1 });
});

it("the end of a former connection does not release the records of a restarted session", () => {
  const [former, present] = [connection(), connection()];
  const { holder } = open("a", former).id;
  expect(open("a", present).id.holder).toBe(holder);
  sessions.disconnected(former.client);
  expect(sent).toEqual([]);
  sessions.disconnected(present.client);
  expect(sent).toMatchObject([{ holder, end: ShareSessionEnd.SHARE_SESSION_END_LOST }]);
  expect(open("a").id.holder).not.toBe(holder);
});

it("a connection is needed until its locks have expired", () => {
  const on = connection();
  open("a", on).noteHeld("t:0", 100);
  expect(on.channel.isNeeded!()).toBe(true);
  nowMs = 100;
  expect(on.channel.isNeeded!()).toBe(false);
});

it("a long job postpones the rotation of its connection, instead of starving its member", () => {
  const session = open("a", connection(true));
  const drainsAt = (ms: number) => ((nowMs = ms), sessions.isDraining(session));
  expect([0, 4_999, 5_000, 119_999, 120_000].map(drainsAt)).toEqual([true, true, false, false, true]);
});

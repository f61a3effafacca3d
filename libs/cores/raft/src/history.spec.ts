import { EntryLog } from "./entry-log";
import { EMPTY_LOG, judgeSender, type LogIdentity } from "./history";
import type { RaftMessage } from "./messages";

const created = (historyId: string, isCommitted = true): LogIdentity => ({
  hasData: true,
  historyId,
  isMigrated: false,
  isCommitted,
});
const migrated = (historyId: string, isCommitted = true): LogIdentity => ({
  ...created(historyId, isCommitted),
  isMigrated: true,
});
const earlier = created("");
const head = { from: 2, to: 1, term: 3 };
const heartbeat: RaftMessage = { type: "heartbeat", commit: 0, round: 0, ...head };
const answer: RaftMessage = { type: "heartbeat-ack", round: 0, lastIndex: 0, ...head };
const entry = (index: number, term: number) => ({ index, term, type: "data" as const, payload: new Uint8Array() });
const log = new EntryLog({ index: 0, term: 0 }, [entry(1, 1), entry(2, 1)]);
const judge = (identity: LogIdentity, sender: LogIdentity, message: RaftMessage) =>
  judgeSender({ identity, index: 2, log }, sender, message);

it.each([
  ["the same history", created("a"), created("a", false), "accept", "accept"],
  ["an empty receiver", EMPTY_LOG, created("a"), "accept", "accept"],
  ["an empty sender", created("a"), EMPTY_LOG, "ignore", "accept"],
  ["two creations", created("a"), created("b"), "foreign", "foreign"],
  ["a sender whose first entry may be replaced", created("a"), created("b", false), "ignore", "accept"],
  ["a receiver whose first entry may be replaced", created("a", false), created("b"), "accept", "accept"],
  ["a stored cluster and a new one", earlier, created("b"), "foreign", "foreign"],
  ["a new cluster and a stored one", created("b"), earlier, "foreign", "foreign"],
  ["a stored cluster and empty controllers", earlier, EMPTY_LOG, "ignore", "accept"],
  ["a receiver that has missed the migration", earlier, migrated("a"), "accept", "accept"],
  ["a sender that has missed the migration", migrated("a"), earlier, "ignore", "accept"],
  ["an interrupted migration", migrated("a", false), migrated("b"), "accept", "accept"],
  ["an interrupted migration and empty controllers", migrated("a", false), EMPTY_LOG, "ignore", "accept"],
  ["two migrations", migrated("a"), migrated("b"), "foreign", "foreign"],
])("%s", (_, own, sender, ofLeader, ofFollower) => {
  expect([judge(own, sender, heartbeat), judge(own, sender, answer)]).toEqual([ofLeader, ofFollower]);
});

it("lets another leader replace an uncommitted id, but not continue after it", () => {
  const append = (previousIndex: number, term: number): RaftMessage => ({
    type: "append",
    previousIndex,
    previousTerm: 1,
    commit: 0,
    entries: [entry(previousIndex + 1, term)],
    ...head,
  });
  const verdicts = [append(1, 2), append(1, 1), append(2, 2)].map((each) =>
    judge(created("a", false), created("b"), each),
  );
  expect(verdicts).toEqual(["accept", "foreign", "foreign"]);
});

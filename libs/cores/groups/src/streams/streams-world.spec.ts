// Members join, leave, crash and lose responses at random, and the shard is reloaded from its compacted log.
import { KafkaError } from "@moldau/base";
import { Timeline } from "@moldau/timeline";
import * as fc from "fast-check";
import { decodeGroupRecord, encodeGroupRecord, GroupMachine, type GroupRecord } from "../index";
import { FakeTopics } from "../testing/fake-topics";
import { testGroupConfig } from "../testing/group-config";
import { streamsHeartbeatOf } from "../testing/streams-words";
import { sessionKey } from "../timer-key";
import type { StreamsHeartbeatReply } from "./streams-calls";
import { NO_TASKS, type TaskLists, taskListsOf, type Tasks, tasksOf } from "./tasks";

const MEMBERS = 5;
const TASKS = 6;

/** Like Java's client: it runs what it was told last, and reports that after a change or a lost response. */
interface Client {
  epoch: number;
  running: Tasks;
  mustReport: boolean;
}

class World {
  readonly clients = new Map<number, Client>();
  private readonly topics = new FakeTopics();
  /** The last record of each key, in the order of the log. */
  private readonly log = new Map<string, { key: Uint8Array; value: Uint8Array | null }>();
  machine!: GroupMachine;

  constructor() {
    for (const name of ["input", "repartition", "changelog"]) this.topics.set(name, TASKS / 2);
    this.topics.groupOverrides.set("g", { streams: { initialRebalanceDelayMs: 0, numStandbyReplicas: 1 } });
    this.reload();
  }

  reload(): void {
    this.machine = new GroupMachine(new Timeline(), testGroupConfig, this.topics);
    for (const { key, value } of this.log.values()) this.machine.replay(decodeGroupRecord(key, value)!);
  }

  heartbeat(id: number, { isLost }: { isLost: boolean }): void {
    const client = this.clients.get(id) ?? { epoch: 0, running: NO_TASKS, mustReport: true };
    this.clients.set(id, client);
    const words = new Map(Object.entries({ member: `m${id}`, epoch: String(client.epoch), process: `p${id >> 1}` }));
    if (client.epoch === 0) words.set("topology", "input,>repartition;<repartition,#changelog");
    const body = { ...streamsHeartbeatOf(words), ...(client.mustReport ? taskListsOf(client.running) : {}) };
    const caller = { apiVersion: 1, clientId: "c", clientHost: "/h" };
    const { entries, replies } = this.machine.handle(0, { call: "streamsHeartbeat", caller, body }, 0);
    this.append(entries);
    const reply = replies[0]!.reply as StreamsHeartbeatReply;
    client.mustReport = isLost || reply.activeTasks !== undefined;
    if (isLost) return;
    if (reply.errorCode !== KafkaError.NONE) {
      expect(reply.errorCode).toBe(KafkaError.FENCED_MEMBER_EPOCH);
      this.clients.delete(id);
      return;
    }
    client.epoch = reply.memberEpoch!;
    if (reply.activeTasks !== undefined) client.running = tasksOf(reply as unknown as TaskLists);
  }

  crash(id: number): void {
    this.clients.delete(id);
    this.append(this.machine.onTimer(sessionKey("g", `m${id}`), 0).entries);
  }

  private append(entries: readonly GroupRecord[]): void {
    for (const entry of entries) {
      this.machine.replay(entry);
      const record = encodeGroupRecord(entry as Parameters<typeof encodeGroupRecord>[0]);
      this.log.delete(record.key.join());
      this.log.set(record.key.join(), record);
    }
  }

  /** Tasks that are active twice, or run twice in one process. */
  duplicates(): string[] {
    const claims = [...this.clients].flatMap(([id, { running }]) => [
      ...running.active,
      ...[...running.active, ...running.standby].map((task) => `${task} in p${id >> 1}`),
    ]);
    return claims.filter((claim, index) => claims.indexOf(claim) < index);
  }
}

it("never runs a task twice, and ends with all tasks assigned", async () => {
  const actions = ["beat", "beat", "beat", "beat", "lose", "crash", "reload"] as const;
  const steps = fc.array(fc.tuple(fc.constantFrom(...actions), fc.nat(MEMBERS - 1)), { minLength: 40, maxLength: 80 });
  const property = fc.property(steps, (list) => {
    const world = new World();
    for (const [action, id] of list) {
      if (action === "reload") world.reload();
      else if (action === "crash") world.crash(id);
      else world.heartbeat(id, { isLost: action === "lose" });
      expect(world.duplicates()).toEqual([]);
    }
    for (let beat = 0; beat < 6 * MEMBERS; beat++) world.heartbeat(beat % MEMBERS, { isLost: false });
    const count = (role: keyof Tasks) =>
      [...world.clients.values()].reduce((sum, { running }) => sum + running[role].size, 0);
    expect(world.duplicates()).toEqual([]);
    expect([world.machine.state.streamsGroups.get("g")!.state, count("active"), count("standby")]).toEqual([
      "Stable",
      TASKS,
      TASKS / 2,
    ]);
  });
  await fc.assert(property, { seed: 1071, numRuns: 25 });
});

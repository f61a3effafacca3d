import type { ObjectStore } from "@moldau/object-store";
import { readOwner } from "../owner";
import { uploadState } from "../state/upload-state";
import { CLAIM, emptyBucket, formerImage, newCluster, SETTINGS } from "../testing/former-cluster";
import { sendHeartbeats } from "./liveness";
import { restore } from "./restore";

let store: ObjectStore;
let former: AbortController;

beforeEach(async () => {
  jest.useFakeTimers({ doNotFake: ["setImmediate", "nextTick", "queueMicrotask"] });
  [store, former] = [emptyBucket(), new AbortController()];
  await uploadState(store, { image: formerImage(), claim: CLAIM, encryptionKey: undefined, nowMs: 0 });
});

afterEach(() => {
  former.abort();
  jest.useRealTimers();
});

function startFormer(claim = CLAIM): void {
  // Its clock is a day behind.
  void sendHeartbeats(store, {
    claim,
    taskIntervalMs: 30_000,
    signal: former.signal,
    nowMs: () => Date.now() - 86_400_000,
  });
}

async function outcomeOf({ isForced = false } = {}): Promise<string> {
  let outcome: string | undefined;
  restore(newCluster("new"), { store, settings: { ...SETTINGS, isForced }, nowMs: Date.now }).then(
    () => (outcome = "restored"),
    ({ message }: Error) => (outcome = message),
  );
  while (outcome === undefined) await jest.advanceTimersByTimeAsync(500);
  return outcome;
}

it("rejects the bucket of an idle cluster that is running, unless it is forced", async () => {
  startFormer();
  expect(await outcomeOf()).toMatch(/still writing .* --read-only .* --force/);
  expect((await readOwner(store, {}))!.owner).toMatchObject(CLAIM);
  expect(await outcomeOf({ isForced: true })).toBe("restored");
});

it("rejects a bucket that has uploads but no heartbeats", async () => {
  let uploads = 0;
  setInterval(() => void store.put("manifests/any/0.json", Buffer.alloc(++uploads)), 15_000);
  expect(await outcomeOf()).toMatch(/still writing/);
});

it("restores despite one late write, and despite a cluster that does not own the bucket", async () => {
  startFormer({ generation: 0, id: "another" });
  setTimeout(() => void store.put("cluster/heartbeat", Buffer.from("late")), 12_000);
  expect(await outcomeOf()).toBe("restored");
});

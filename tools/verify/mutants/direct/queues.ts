import { SharePartition } from "@moldau/share-partition";
import {
  anyRequest,
  defaultSettings,
  ModelCoordinator,
  ModelLog,
} from "../../../../libs/cores/share-partition/src/testing/model-log";
import { expect, type Scenario } from "./scenario";

const settings = { ...defaultSettings, ordersByKey: true };
const EXTRA_LOCK_MS = 10_000;
const at = (ms: number) => ({ monotonicMs: ms, wallMs: ms });

/** The number of jobs that a worker receives at this time, from a log with one job. */
function take(records: SharePartition, member: string, ms: number): number {
  const log = new ModelLog();
  log.append([1]);
  records.expire(at(ms));
  const worker = { takesSuspect: true, extraLockMs: EXTRA_LOCK_MS };
  const offset = records.nextOffset(0, worker);
  if (offset === undefined) return 0;
  return records.acquire({ ...anyRequest, holder: member, member, worker, readableOffset: 1 }, log.page(offset), at(ms))
    .ranges.length;
}

function withRunningJob(): { records: SharePartition; coordinator: ModelCoordinator } {
  const coordinator = new ModelCoordinator();
  const records = new SharePartition(coordinator.state, settings, at(0));
  expect(take(records, "first", 0) === 1, "the first worker gets the job");
  coordinator.write(records.takeWrite(at(0))!);
  return { records, coordinator };
}

function expectWholeLock(records: SharePartition): void {
  const endMs = settings.lockDurationMs + EXTRA_LOCK_MS;
  expect(take(records, "second", endMs - 1) === 0, "no other worker gets the job while its handler may run");
  expect(take(records, "second", endMs) === 1, "another worker gets it when the lock has expired");
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a new leader keeps the whole lock of a key": () => {
    expectWholeLock(new SharePartition(withRunningJob().coordinator.state, settings, at(0)));
  },

  "a worker without a connection keeps its key": () => {
    const { records } = withRunningJob();
    records.release(() => true, "lost", at(0));
    expectWholeLock(records);
  },
};

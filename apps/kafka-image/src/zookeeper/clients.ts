// What tools and services do that name ZooKeeper instead of the brokers.
import { sleep } from "@moldau/timers";
import type { PendingCredential } from "../decide/cluster-record";
import { Rejection } from "../decide/given";
import { WAITING_ROUND_MS } from "./meet";
import { openRecordStore, type Reading } from "./record-store";

const ZOOKEEPER_MS = 30_000;
/** A running broker takes a credential within a second. The record also lists brokers that have stopped. */
const HANDOVER_MS = 5_000;

/** The addresses of the brokers, as a value of `bootstrap.servers`. @throws Rejection */
export async function findBrokers(connect: string, timeoutMs: number): Promise<string> {
  const found = await poll(connect, timeoutMs, ({ record }) => {
    const members = record.brokers.filter(({ isMember }) => isMember);
    return members.map(({ address, openAddress }) => openAddress ?? address).join() || undefined;
  });
  if (found !== undefined) return found;
  throw new Rejection(`found no broker through ZooKeeper at ${connect}; start both, or name a bootstrap server`);
}

/** Leaves credentials for the brokers. Resolves with whether a running broker has taken them. @throws Rejection */
export async function addCredentials(connect: string, added: readonly PendingCredential[]): Promise<boolean> {
  const written = await poll(connect, ZOOKEEPER_MS, async (reading) => {
    const { record } = reading;
    const kept = record.credentials.filter(
      (old) => !added.some(({ name, mechanism }) => name === old.name && mechanism === old.mechanism),
    );
    return (await reading.replace({ ...record, credentials: [...kept, ...added] })) ? record : undefined;
  });
  if (written === undefined) {
    throw new Rejection(
      `cannot use ZooKeeper at ${connect}. Start it, or use --bootstrap-server. ` +
        "Without ZooKeeper, kafka-storage format --add-scram creates a user before the start.",
    );
  }
  if (!written.brokers.some(({ isMember }) => isMember)) return false;
  const isOurs = ({ salt }: PendingCredential) => added.some((each) => each.salt === salt);
  return (await poll(connect, HANDOVER_MS, ({ record }) => !record.credentials.some(isOurs) || undefined)) ?? false;
}

/** Reads the record until `use` has a result, or the time is over. */
async function poll<T>(
  connect: string,
  timeoutMs: number,
  use: (reading: Reading) => T | undefined | Promise<T | undefined>,
): Promise<T | undefined> {
  using store = openRecordStore(connect);
  for (const deadlineMs = performance.now() + timeoutMs; ; await sleep(WAITING_ROUND_MS)) {
    const result = await store
      .read()
      .then(use)
      .catch(() => undefined);
    if (result !== undefined || performance.now() >= deadlineMs) return result;
  }
}

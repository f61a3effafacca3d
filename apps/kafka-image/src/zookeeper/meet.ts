// Carries out the decisions of decide/cluster-record.ts: before a broker starts, and for as long as it runs.
import type { StoreCredential } from "@moldau/container";
import { sleep } from "@moldau/timers";
import {
  type Candidate,
  type ClusterRecord,
  foreignBrokers,
  type Member,
  type Membership,
  memberStep,
  nextStep,
  notAdmitted,
  withoutZooKeeper,
} from "../decide/cluster-record";
import { Rejection } from "../decide/given";
import { say } from "../start/run-moldau";
import type { RecordStore } from "./record-store";

export const WAITING_ROUND_MS = 100;
const MEMBER_ROUND_MS = 500;
/** The wait for ZooKeeper, and then for a member. */
const PATIENCE_MS = 60_000;
/** The nodes of a killed broker remain until its session expires, which takes 18 seconds by Kafka's default. */
const FOREIGN_SESSION_MS = 25_000;

/** Waits until the record lists this broker as a member. @throws Rejection */
export async function meet(store: RecordStore, connect: string, self: Candidate): Promise<Membership> {
  let reachedMs: number | undefined;
  let listedMs: number | undefined;
  let [wasListed, isReported] = [false, false];
  for (let respondedMs = performance.now(); ;) {
    try {
      const reading = await store.read();
      const { record } = reading;
      const nowMs = (respondedMs = performance.now());
      reachedMs ??= nowMs;
      listedMs = record.brokers.some(({ token }) => token === self.token) ? (listedMs ?? nowMs) : undefined;
      wasListed ||= listedMs !== undefined;
      // No broker of another container can come to an embedded ZooKeeper.
      const listedForMs = reading.isEmbedded ? Infinity : nowMs - (listedMs ?? nowMs);
      const foreign = foreignBrokers(reading, self.hasMetadata || record.clusterId !== undefined);
      if (foreign !== undefined && nowMs - reachedMs > FOREIGN_SESSION_MS) throw new Rejection(foreign);
      const step = foreign === undefined ? nextStep(self, record, { wasListed, listedForMs }) : undefined;
      if (step?.kind === "reject") throw new Rejection(step.reason);
      if (step !== undefined && "clusterId" in step) return step;
      if (step?.kind === "write") await reading.replace(step.record);
      else if (nowMs - (listedMs ?? nowMs) > PATIENCE_MS) throw new Rejection(notAdmitted(self, record));
      else await sleep(WAITING_ROUND_MS);
    } catch (error) {
      if (error instanceof Rejection) throw error;
      if (performance.now() - respondedMs > PATIENCE_MS) {
        throw new Rejection(
          `cannot use ZooKeeper at ${connect} (${(error as Error).message}), in which the brokers agree on their cluster. ` +
            `Start it, with a port that needs neither TLS nor SASL. ${withoutZooKeeper(self)}`,
        );
      }
      if (!isReported) say(`Waiting for ZooKeeper at ${connect}.`);
      isReported = true;
      await sleep(WAITING_ROUND_MS);
    }
  }
}

export interface RunningBroker {
  member(): Member;
  /** It is undefined until the server is ready. */
  storeCredential(): StoreCredential | undefined;
}

/** One round of a running broker. Resolves with the reason why it must stop, if there is one. Rejects if ZooKeeper is unavailable. */
export async function memberRound(store: RecordStore, broker: RunningBroker): Promise<string | undefined> {
  const reading = await store.read();
  const foreign = foreignBrokers(reading, true);
  if (foreign !== undefined) return foreign;
  const step = memberStep(broker.member(), reading.record);
  if (step.kind === "reject") return step.reason;
  const record = await withoutCredentials(step.kind === "write" ? step.record : reading.record, broker);
  if (record !== reading.record) await reading.replace(record);
  return undefined;
}

async function withoutCredentials(record: ClusterRecord, broker: RunningBroker): Promise<ClusterRecord> {
  const storeCredential = broker.storeCredential();
  if (storeCredential === undefined || record.credentials.length === 0) return record;
  for (const { salt, saltedPassword, ...credential } of record.credentials) {
    const bytes = { salt: Buffer.from(salt, "base64"), saltedPassword: Buffer.from(saltedPassword, "base64") };
    const problem = await storeCredential({ ...credential, ...bytes });
    if (problem !== undefined) say(`ERROR: the user ${credential.name} in ZooKeeper was not created: ${problem}`);
  }
  return { ...record, credentials: [] };
}

/** Repeats `round` until it gives a reason to stop. The cluster needs no ZooKeeper to run, so an outage is only waited out. */
export async function stayMember(round: () => Promise<string | undefined>): Promise<string> {
  for (;;) {
    await sleep(MEMBER_ROUND_MS, { ref: false });
    const reason = await round().catch(() => undefined);
    if (reason !== undefined) return reason;
  }
}

// Moves replicas between brokers, and removes controllers from the quorum and adds them again.
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { ApiKey, readUpdateFeaturesResponse, writeUpdateFeaturesRequest } from "@moldau/protocol";
import { bodyReader, frameOf, LoadConnection } from "../../../measure/bench/kafka-load";
import type { FaultEnvironment, Heal } from "./fault-environment";
import { shuffle } from "../cluster/random";

const patienceMs = 8_000;

/**
 * Removes a replica of a partition from one broker, or only changes the order of the replicas. Healing assigns the partition to
 * all brokers again, so that the removed replica is copied from the start.
 */
export async function reassign(env: FaultEnvironment, pick: number): Promise<Heal> {
  const all = env.topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  );
  const at = all[pick % all.length]!;
  const brokers = env.cluster.nodes.filter(({ role }) => role === "broker").map(({ plan }) => plan.nodeId);
  const fewer = shuffle(env.random, brokers).slice(0, env.random.chance(0.7) ? brokers.length - 1 : brokers.length);
  await move(env, at, fewer);
  return () => move(env, at, shuffle(env.random, brokers));
}

/**
 * Upgrades to kraft.version 1, without which the voters are a fixed list (KIP-853).
 * @returns the error message if the cluster refuses
 */
export async function letVotersChange(bootstrap: string): Promise<string | undefined> {
  const version = 1;
  const connection = await LoadConnection.open(bootstrap);
  try {
    const answer = await connection.send(
      frameOf(ApiKey.UpdateFeatures, version, (writer) =>
        writeUpdateFeaturesRequest(
          writer,
          { timeoutMs: 30_000, featureUpdates: [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }] },
          version,
        ),
      ),
    );
    const { errorCode, errorMessage, results } = readUpdateFeaturesResponse(bodyReader(answer, true), version);
    const refused = [{ errorCode, errorMessage }, ...results].find((each) => each.errorCode !== KafkaError.NONE);
    return refused && (refused.errorMessage ?? `error ${refused.errorCode}`);
  } finally {
    connection.close();
  }
}

/** Removes a random controller, possibly the leader, from the quorum; healing adds it again once it follows the log (KIP-853). */
export async function changeVoters(env: FaultEnvironment): Promise<Heal> {
  const nothing: Heal = () => Promise.resolve();
  const quorum = await withAdmin(env, (admin) => admin.describeQuorum()).catch(() => undefined);
  // If an earlier removal is not healed yet, two voters are left, and both are needed.
  if (quorum === undefined || quorum.voters.length < 3) {
    env.say("fault skipped: the quorum does not answer, or a voter is already missing");
    return nothing;
  }
  const voter = env.random.pick(quorum.voters);
  const said = await insist(env, (admin) => admin.removeRaftVoter(voter));
  env.say(
    `controller ${voter.id} ${said === undefined ? "is removed from" : `could not be removed from (${said})`} the quorum`,
  );
  return async () => {
    const refused = await insist(env, async (admin) => {
      const now = await admin.describeQuorum();
      if (now?.voters.some(({ id }) => id === voter.id)) return;
      await admin.addRaftVoter(voter);
    });
    env.say(`controller ${voter.id} ${refused === undefined ? "votes again" : `could not be added again: ${refused}`}`);
  };
}

/** Retries until the cluster accepts the request; returns the last error message if it does not in time. */
async function insist(env: FaultEnvironment, ask: (admin: Admin) => Promise<void>): Promise<string | undefined> {
  try {
    await eventually(() => withAdmin(env, ask), { timeoutMs: patienceMs, intervalMs: 300 });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

async function withAdmin<T>(env: FaultEnvironment, ask: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = createAdmin({ bootstrap: env.cluster.bootstrap, clientId: "chaos", timeoutMs: patienceMs });
  try {
    return await ask(admin);
  } finally {
    await admin.close().catch(() => undefined);
  }
}

async function move(
  env: FaultEnvironment,
  at: { topic: string; partition: number },
  replicas: number[],
): Promise<void> {
  const refused = await insist(env, async (admin) => {
    const [answer] = await admin.reassignPartitions([{ ...at, replicas }]);
    if (answer?.error) throw answer.error;
  });
  const where = `${at.topic}-${at.partition}`;
  env.say(
    refused === undefined
      ? `replicas of ${where}: ${replicas.join(", ")}`
      : `replicas of ${where} could not be moved: ${refused}`,
  );
}

import { KafkaError } from "@moldau/base";
import type { ScramChange, ScramCredentialInfo, ScramMechanism, SecurityAdmin } from "../api";
import { calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

/** Source: org.apache.kafka.clients.admin.ScramMechanism. */
const codes: Readonly<Record<ScramMechanism, number>> = { "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 };
/** This is the default of kafka-configs; Kafka accepts 4096 to 16384. */
const ITERATIONS = 4096;
const SALT_BYTES = 32;

/** Source: KIP-554. */
export function describeUserScramCredentials(
  cluster: Cluster,
  users?: readonly string[],
  { withIds = false }: { withIds?: boolean } = {},
): ReturnType<SecurityAdmin["describeUserScramCredentials"]> {
  return cluster.retry(async () => {
    const request = { users: users?.map((name) => ({ name })) ?? null, withIds };
    const answer = await cluster.callAny(calls.describeUserScramCredentials, request);
    check("list accounts", answer.errorCode, answer.errorMessage);
    return answer.results.map(({ user, errorCode, errorMessage, credentialInfos }) => ({
      user,
      credentials: credentialInfos.flatMap(({ mechanism, iterations, credentialId: id }): ScramCredentialInfo[] => {
        const name = (Object.keys(codes) as ScramMechanism[]).find((each) => codes[each] === mechanism);
        return name === undefined ? [] : [{ mechanism: name, iterations, ...(id && { id }) }];
      }),
      error: errorCode === 0 ? null : refused(`account ${user}`, errorCode, errorMessage),
    }));
  });
}

/** Sends salted passwords, which the cluster cannot turn back into the password. Source: KIP-554. */
export async function alterUserScramCredentials(
  cluster: Cluster,
  changes: readonly ScramChange[],
): ReturnType<SecurityAdmin["alterUserScramCredentials"]> {
  const upsertions = await Promise.all(changes.flatMap((change) => ("delete" in change ? [] : [upsertionOf(change)])));
  const deletions = changes.flatMap((change) =>
    "delete" in change ? [{ name: change.user, mechanism: codes[change.mechanism] }] : [],
  );
  let outcome: Awaited<ReturnType<SecurityAdmin["alterUserScramCredentials"]>> = [];
  await onController(cluster, async (ask) => {
    const { results } = await ask(calls.alterUserScramCredentials, { deletions, upsertions });
    const [first] = results;
    if (first === undefined && changes.length > 0) throw refused("change accounts", KafkaError.UNKNOWN_SERVER_ERROR);
    outcome = results.map(({ user, errorCode, errorMessage }) => ({
      user,
      error: errorCode === 0 ? null : refused(`change account ${user}`, errorCode, errorMessage),
    }));
    // A node that is not the controller any more rejects all of them.
    const retriable = outcome.every(({ error }) => error?.retriable === true) ? outcome[0]?.error : undefined;
    if (retriable) throw retriable;
  });
  return outcome;
}

async function upsertionOf(change: Exclude<ScramChange, { delete: true }>) {
  const [{ randomBytes }, { saltPasswordInBackground }] = await Promise.all([
    import("node:crypto"),
    import("@moldau/sasl"),
  ]);
  const { user: name, mechanism, password, iterations = ITERATIONS } = change;
  const salt = randomBytes(SALT_BYTES);
  const saltedPassword = await saltPasswordInBackground(mechanism, password, salt, iterations);
  return { name, mechanism: codes[mechanism], iterations, salt, saltedPassword };
}

import { atOnce, KafkaError, type Steps } from "@moldau/base";
import { type MetadataImage, type MetadataRecord, record, ScramMechanismCode, storedDocuments } from "@moldau/metadata";
import type { AlterUserScramCredentialsRequest } from "@moldau/protocol";
import { USER_TYPE } from "@moldau/tenants";
import { type ApiError, apiError, type Decision, noError, RECORDS_PER_REQUEST_MAX, WrittenRecords } from "../decision";
import { roomFor } from "../tenants/account-limits";

type Deletion = AlterUserScramCredentialsRequest["deletions"][number];
type Upsertion = AlterUserScramCredentialsRequest["upsertions"][number];

export interface AlteredUser extends ApiError {
  readonly user: string;
}

/** Computes what is stored of a salted password; cores have no hash functions. `mechanism`: a `ScramMechanismCode`. */
export type ScramKeys = (
  mechanism: number,
  saltedPassword: Uint8Array,
) => { readonly storedKey: Uint8Array; readonly serverKey: Uint8Array };

/** Kafka's bounds. Its clients refuse a server that asks for fewer iterations. */
const ITERATIONS_MIN = 4096;
const ITERATIONS_MAX = 16_384;
/** The limit exists because each SCRAM authentication sends the salt. Kafka's tool makes salts of about 25 bytes. Unit: bytes. */
const SALT_MAX = 1024;

const mechanisms: readonly number[] = Object.values(ScramMechanismCode);
const twice = apiError(KafkaError.DUPLICATE_RESOURCE, "A user credential cannot be altered twice in the same request");
const unacceptable = (message: string) => apiError(KafkaError.UNACCEPTABLE_CREDENTIAL, message);

/**
 * Sets and removes SCRAM credentials. Each user is handled separately, and may be named once, even with different mechanisms. The
 * client sends a salted password, of which only the keys are stored.
 * Source: AlterUserScramCredentials 0, ScramControlManager, KIP-554.
 */
export function* alterScramCredentialsInSteps(
  image: MetadataImage,
  request: AlterUserScramCredentialsRequest,
  keysOf: ScramKeys,
  requestingTenant?: string,
): Steps<Decision<AlteredUser[]>> {
  const takeRoom = roomFor("users", image, requestingTenant);
  const isNew = (user: string) =>
    !image.scramCredentials.has(user) && !storedDocuments.tenantMembers.member.read(image, USER_TYPE + user);
  // Each user has an error, or a function that builds its record. The function runs later, because it computes hashes.
  const changes = new Map<string, (() => MetadataRecord) | ApiError>();
  const plan = (name: string, problem: ApiError | undefined, change: () => MetadataRecord) =>
    changes.set(name, changes.has(name) ? twice : (problem ?? change));
  for (const deletion of request.deletions) {
    yield;
    const { name, mechanism } = deletion;
    plan(name, deletionProblem(image, deletion), () => record("RemoveUserScramCredentialRecord", { name, mechanism }));
  }
  for (const upsertion of request.upsertions) {
    yield;
    const { name, mechanism, salt, iterations, saltedPassword } = upsertion;
    plan(name, upsertionProblem(upsertion), () =>
      record("UserScramCredentialRecord", {
        name,
        mechanism,
        salt: Uint8Array.from(salt),
        ...keysOf(mechanism, saltedPassword),
        iterations,
      }),
    );
  }
  const written = new WrittenRecords();
  const reply: AlteredUser[] = [];
  for (const [user, change] of changes) {
    yield;
    if (typeof change !== "function") {
      reply.push({ user, ...change });
      continue;
    }
    // A new user counts against the tenant's limit.
    const overLimit = isNew(user) ? takeRoom() : undefined;
    reply.push({ user, ...(overLimit ?? add(written, change) ?? noError) });
  }
  return { records: written.all, reply };
}

export function alterScramCredentials(
  ...request: Parameters<typeof alterScramCredentialsInSteps>
): Decision<AlteredUser[]> {
  return atOnce(alterScramCredentialsInSteps(...request));
}

function add(written: WrittenRecords, change: () => MetadataRecord): ApiError | undefined {
  if (written.all.length < RECORDS_PER_REQUEST_MAX) return written.add([change()]);
  const message = `Excessively large request: at most ${RECORDS_PER_REQUEST_MAX} credentials are altered at once.`;
  return apiError(KafkaError.POLICY_VIOLATION, message);
}

function nameProblem({ name, mechanism }: Deletion | Upsertion): ApiError | undefined {
  if (name === "") return unacceptable("Username must not be empty");
  if (mechanisms.includes(mechanism)) return undefined;
  return apiError(KafkaError.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
}

function deletionProblem(image: MetadataImage, deletion: Deletion): ApiError | undefined {
  const problem = nameProblem(deletion);
  if (problem !== undefined || image.scramCredentials.get(deletion.name)?.has(deletion.mechanism)) return problem;
  return apiError(KafkaError.RESOURCE_NOT_FOUND, "Attempt to delete a user credential that does not exist");
}

function upsertionProblem(upsertion: Upsertion): ApiError | undefined {
  const problem = nameProblem(upsertion);
  if (problem !== undefined) return problem;
  if (upsertion.iterations < ITERATIONS_MIN) return unacceptable("Too few iterations");
  if (upsertion.iterations > ITERATIONS_MAX) return unacceptable("Too many iterations");
  return upsertion.salt.length > SALT_MAX ? unacceptable(`A salt has at most ${SALT_MAX} bytes`) : undefined;
}

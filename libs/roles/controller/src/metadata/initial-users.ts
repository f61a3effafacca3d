import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeFile } from "@moldau/base";
import { ConfigError } from "@moldau/config";
import { type MetadataRecord, record, ScramMechanismCode } from "@moldau/metadata";
import { credentialOf, saltPassword, SCRAM_ITERATIONS_MIN } from "@moldau/sasl";

export const INITIAL_USERS = "moldau.controller.initial.users.dir";
const SALT_BYTES = 26;

/**
 * The accounts that a new cluster begins with, from a folder as Kubernetes, Docker and systemd provide secrets: a file for each user.
 * It does what `kafka-storage format --add-scram` does (KIP-900), without a step before the start.
 * @throws ConfigError, also for a folder without users: the cluster would begin with no way to authenticate
 */
export async function readInitialUsers(folder: string): Promise<MetadataRecord[]> {
  const wrong = (what: string) => new ConfigError(`${INITIAL_USERS}: ${what}`);
  const unreadable = (path: string) => (error: NodeJS.ErrnoException) => {
    throw wrong(`cannot read ${path} (${error.code})`);
  };
  // Kubernetes keeps the versions of a secret in entries that begin with dots.
  const names = (await readdir(folder).catch(unreadable(folder))).filter((name) => !name.startsWith(".")).sort();
  if (names.length === 0) throw wrong(`${folder} is empty; put a file there for each user, with the password in it`);
  const records: MetadataRecord[] = [];
  for (const name of names) {
    const path = join(folder, name);
    const password = decodeFile(await readFile(path).catch(unreadable(path))).replace(/[\r\n]+$/, "");
    if (!/^.+$/.test(password)) throw wrong(`${path} must have one line, the password of the user ${name}`);
    records.push(account(name, password, "SCRAM-SHA-256"), account(name, password, "SCRAM-SHA-512"));
  }
  return records;
}

/** The accounts in `moldau.controller.initial.users`, a validated JSON object of names and passwords. */
export function listedUsers(json: string): MetadataRecord[] {
  return Object.entries(JSON.parse(json || "{}") as Record<string, string>).flatMap(([name, password]) => [
    account(name, password, "SCRAM-SHA-256"),
    account(name, password, "SCRAM-SHA-512"),
  ]);
}

function account(name: string, password: string, kind: "SCRAM-SHA-256" | "SCRAM-SHA-512"): MetadataRecord {
  const salt = randomBytes(SALT_BYTES);
  const iterations = SCRAM_ITERATIONS_MIN;
  const { storedKey, serverKey } = credentialOf(kind, saltPassword(kind, password, salt, iterations), salt, iterations);
  const mechanism = ScramMechanismCode[kind];
  return record("UserScramCredentialRecord", { name, mechanism, salt, storedKey, serverKey, iterations });
}

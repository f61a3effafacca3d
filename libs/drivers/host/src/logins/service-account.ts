// The account with which the HTTP services of `moldau up` reach their cluster. It is in the configuration of the gateways instead
// of the metadata, so no change of users, restore or mirror can lock the services out. The configuration has only the SCRAM
// verifier, from which the password cannot be derived.
import { randomBytes } from "node:crypto";
import { type ScramCredentialImage, ScramMechanismCode } from "@moldau/metadata";
import { credentialOf, saltPassword, SCRAM_ITERATIONS_MIN } from "@moldau/sasl";

/** No tenant's prefix can cover this name. */
export const SERVICE_USER = "moldau-services";

const MECHANISM = "SCRAM-SHA-512";
const RANDOM_BYTES = 24;

export interface ServiceAccount {
  /** The credentials of the services' clients. */
  readonly sasl: { readonly mechanism: typeof MECHANISM; readonly username: string; readonly password: string };
  /** The setting with which a gateway accepts them. */
  readonly setting: [key: string, value: string];
}

export function createServiceAccount(): ServiceAccount {
  const password = randomBytes(RANDOM_BYTES).toString("base64url");
  const salt = randomBytes(RANDOM_BYTES);
  const salted = saltPassword(MECHANISM, password, salt, SCRAM_ITERATIONS_MIN);
  const { storedKey, serverKey } = credentialOf(MECHANISM, salted, salt, SCRAM_ITERATIONS_MIN);
  const verifier = [salt, storedKey, serverKey].map((bytes) => Buffer.from(bytes).toString("base64url")).join(":");
  return {
    sasl: { mechanism: MECHANISM, username: SERVICE_USER, password },
    setting: ["moldau.login.service.verifier", verifier],
  };
}

/** Reads a validated verifier in the form in which the metadata has a user's credentials. Undefined for an empty one. */
export function serviceCredentialsOf(verifier: string): ReadonlyMap<number, ScramCredentialImage> | undefined {
  if (verifier === "") return undefined;
  const [salt, storedKey, serverKey] = verifier.split(":").map((part) => Buffer.from(part, "base64url"));
  const credential = { salt: salt!, storedKey: storedKey!, serverKey: serverKey!, iterations: SCRAM_ITERATIONS_MIN };
  return new Map([[ScramMechanismCode[MECHANISM], credential]]);
}

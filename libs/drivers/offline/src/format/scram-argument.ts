import { type MetadataRecord, record, ScramMechanismCode } from "@moldau/metadata";
import { credentialOf, saltPassword, SCRAM_ITERATIONS_MAX, SCRAM_ITERATIONS_MIN } from "@moldau/sasl";
import { OfflineError } from "../errors";

/** Salts are as long as those that Kafka creates. Unit: bytes. */
const SALT_BYTES = 26;

/**
 * The account in an argument of `--add-scram`: `SCRAM-SHA-256=[name=alice,password=secret]`. Instead of a password it may have
 * `saltedpassword` and `salt`, both in base64; `iterations` are optional. Messages do not repeat the argument, which has a password.
 * Source: KIP-900, ScramParser.
 * @throws OfflineError
 */
export function readScramArgument(argument: string, randomBytes: (length: number) => Uint8Array): MetadataRecord {
  const [, mechanism, inner] = /^\s*([^=]*)=\[(.*)\]\s*$/s.exec(argument) ?? [];
  if (mechanism === undefined || inner === undefined) {
    throw wrong("the form is 'SCRAM-SHA-256=[name=alice,password=secret]'");
  }
  if (mechanism !== "SCRAM-SHA-256" && mechanism !== "SCRAM-SHA-512") {
    throw wrong(`the mechanism ${mechanism} is not supported; use SCRAM-SHA-256 or SCRAM-SHA-512`);
  }
  const { name, password, salt: givenSalt, saltedpassword, iterations: count, ...unknown } = partsOf(inner);
  if (Object.keys(unknown).length > 0) throw wrong(`unknown: ${Object.keys(unknown).join(", ")}`);
  if (!name) throw wrong("name is missing");
  if (password === undefined && (saltedpassword === undefined || givenSalt === undefined)) {
    throw wrong(`${name} needs a password, or saltedpassword and salt`);
  }
  const iterations = count === undefined ? SCRAM_ITERATIONS_MIN : Number(count);
  if (!(Number.isInteger(iterations) && iterations >= SCRAM_ITERATIONS_MIN && iterations <= SCRAM_ITERATIONS_MAX)) {
    throw wrong(`iterations must be a number from ${SCRAM_ITERATIONS_MIN} to ${SCRAM_ITERATIONS_MAX}`);
  }
  const salt = givenSalt === undefined ? randomBytes(SALT_BYTES) : fromBase64("salt", givenSalt);
  const salted =
    password === undefined
      ? fromBase64("saltedpassword", saltedpassword!)
      : saltPassword(mechanism, password, salt, iterations);
  const { storedKey, serverKey } = credentialOf(mechanism, salted, salt, iterations);
  const keys = { salt, storedKey, serverKey, iterations };
  return record("UserScramCredentialRecord", { name, mechanism: ScramMechanismCode[mechanism], ...keys });
}

function partsOf(text: string): Partial<Record<string, string>> {
  const parts: Record<string, string> = {};
  for (const part of text.split(",")) {
    const [, key, value] = /^([^=]*)=(.*)$/s.exec(part) ?? [];
    if (key === undefined) throw wrong("each part has an equals sign; passwords have no commas");
    parts[key] = value!.replace(/^"(.*)"$/s, "$1");
  }
  return parts;
}

function fromBase64(name: string, text: string): Uint8Array {
  if (!/^[A-Za-z0-9+/]+=*$/.test(text)) throw wrong(`${name} is not base64`);
  return Buffer.from(text, "base64");
}

function wrong(what: string): OfflineError {
  return new OfflineError(`--add-scram: ${what}`);
}

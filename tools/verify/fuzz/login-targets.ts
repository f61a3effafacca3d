// Decoders of what clients send before and during a login, and of the texts and files that say who may log in.
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { JaasError, readJaas, readJaasFile, readPlain, readToken, writePlain } from "@moldau/sasl";
import { distinguishedName } from "@moldau/tls";
import { readJks } from "../../../libs/drivers/tls/src/jks";
import type { FrameRandom } from "./random";
import type { Target } from "./target";

/** For decoders that return a reason instead of throwing an error. */
class Refusal extends Error {}

const letters = ["a", "B", "7", "=", ",", ".", " ", "ü", "\\", '"', "'", ";", "{", "}", "/", "*", "\0", "\n"];
const plainLetters = letters.slice(0, 8);

/** Text that a damaged frame may have anywhere; `from`: the letters of a valid one. */
function text(random: FrameRandom, damage: number, from: readonly string[] = plainLetters): string {
  const isDamaged = damage > 0 && random.oneIn(damage);
  const length = isDamaged ? random.pick([0, 1, 5_000]) : 1 + random.below(12);
  const all = isDamaged ? letters : from;
  return Array.from({ length }, () => random.pick(all)).join("");
}

const target = (
  name: string,
  make: (random: FrameRandom, damage: number) => string | Uint8Array,
  read: (frame: Buffer) => void,
  refuses: (error: unknown) => boolean = (error) => error instanceof Refusal,
): Target => ({ name, make: (random, damage) => Buffer.from(make(random, damage)), read, refuses });

const isJaasError = (error: unknown): boolean => error instanceof JaasError;

function module(random: FrameRandom, damage: number): string {
  const options = Array.from({ length: random.below(4) }, (_, i) => ` user_${i}="${text(random, damage)}"`);
  return `org.example.PlainLoginModule required${options.join("")};`;
}

/** Claims and header of a token; the signature is checked elsewhere. */
function token(random: FrameRandom, damage: number): string {
  const header = { alg: random.pick(["RS256", "ES512", "EdDSA"]), kid: text(random, damage) };
  const claims = { sub: text(random, damage), exp: random.uint32(), aud: [text(random, damage)] };
  const part = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");
  return `${part(header)}.${part(claims)}.${Buffer.from(text(random, damage)).toString("base64url")}`;
}

const testdata = (name: string) => readFileSync(join(__dirname, "../../../libs/drivers/tls/testdata", name));
const trustStore = testdata("trust.jks");
const certificate = new X509Certificate(testdata("ca.pem")).raw;
/** These decoders document "any other error" for a damaged file. */
/** Errors of OpenSSL are made outside of the context in which jest runs a test, so that they are not `instanceof` its Error. */
const anyError = (error: unknown): boolean => typeof (error as Error | undefined)?.message === "string";

export const loginTargets: readonly Target[] = [
  target(
    "PLAIN message",
    (random, damage) =>
      writePlain({ authorizationId: "", user: text(random, damage), password: text(random, damage) || "x" }),
    (frame) => {
      if (readPlain(frame) === undefined) throw new Refusal();
    },
  ),
  target("JAAS configuration", module, (frame) => void readJaas(frame.toString()), isJaasError),
  target(
    "JAAS file",
    (random, damage) =>
      Array.from({ length: random.below(4) }, (_, i) => `Section${i} { ${module(random, damage)} };\n`).join(""),
    (frame) => void readJaasFile(frame.toString()),
    isJaasError,
  ),
  target("JSON web token", token, (frame) => {
    const found = readToken(frame.toString());
    if (typeof found === "string") throw new Refusal(found);
  }),
  target(
    "certificate's subject",
    () => certificate,
    (frame) => void distinguishedName(frame),
    anyError,
  ),
  target(
    "JKS trust store",
    () => trustStore,
    (frame) => void readJks(frame, { store: undefined }),
    anyError,
  ),
];

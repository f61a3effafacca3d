/**
 * The server's side of SCRAM: HMACs only, so that logins cost little. Source: RFC 5802, ScramSaslServer.
 *
 * An unknown user gets the same answers as a known one, and is rejected in the second round like a wrong password. Kafka rejects it in
 * the first.
 */
import { createHmac } from "node:crypto";
import type { ScramMechanism } from "../mechanism";
import {
  type Account,
  MESSAGE_BYTES_MAX,
  IMPERSONATION_REJECTED,
  refused,
  type SaslServer,
  type ServerStep,
} from "../server";
import { unescapeName } from "./sasl-name";
import { keyLengthOf, provesClient, type ScramCredential, serverSignature } from "./scram-credential";

/** What is known of the name that a client gave. */
export interface ScramAccount {
  readonly credential: ScramCredential;
  /** Who logs in with it; undefined if nobody can, and `credential` is a decoy. */
  readonly account: Account | undefined;
  /** The user exists, but has a credential only for another mechanism. Only the log may show this. */
  readonly lacksMechanism?: boolean;
}

export interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  /** Random text without commas, new for each login. */
  readonly nonce: string;
  /** `byDelegationToken`: the name is the id of a token (KIP-48). */
  find(name: string, byDelegationToken: boolean): ScramAccount | Promise<ScramAccount>;
  /** Whether this is the user's most recent credential. Called for clients that send the extension `latest=true`. */
  isLatest?(name: string): boolean;
}

interface First {
  readonly header: string;
  readonly bare: string;
  readonly name: string;
  readonly nonce: string;
  readonly byDelegationToken: boolean;
  readonly needsLatest: boolean;
}

/** GS2 header, name, nonce, extensions. */
const firstMessage = /^([ny],(?:a=([^,]*))?,)(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)((?:,[A-Za-z]+=[^,]*)*))$/;
const finalMessage = /^(c=([A-Za-z0-9+/=]+),r=([^,]+)(?:,[A-Za-z]+=[^,]*)*),p=([A-Za-z0-9+/]+=*)$/;
/** The GS2 header that clients send, in base64. */
const usualHeader = "biws";

export function scramServer({ mechanism, nonce, find, isLatest }: ScramServerOptions): SaslServer {
  const malformed = `the ${mechanism} message is malformed`;
  let begun: { first: First; answer: string; found: ScramAccount } | undefined;

  async function begin(text: string): Promise<ServerStep> {
    const first = readFirst(text);
    if (first === undefined) return refused(malformed);
    if (first === "acts as another") return refused(IMPERSONATION_REJECTED);
    const found = await find(first.name, first.byDelegationToken);
    const { salt, iterations } = found.credential;
    const answer = `r=${first.nonce}${nonce},s=${Buffer.from(salt).toString("base64")},i=${iterations}`;
    begun = { first, answer, found };
    return { state: "continues", challenge: Buffer.from(answer) };
  }

  function finish(text: string, { first, answer, found }: NonNullable<typeof begun>): ServerStep {
    const [, withoutProof, header, finalNonce, proof] = finalMessage.exec(text) ?? [];
    if (proof === undefined) return refused(malformed, first.name);
    if (header !== usualHeader && header !== Buffer.from(first.header).toString("base64")) {
      return refused("the client requested channel binding, which is not supported", first.name);
    }
    const expected = first.nonce + nonce;
    // librdkafka before 2.6.1 sends its own nonce once more before the combined one.
    if (finalNonce !== expected && finalNonce !== first.nonce + expected) {
      return refused("the client's nonce does not match the one that the server sent", first.name);
    }
    const authMessage = `${first.bare},${answer},${withoutProof}`;
    const isProven = provesClient(found.credential, Buffer.from(proof, "base64"), authMessage);
    if (found.account === undefined) {
      if (found.lacksMechanism) return refused(`the user has no ${mechanism} credential`, first.name);
      return refused(first.byDelegationToken ? "no such delegation token" : "no such user", first.name);
    }
    if (!isProven) return refused("wrong password", first.name);
    if (first.needsLatest && isLatest?.(first.name) === false) {
      return refused(
        "an HTTP service tried this mechanism, but the password for another mechanism was set later",
        first.name,
      );
    }
    const signature = Buffer.from(serverSignature(found.credential, authMessage)).toString("base64");
    return { state: "accepted", challenge: Buffer.from(`v=${signature}`), account: found.account };
  }

  return {
    mechanism,
    next(response) {
      if (response.length > MESSAGE_BYTES_MAX) return refused(malformed);
      const text = Buffer.from(response).toString();
      return begun === undefined ? begin(text) : finish(text, begun);
    },
  };
}

function readFirst(text: string): First | "acts as another" | undefined {
  const [, header, authorizationId, bare, escaped, nonce, extensions] = firstMessage.exec(text) ?? [];
  if (header === undefined || bare === undefined || escaped === undefined || nonce === undefined) return undefined;
  const name = unescapeName(escaped);
  if (name === undefined) return undefined;
  if (authorizationId && unescapeName(authorizationId) !== name) return "acts as another";
  const byDelegationToken = /,tokenauth=true(?:,|$)/i.test(extensions ?? "");
  const needsLatest = /,latest=true(?:,|$)/.test(extensions ?? "");
  return { header, bare, name, nonce, byDelegationToken, needsLatest };
}

/**
 * Creates the credential that a client is shown for an account that does not exist. It is the same for each attempt, and has
 * the form of the existing credential `like`. Clients must not know `secret`.
 */
export function decoyCredential(
  mechanism: ScramMechanism,
  name: string,
  secret: Uint8Array,
  like: Pick<ScramCredential, "salt" | "iterations">,
): ScramCredential {
  const bytes = (use: string) => createHmac("sha512", secret).update(`${mechanism} ${use} ${name}`).digest();
  const length = keyLengthOf(mechanism);
  return {
    mechanism,
    salt: saltLike(like.salt, bytes("salt")),
    storedKey: bytes("stored key").subarray(0, length),
    serverKey: bytes("server key").subarray(0, length),
    iterations: like.iterations,
  };
}

/**
 * Returns a salt with the length and the alphabet of `like`. Kafka's tools make salts of letters and digits, and other tools
 * use any bytes.
 */
function saltLike(like: Uint8Array, random: Uint8Array): Uint8Array {
  const isText = like.length > 0 && like.every((byte) => /[0-9a-z]/.test(String.fromCharCode(byte)));
  const salt = Uint8Array.from(like, (_, i) => random[i % random.length]!);
  return isText ? salt.map((byte) => (byte % 36).toString(36).charCodeAt(0)) : salt;
}

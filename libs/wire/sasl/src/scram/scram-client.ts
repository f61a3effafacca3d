/**
 * The client's side of SCRAM:
 *
 *     first message: name, nonce -> server's first: salt, iterations -> final message: proof -> server's final: its signature
 *
 * Source: RFC 5802, ScramSaslClient; KIP-84.
 */
import { LoginError, type SaslClient, type ScramMechanism } from "../mechanism";
import { escapeName } from "./sasl-name";
import {
  clientProof,
  isSame,
  saltPassword,
  saltPasswordInBackground,
  SCRAM_ITERATIONS_MIN,
  serverKeyOf,
  serverSignature,
} from "./scram-credential";

interface ScramLogin {
  readonly mechanism: ScramMechanism;
  readonly username: string;
  readonly password: string;
  readonly byDelegationToken?: boolean | undefined;
  readonly latestPasswordOnly?: boolean | undefined;
}

/** More would block the client for over a second; Kafka's own accounts have 16384 at most. */
const ITERATIONS_MAX = 1_000_000;

type State =
  | { awaits: "first"; salted?: Uint8Array }
  | { awaits: "final"; signature: Uint8Array }
  | { awaits: "nothing" };

export function scramClient(login: ScramLogin, nonce: string): SaslClient {
  const { mechanism, username, password } = login;
  let extension = "";
  if (login.byDelegationToken) extension = ",tokenauth=true";
  else if (login.latestPasswordOnly) extension = ",latest=true";
  const firstBare = `n=${escapeName(username)},r=${nonce}${extension}`;
  let state: State = { awaits: "first" };

  function readFirst(text: string) {
    const [, serverNonce, salt, count] = /^r=([^,]+),s=([^,]+),i=(\d{1,10})(?:,.*)?$/.exec(text) ?? [];
    if (serverNonce === undefined || salt === undefined) {
      throw new LoginError(`the server's ${mechanism} response is malformed`);
    }
    if (!serverNonce.startsWith(nonce) || serverNonce.length === nonce.length) {
      throw new LoginError(
        "the server's response belongs to another exchange (its nonce does not start with the client's nonce)",
      );
    }
    const iterations = Number(count);
    if (iterations < SCRAM_ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
      const bounds = `${SCRAM_ITERATIONS_MIN} to ${ITERATIONS_MAX}`;
      throw new LoginError(`the server requires ${iterations} iterations of the password hash; ${bounds} are safe`);
    }
    return { serverNonce, salt: Buffer.from(salt, "base64"), iterations };
  }

  function answerFirst(text: string, prepared: Uint8Array | undefined): Uint8Array {
    const { serverNonce, salt, iterations } = readFirst(text);
    const salted = prepared ?? saltPassword(mechanism, password, salt, iterations);
    // "biws" is the GS2 header "n,," in base64. It says that the client uses no channel binding.
    const finalBare = `c=biws,r=${serverNonce}`;
    const authMessage = `${firstBare},${text},${finalBare}`;
    const proof = Buffer.from(clientProof(mechanism, salted, authMessage)).toString("base64");
    const serverKey = serverKeyOf(mechanism, salted);
    state = { awaits: "final", signature: serverSignature({ mechanism, serverKey }, authMessage) };
    return Buffer.from(`${finalBare},p=${proof}`);
  }

  function checkFinal(text: string, signature: Uint8Array): undefined {
    const [, kind, value = ""] = /^([ev])=([^,]*)/.exec(text) ?? [];
    if (kind === "e") throw new LoginError(`the server rejected the authentication: ${value}`);
    if (kind !== "v" || !isSame(Buffer.from(value, "base64"), signature)) {
      throw new LoginError("the server could not prove that it knows the credentials: it may be an impostor");
    }
    state = { awaits: "nothing" };
    return undefined;
  }

  return {
    mechanism,
    first: () => Buffer.from(`n,,${firstBare}`),
    async prepare(challenge) {
      if (state.awaits !== "first") return;
      const { salt, iterations } = readFirst(Buffer.from(challenge).toString());
      state = { awaits: "first", salted: await saltPasswordInBackground(mechanism, password, salt, iterations) };
    },
    next(challenge) {
      const text = Buffer.from(challenge).toString();
      if (state.awaits === "first") return answerFirst(text, state.salted);
      if (state.awaits === "final") return checkFinal(text, state.signature);
      throw new LoginError("the server sent a message after authentication was complete");
    },
  };
}

/** The messages of OAUTHBEARER. Source: RFC 7628, OAuthBearerClientInitialResponse. */
import { LoginError } from "./mechanism";
import { escapeName, unescapeName } from "./scram/sasl-name";

export interface OauthLogin {
  /** Who the client wants to act as; empty for the principal of the token. */
  readonly authorizationId: string;
  readonly token: string;
  /** What the client sent beside the token (KIP-342). */
  readonly extensions: ReadonlyMap<string, string>;
}

const separator = "\x01";
/** The most key-value pairs in one login, which are the token and the extensions. */
const PAIRS_MAX = 100;
const extensionName = /^[A-Za-z]+$/;
const extensionValue = /^[\x21-\x7e \t\r\n]+$/;
const bearer = /^bearer +([-._~+/A-Za-z0-9]+=*)$/i;

/** @throws LoginError if token or extensions contain characters that the message cannot have */
export function writeOauthLogin({ authorizationId, token, extensions }: OauthLogin): Uint8Array {
  if (!bearer.test(`Bearer ${token}`))
    throw new LoginError("the token contains characters that are not allowed in a bearer token");
  const actingAs = authorizationId === "" ? "" : `a=${escapeName(authorizationId)}`;
  const pairs = [`auth=Bearer ${token}`];
  for (const [name, value] of extensions) {
    if (!isExtension(name, value)) throw new LoginError(`the extension ${JSON.stringify(name)} cannot be sent`);
    pairs.push(`${name}=${value}`);
  }
  return Buffer.from(["n," + actingAs + ",", ...pairs, "", ""].join(separator));
}

/** Returns undefined if the message does not have this form. */
export function readOauthLogin(message: Uint8Array): OauthLogin | undefined {
  const [header, ...pairs] = Buffer.from(message)
    .toString()
    .split(separator, PAIRS_MAX + 4);
  const actingAs = /^n,(?:a=([^,]+))?,$/.exec(header!);
  if (actingAs === null || pairs.length < 3 || pairs.length > PAIRS_MAX + 2 || pairs.pop() !== "" || pairs.pop() !== "")
    return undefined;
  const authorizationId = unescapeName(actingAs[1] ?? "");
  if (authorizationId === undefined) return undefined;
  let token: string | undefined;
  const extensions = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf("=");
    const name = pair.slice(0, Math.max(at, 0));
    const value = pair.slice(at + 1);
    if (name === "auth") {
      if (token !== undefined) return undefined;
      token = bearer.exec(value)?.[1];
      if (token === undefined) return undefined;
    } else if (isExtension(name, value)) extensions.set(name, value);
    else return undefined;
  }
  return token === undefined ? undefined : { authorizationId, token, extensions };
}

function isExtension(name: string, value: string): boolean {
  return name !== "auth" && extensionName.test(name) && extensionValue.test(value);
}

/** Returns the message that rejects a token. It does not reveal the reason. */
export function writeRefusal(): Uint8Array {
  return Buffer.from('{"status":"invalid_token"}');
}

/** The status in a rejection of a server. */
export function readRefusal(challenge: Uint8Array): string {
  const text = Buffer.from(challenge.subarray(0, 1000)).toString();
  try {
    const { status } = JSON.parse(text) as { status?: unknown };
    if (typeof status === "string") return status;
  } catch {
    // A text that is not JSON is returned unchanged.
  }
  return text;
}

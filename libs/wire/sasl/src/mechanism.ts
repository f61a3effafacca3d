/** The supported SASL mechanisms. Kerberos (GSSAPI) is not supported. */
export type Mechanism = "PLAIN" | ScramMechanism | "OAUTHBEARER";
export type ScramMechanism = "SCRAM-SHA-256" | "SCRAM-SHA-512";

export const mechanisms: readonly Mechanism[] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

/** Why a login failed at the client's end: the server rejected it, or is not the one that knows the account. */
export class LoginError extends Error {
  override name = "LoginError";
}

/**
 * The client's side of one login. Its messages are the `authBytes` of SaslAuthenticate, or the raw tokens of older servers.
 * It is used once.
 */
export interface SaslClient {
  readonly mechanism: Mechanism;
  /** The message that begins the login. */
  first(): Uint8Array;
  /**
   * Does the slow part of `next` for the same message outside the event loop. Without this call, `next` does it itself.
   * @throws LoginError as `next` does
   */
  prepare?(challenge: Uint8Array): Promise<void>;
  /**
   * The response to a message of the server; undefined once the login is complete.
   * @throws LoginError if the server has rejected it, or does not know the account itself
   */
  next(challenge: Uint8Array): Uint8Array | undefined;
}

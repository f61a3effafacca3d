/**
 * The accounts that may authenticate: the SCRAM credentials and delegation tokens of the metadata, and the accounts of PLAIN and
 * of the services that the configuration has.
 * PLAIN also checks passwords against the SCRAM credential that was set last, so one account works with each mechanism.
 */
import { createHmac, randomBytes } from "node:crypto";
import { BoundedMap } from "@moldau/base";
import { type MetadataImage, type ScramCredentialImage, ScramMechanismCode } from "@moldau/metadata";
import {
  type Account,
  credentialOf,
  decoyCredential,
  fits,
  isSame,
  type ScramAccount,
  type ScramCredential,
  type ScramMechanism,
} from "@moldau/sasl";
import { type PasswordHashing } from "./password-hashing";
import { SERVICE_USER } from "./service-account";

export interface AccountSources {
  image(): MetadataImage;
  /** The secret of the cluster's delegation tokens; undefined if it has none (delegation.token.secret.key). */
  tokenSecret(): string | undefined;
  /** The credentials of `SERVICE_USER`, by mechanism. They hide a user of the metadata with that name. */
  readonly serviceCredentials?: ReadonlyMap<number, ScramCredentialImage> | undefined;
  nowMs(): number;
  readonly hashing: Pick<PasswordHashing, "salt">;
}

/** The part of a credential that SCRAM reveals before the client is authenticated. */
type Shape = Pick<ScramCredential, "salt" | "iterations">;

/** A decoy is a made-up credential for an unknown name, so that a client cannot tell which users exist. This is their template. */
interface Decoys {
  readonly like: Shape;
  readonly secret: Uint8Array;
}

const scramMechanisms: readonly ScramMechanism[] = ["SCRAM-SHA-256", "SCRAM-SHA-512"];
const REMEMBERED_MAX = 10_000;
const TOKEN_ITERATIONS = 4096;
const USER = "User:";

export class Accounts {
  /** The key for hashing passwords. It is random, so the remembered hashes are useless outside this process. */
  private readonly secret = randomBytes(32);
  private readonly noAccounts: Decoys = { like: { salt: randomBytes(16), iterations: 4096 }, secret: this.secret };
  private readonly decoys = new WeakMap<MetadataImage["scramCredentials"], Map<ScramMechanism, Decoys>>();
  private readonly tokens = new BoundedMap<string, ScramCredential>(REMEMBERED_MAX);
  /** Each user's last verified password as a keyed hash, with the credential that it matched. */
  private readonly verifiedPasswords = new BoundedMap<string, { credential: ScramCredentialImage; proof: Uint8Array }>(
    REMEMBERED_MAX,
  );

  constructor(private readonly sources: AccountSources) {}

  /** Returns the SCRAM credential and account for a name, or a decoy if there is none. `host` is the client's host. */
  forScram(
    mechanism: ScramMechanism,
    name: string,
    byDelegationToken: boolean,
    host: string,
  ): ScramAccount | Promise<ScramAccount> {
    // The decoy is always computed, so that known and unknown names take the same time.
    const decoy = this.decoyOf(mechanism, name);
    if (byDelegationToken) return this.forToken(mechanism, name, host, decoy);
    const ofUser = this.credentialsOf(name);
    const stored = ofUser?.get(ScramMechanismCode[mechanism]);
    if (stored === undefined) return { credential: decoy, account: undefined, lacksMechanism: ofUser !== undefined };
    return { credential: { ...stored, mechanism }, account: { user: name } };
  }

  /** Whether the user, or the delegation token, of a session still exists. */
  exists({ user, tokenId }: Account): boolean {
    if (tokenId === undefined) return this.credentialsOf(user) !== undefined;
    return (this.sources.image().delegationTokens.get(tokenId)?.expirationTimestamp ?? 0) > this.sources.nowMs();
  }

  /** Returns the one of these mechanisms for which the user's credential was set last. Another one may have an older password. */
  latestMechanism(user: string, among: readonly string[] = scramMechanisms): ScramMechanism | undefined {
    const codes = [...(this.credentialsOf(user)?.keys() ?? [])];
    return codes
      .flatMap((code) => scramMechanisms.filter((mechanism) => ScramMechanismCode[mechanism] === code))
      .findLast((mechanism) => among.includes(mechanism));
  }

  /** Checks a PLAIN password against the `configured` accounts only. Returns the reason for a rejection, or undefined. */
  checkConfigured(user: string, password: string, configured: ReadonlyMap<string, string>): string | undefined {
    const expected = configured.get(user);
    const isRight = isSame(this.keyedHash(password), this.keyedHash(expected ?? ""));
    if (expected === undefined) return "no such user";
    return isRight ? undefined : "wrong password";
  }

  /**
   * Checks a PLAIN password against the `configured` accounts, and then against the SCRAM credentials. Returns the reason
   * for a rejection, or undefined if the password is right. An unknown user is checked against a decoy, so that the response
   * time reveals nothing.
   */
  async checkPassword(
    user: string,
    password: string,
    configured: ReadonlyMap<string, string>,
    host: string,
  ): Promise<string | undefined> {
    if (this.checkConfigured(user, password, configured) === undefined) return undefined;
    const proof = this.keyedHash(password);
    const stored = this.credentialsOf(user);
    const isKnown = configured.has(user) || stored !== undefined;
    const rejection = isKnown ? "wrong password" : "no such user";
    // Without any SCRAM account, the response time cannot reveal a user, so no hash has to be computed.
    if (stored === undefined && this.sources.image().scramCredentials.size === 0) return rejection;
    const mechanism = this.latestMechanism(user) ?? "SCRAM-SHA-256";
    const credential = stored?.get(ScramMechanismCode[mechanism]);
    const verified = this.verifiedPasswords.get(user);
    if (credential !== undefined && verified?.credential === credential && isSame(verified.proof, proof))
      return undefined;
    const checked = { ...(credential ?? this.decoyOf(mechanism, user)), mechanism };
    const salted = await this.sources.hashing.salt(host, password, checked);
    if (!fits(checked, salted) || credential === undefined) return rejection;
    this.verifiedPasswords.set(user, { credential, proof });
    return undefined;
  }

  private credentialsOf(user: string): ReadonlyMap<number, ScramCredentialImage> | undefined {
    const { sources } = this;
    return (user === SERVICE_USER && sources.serviceCredentials) || sources.image().scramCredentials.get(user);
  }

  private async forToken(
    mechanism: ScramMechanism,
    tokenId: string,
    host: string,
    decoy: ScramCredential,
  ): Promise<ScramAccount> {
    const { sources } = this;
    const token = sources.image().delegationTokens.get(tokenId);
    const secret = sources.tokenSecret();
    if (token === undefined || secret === undefined || token.expirationTimestamp <= sources.nowMs()) {
      return { credential: decoy, account: undefined };
    }
    const key = `${mechanism} ${tokenId}`;
    let credential = this.tokens.get(key);
    if (credential === undefined) {
      // As Kafka computes it, so that each node knows the token's password.
      const password = createHmac("sha512", secret).update(tokenId).digest("base64");
      const salt = createHmac("sha256", secret).update(`salt ${tokenId}`).digest().subarray(0, 16);
      const salted = await sources.hashing.salt(host, password, { mechanism, salt, iterations: TOKEN_ITERATIONS });
      credential = credentialOf(mechanism, salted, salt, TOKEN_ITERATIONS);
      this.tokens.set(key, credential);
    }
    const user = token.owner.startsWith(USER) ? token.owner.slice(USER.length) : token.owner;
    return { credential, account: { user, byDelegationToken: true, tokenId, expiresAtMs: token.expirationTimestamp } };
  }

  private keyedHash(password: string): Uint8Array {
    return createHmac("sha256", this.secret).update(password).digest();
  }

  private decoyOf(mechanism: ScramMechanism, name: string): ScramCredential {
    const { scramCredentials } = this.sources.image();
    let known = this.decoys.get(scramCredentials);
    if (known === undefined) {
      known = new Map();
      this.decoys.set(scramCredentials, known);
    }
    let decoys = known.get(mechanism);
    if (decoys === undefined) {
      decoys = this.decoysLike(mechanism, scramCredentials);
      known.set(mechanism, decoys);
    }
    return decoyCredential(mechanism, name, decoys.secret, decoys.like);
  }

  /** Decoys look like the account whose name is first. All gateways know that account, so they return the same decoy for a name. */
  private decoysLike(mechanism: ScramMechanism, credentials: MetadataImage["scramCredentials"]): Decoys {
    let first: string | undefined;
    for (const [name, stored] of credentials) {
      if (stored.has(ScramMechanismCode[mechanism]) && (first === undefined || name < first)) first = name;
    }
    const like = first === undefined ? undefined : credentials.get(first)!.get(ScramMechanismCode[mechanism]);
    return like === undefined ? this.noAccounts : { like, secret: like.serverKey };
  }
}

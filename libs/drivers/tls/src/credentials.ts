import { createHash, type X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import { unknownSuites } from "./cipher-suites";
import { isIssuedByNamesake } from "./issuers";
import { type CertificateSummary, type KeyEntry, summaryOf, validityNotice } from "./key-entry";
import { contextOptionsOf, type PemCredentials, pemOf } from "./secure-context";
import { keyStoreFiles, openKeyStore, openTrustStore } from "./stores";
import { TlsError } from "./tls-error";
import type { ClientAuth, TlsSettings } from "./tls-settings";
import { TrustedConnections } from "./trusted-connections";
import { WatchedFiles } from "./watched-files";

export interface CredentialsOptions {
  /** Called when the certificates for new connections have changed. */
  onChange?: ((credentials: Credentials) => void) | undefined;
  /**
   * Called with problems for the operator: changed files that cannot be used, a certificate that has expired. Each is reported
   * once.
   */
  onProblem?: ((problem: TlsError) => void) | undefined;
}

type Subject = "files" | "validity" | "suites";

interface Loaded {
  readonly settings: TlsSettings;
  readonly context: SecureContext;
  readonly certificate: CertificateSummary | undefined;
  readonly pem: PemCredentials;
  readonly trusted: readonly X509Certificate[];
  /** The digest of the settings, and of what their files contain. */
  readonly digest: string;
}

/** A file that cannot be used may be half written: it is read again after this delay, before it is reported. */
const RETRY_MS = 1_000;

/**
 * Key, certificates and trusted certificates of a server or client, read again when their files change. New connections use `context`
 * as it is then; open ones continue, unless they are in `connections` and trust has ended.
 * Changed files that cannot be used change nothing.
 */
export class Credentials {
  readonly connections = new TrustedConnections();
  private loaded!: Loaded;
  private files: WatchedFiles | undefined;
  /** The end of the queue of updates, which run one after another. */
  private work: Promise<unknown> = Promise.resolve();
  /** The digest of the files at the last failed check. A problem is reported only if the files fail twice with the same content. */
  private refusedDigest = "";
  /** What was last reported, by subject. */
  private readonly reported = new Map<Subject, string>();
  private isClosed = false;

  private constructor(private readonly options: CredentialsOptions) {}

  /** Rejects with a TlsError that names file, cause and remedy. */
  static async load(settings: TlsSettings, options: CredentialsOptions = {}): Promise<Credentials> {
    const credentials = new Credentials(options);
    credentials.take(await load(settings, await digestOf(settings)));
    return credentials;
  }

  get context(): SecureContext {
    return this.loaded.context;
  }

  /** The options of `context`, for Node's servers, which create their own context. */
  get contextOptions(): SecureContextOptions {
    return contextOptionsOf(this.loaded.pem, this.loaded.settings);
  }

  /** Undefined for a client without a key store. */
  get certificate(): CertificateSummary | undefined {
    return this.loaded.certificate;
  }

  get pem(): PemCredentials {
    return this.loaded.pem;
  }

  get trusted(): readonly X509Certificate[] {
    return this.loaded.trusted;
  }

  get settings(): TlsSettings {
    return this.loaded.settings;
  }

  get clientAuth(): ClientAuth {
    return this.loaded.settings.clientAuth;
  }

  /** Whether a peer's certificate that OpenSSL took for self-signed is to be trusted; see `isIssuedByNamesake`. */
  trustsNamesake(certificate: X509Certificate, peer: "server" | "client"): boolean {
    return isIssuedByNamesake(certificate, this.loaded.trusted, { peer, nowMs: Date.now() });
  }

  /**
   * Uses other settings from now on, or the same ones with what their files contain now. Rejects with a TlsError, and changes nothing, if
   * they cannot be used.
   */
  update(newSettings?: TlsSettings): Promise<void> {
    const done = this.work.then(async () => {
      // An earlier update in the queue may have replaced the settings.
      const settings = newSettings ?? this.loaded.settings;
      const digest = await digestOf(settings);
      if (digest === this.loaded.digest) return;
      const next = await this.successor(settings, digest);
      if (this.isClosed) return;
      this.take(next);
      this.options.onChange?.(this);
    });
    this.work = done.catch(() => undefined);
    return done;
  }

  /** Rejects as `update` would, and changes nothing. */
  async validate(settings: TlsSettings): Promise<void> {
    await this.successor(settings, "");
  }

  close(): void {
    this.isClosed = true;
    this.files?.close();
  }

  /** Loads the replacement for the current credentials. Rejects if its certificate changes names that must stay. */
  private async successor(settings: TlsSettings, digest: string): Promise<Loaded> {
    const next = await load(settings, digest);
    const wrong = nameProblem(this.loaded.certificate, next.certificate, settings);
    if (wrong !== undefined) throw new TlsError(wrong);
    return next;
  }

  private take(loaded: Loaded): void {
    this.loaded = loaded;
    const closed = this.connections.trust(loaded.trusted);
    if (closed > 0) {
      const text = `a certificate has left the trust store; connections that must authenticate again: ${closed}`;
      this.options.onProblem?.(new TlsError(text));
    }
    this.files?.close();
    const files = filesOf(loaded.settings);
    const isWatched = files.length > 0 || this.options.onProblem !== undefined;
    this.files = isWatched ? new WatchedFiles(files, () => void this.check()) : undefined;
    this.checkValidity();
    const unknown = unknownSuites(loaded.settings.cipherSuites);
    if (unknown.length > 0)
      this.report("suites", `ssl.cipher.suites: ignoring unavailable cipher suites: ${unknown.join(", ")}`);
  }

  /** Called when a file may have changed, and once a minute. */
  private async check(): Promise<void> {
    this.checkValidity();
    try {
      await this.update();
      this.reported.delete("files");
    } catch (error) {
      const digest = await digestOf(this.loaded.settings);
      if (digest === this.refusedDigest) this.report("files", (error as Error).message);
      else this.files?.checkIn(RETRY_MS);
      this.refusedDigest = digest;
    }
  }

  private checkValidity(): void {
    const { certificate } = this.loaded;
    const notice = certificate && validityNotice(certificate, Date.now());
    if (notice === undefined) this.reported.delete("validity");
    else this.report("validity", notice);
  }

  private report(subject: Subject, text: string): void {
    if (this.isClosed || this.reported.get(subject) === text) return;
    this.reported.set(subject, text);
    this.options.onProblem?.(new TlsError(text));
  }
}

async function load(settings: TlsSettings, digest: string): Promise<Loaded> {
  const trusted = settings.truststore && (await openTrustStore(settings.truststore));
  const entry = settings.keystore && (await openKeyStore(settings.keystore, trusted));
  if (trusted === undefined && settings.clientAuth !== "none") {
    throw new TlsError(
      `ssl.client.auth=${settings.clientAuth} needs ssl.truststore.location or ssl.truststore.certificates, with the CAs that issue client certificates`,
    );
  }
  const pem = pemOf(entry, trusted);
  const certificate = entry && summaryOf(entry.chain[0]!);
  return { settings, context: contextOf(entry, pem, settings), certificate, pem, trusted: trusted ?? [], digest };
}

function contextOf(entry: KeyEntry | undefined, pem: PemCredentials, settings: TlsSettings): SecureContext {
  const options = contextOptionsOf(pem, settings);
  const store =
    settings.keystore?.location === undefined
      ? "ssl.keystore.key"
      : `ssl.keystore.location=${settings.keystore.location}`;
  // keytool made DSA keys by default until Java 17. A client can still show one in TLS 1.2.
  if (entry?.key.asymmetricKeyType === "dsa" && !settings.keystore?.isOfClient && !options.ciphers!.includes("DSS")) {
    throw new TlsError(
      `${store}: the key is a DSA key, which no enabled cipher suite can use; ` +
        "create one with keytool -keyalg RSA or EC",
    );
  }
  try {
    return createSecureContext(options);
  } catch (error) {
    const { reason, message } = error as Error & { reason?: string };
    if (reason?.endsWith("key too small")) {
      throw new TlsError(
        `${store}: the key of ${reason.startsWith("ca") ? "a CA in the chain" : "the certificate"} is too short. ` +
          "Issue the certificates again with RSA keys of at least 2,048 bits (keytool -keysize 2048, openssl req -newkey rsa:2048)",
      );
    }
    throw new TlsError(`${store}: OpenSSL rejects the key or its certificates: ${reason ?? message}`);
  }
}

function filesOf({ keystore, truststore }: TlsSettings): string[] {
  const own = keystore?.location === undefined ? [] : keyStoreFiles(keystore.location);
  return truststore?.location === undefined ? own : [...own, truststore.location];
}

async function digestOf(settings: TlsSettings): Promise<string> {
  const digest = createHash("sha256").update(JSON.stringify(settings));
  for (const file of filesOf(settings)) {
    digest.update(await readFile(file).catch((error: NodeJS.ErrnoException) => `${error.code}`));
  }
  return digest.digest("base64");
}

/**
 * Why a certificate must not take the place of another: clients that know the server by a name would lose it. Source:
 * SslFactory.CertificateEntries.
 */
function nameProblem(
  old: CertificateSummary | undefined,
  next: CertificateSummary | undefined,
  { allowsDnChanges, allowsSanChanges }: TlsSettings,
): string | undefined {
  if (old === undefined || next === undefined || old.expiresAtMs <= Date.now()) return undefined;
  const still = "the old certificate stays in use";
  if (allowsDnChanges === false && old.subject !== next.subject) {
    return `the new certificate is for ${next.subject} instead of ${old.subject}; ${still} until a restart, or set ssl.allow.dn.changes`;
  }
  const lost = old.sans.filter((name) => !next.sans.includes(name));
  if (allowsSanChanges !== false || lost.length === 0) return undefined;
  return `the new certificate lacks ${lost.join(", ")}; ${still} until a restart, or set ssl.allow.san.changes`;
}

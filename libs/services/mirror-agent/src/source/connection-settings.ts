// The properties of a mirror come from a client. They must not make a node read its own files or variables, which it
// would then send to an address of that client's choice.
import { KafkaError } from "@moldau/base";
import { isMirrorConnectionKey, type MirrorSource } from "@moldau/extensions";
import { type ConnectionSettings, optionsFromProperties, type TlsOptions } from "@moldau/client";
import { openKeyStore, openTrustStore, pemOf, pemText, storeFormatOf } from "@moldau/tls";
import { messageOf, MirrorError } from "../mirror-error";

const TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

/**
 * Settings with which the client reads no file: all certificates and keys are PEM text.
 * @throws MirrorError with INVALID_CONFIG, whose message has no secret
 */
export async function connectionSettingsOf(source: MirrorSource): Promise<ConnectionSettings> {
  const { bootstrap, properties = {}, files = {} } = source;
  try {
    if (bootstrap.length === 0) throw new Error("the restore has omitted them; set them with moldau mirror update");
    checkProperties(properties);
    const own = new Map(Object.entries(properties).filter(([key]) => isMirrorConnectionKey(key)));
    const { tls, sasl } = await optionsFromProperties(own, { env: {} });
    const contents = new Contents(own, new Map(Object.entries(files)));
    return { sasl, tls: typeof tls === "object" ? await withPemText(tls, contents) : tls };
  } catch (error) {
    const message = `The settings for the source cannot be used: ${messageOf(error)}.`;
    throw new MirrorError(message, KafkaError.INVALID_CONFIG);
  }
}

function checkProperties(properties: Record<string, string>): void {
  if (properties["config.providers"]?.trim()) {
    throw new Error("config.providers: the cluster runs no providers for a mirror; send the values themselves");
  }
  const text = properties[TOKEN_URL]?.trim();
  if (!text) return;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "https:" && url?.protocol !== "http:") {
    throw new Error(`${TOKEN_URL}: the cluster reads no token file for a mirror; give the issuer's HTTP or HTTPS URL`);
  }
  // Error messages show the URL.
  if (url.username || url.password) {
    throw new Error(`${TOKEN_URL}: it contains credentials; give them as the client id and the client secret`);
  }
}

/** Resolves the value of a TLS property to bytes: either a file that the client has sent with the request, or PEM text. */
class Contents {
  constructor(
    private readonly properties: ReadonlyMap<string, string>,
    private readonly files: ReadonlyMap<string, string>,
  ) {}

  /** `location` is the file's name. The error omits the value, which may be a key that lacks its PEM header. */
  of(value: string): { location: string | undefined; content: Buffer } {
    const [key, written = value] = [...this.properties].find(([, each]) => each.trim() === value) ?? [];
    const file = this.files.get(written) ?? this.files.get(value);
    if (file !== undefined) return { location: value, content: Buffer.from(file, "base64") };
    if (/-BEGIN\s*[A-Z\d ]+-/.test(value)) return { location: undefined, content: Buffer.from(value) };
    throw new Error(
      `${key}: it is neither PEM text nor a file that was sent with the request, and the cluster reads none of its own files for a mirror; use moldau mirror with --source-config, or add the file to source.files`,
    );
  }
}

async function withPemText(tls: TlsOptions, contents: Contents): Promise<TlsOptions> {
  const { ca, caPassphrase, cert, key, passphrase, keyPassphrase, ...others } = tls;
  const trusted = typeof ca === "string" ? await trustedOf(contents.of(ca), caPassphrase) : undefined;
  const parts = [...new Set([cert, key])].flatMap((value) => (value === undefined ? [] : [contents.of(value)]));
  const passwords = { password: passphrase, keyPassword: keyPassphrase ?? passphrase };
  const pem = pemOf(parts.length > 0 ? await keyEntryOf(parts, passwords) : undefined, trusted);
  return { ...others, ca: pem.trusted, cert: pem.certificateChain, key: pem.key };
}

type Content = ReturnType<Contents["of"]>;

function trustedOf({ location, content }: Content, password: string | undefined) {
  return openTrustStore(location === undefined ? { certificates: pemText(content) } : { location, content, password });
}

/** `parts` is a store, or the certificates and then the key. */
function keyEntryOf(parts: readonly Content[], passwords: Record<"password" | "keyPassword", string | undefined>) {
  const [{ location, content }, key] = parts as [Content, Content?];
  if (key === undefined && location !== undefined && storeFormatOf(content) !== "PEM") {
    return openKeyStore({ location, content, isOfClient: true, ...passwords });
  }
  const { keyPassword } = passwords;
  return openKeyStore({ certificateChain: pemText(content), key: pemText(key?.content ?? content), keyPassword });
}

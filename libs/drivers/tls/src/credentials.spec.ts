import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type ConnectionOptions, type SecureContext, TLSSocket } from "node:tls";
import { quietPeriod, simulateDelay, until } from "@moldau/e2e-support";
import { md, pki } from "node-forge";
import {
  type CertificateAndKey,
  type CertificateRequest,
  createAuthority,
  Credentials,
  type CredentialsOptions,
  issueCertificate,
  TlsError,
  tlsSettingsOf,
} from "./index";

const DAY_MS = 86_400_000;
const folder = mkdtempSync(join(tmpdir(), "moldau-credentials-"));
const open: Credentials[] = [];
let authority: CertificateAndKey;
beforeAll(async () => (authority = await createAuthority("CA")));
afterEach(() => open.splice(0).forEach((credentials) => credentials.close()));
afterAll(() => rmSync(folder, { recursive: true }));

async function load(values: Record<string, string>, options: CredentialsOptions = {}): Promise<Credentials> {
  const credentials = await Credentials.load(
    tlsSettingsOf((key) => values[key]),
    options,
  );
  open.push(credentials);
  return credentials;
}

const issue = (subject: string, more: Partial<CertificateRequest> = {}) =>
  issueCertificate(authority, { subject, dnsNames: ["localhost"], ...more });
const textOf = ({ key, certificate }: CertificateAndKey) => key + certificate;

/** Connects to a server with this context. Returns the protocol and cipher, or rejects with what the client saw. */
async function shake(
  context: SecureContext,
  options: ConnectionOptions = {},
  look: (client: TLSSocket) => void = () => undefined,
): Promise<string> {
  const server = createServer((socket) => {
    new TLSSocket(socket, { isServer: true, secureContext: context }).on("error", () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const client = connect({ port, host: "127.0.0.1", servername: "localhost", ca: authority.certificate, ...options });
  try {
    return await new Promise((resolve, reject) => {
      client.on("secureConnect", () => {
        look(client);
        resolve(`${client.getProtocol()} ${client.getCipher().standardName}`);
      });
      client.on("error", reject);
    });
  } finally {
    client.destroy();
    server.close();
  }
}

it("loads PEM text that stands on one line, as environment variables have it", async () => {
  const { certificate, key } = await issue("server");
  const oneLine = (text: string) => text.trim().replaceAll("\\n", " ");
  const credentials = await load({
    "ssl.keystore.key": oneLine(key),
    "ssl.keystore.certificate.chain": oneLine(certificate),
    "ssl.truststore.certificates": authority.certificate.replaceAll("\\n", "\\n"),
  });
  expect(credentials.certificate).toMatchObject({ subject: "CN=server", issuer: "CN=CA", sans: ["DNS:localhost"] });
  expect(await shake(credentials.context, { ca: undefined, secureContext: credentials.context })).toContain("TLSv1.3");
});

describe("protocols and ciphers", () => {
  const inline = ({ key, certificate }: CertificateAndKey) => ({
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": certificate,
  });

  it("are Kafka's, by IANA's names", async () => {
    const pair = inline(await issue("server"));
    const name = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    const old = await load({ ...pair, "ssl.enabled.protocols": "TLSv1.1,TLSv1.2", "ssl.cipher.suites": name });
    expect(await shake(old.context)).toBe(`TLSv1.2 ${name}`);
    const usual = await load(pair);
    expect(await shake(usual.context)).toBe("TLSv1.3 TLS_AES_128_GCM_SHA256");
    expect(await shake(usual.context, { maxVersion: "TLSv1.2" })).toMatch(/^TLSv1.2 TLS_ECDHE_ECDSA_WITH_AES_128_GCM/);
    // The keys of a connection are agreed on in a fraction of a millisecond.
    const client = await load({ "ssl.truststore.certificates": authority.certificate });
    const seen: unknown[] = [];
    const options = { ca: undefined, secureContext: client.context };
    await shake(usual.context, options, (socket) => seen.push(socket.getEphemeralKeyInfo()));
    expect(JSON.stringify(seen)).toContain("X25519");
    await expect(shake(usual.context, { maxVersion: "TLSv1.1", minVersion: "TLSv1.1" })).rejects.toThrow();
    await expect(load({ ...pair, "ssl.enabled.protocols": "TLSv1" })).rejects.toThrow("TLSv1 is no longer secure");
  });
});

it("an intermediate authority or a single server may be trusted, as in Java", async () => {
  const between = await issue("Between", { isAuthority: true, dnsNames: [] });
  const server = await issueCertificate(between, { subject: "server", dnsNames: ["localhost"] });
  const context = (await load({ "ssl.keystore.key": server.key, "ssl.keystore.certificate.chain": server.certificate }))
    .context;
  for (const trusted of [between.certificate, server.certificate]) {
    const client = await load({ "ssl.truststore.certificates": trusted });
    expect(await shake(context, { ca: undefined, secureContext: client.context })).toContain("TLSv1.3");
  }
  const stranger = await load({ "ssl.truststore.certificates": (await createAuthority("X")).certificate });
  await expect(shake(context, { ca: undefined, secureContext: stranger.context })).rejects.toThrow(/verify|issuer/);
});

it("client certificates need authorities: nobody means the public ones", async () => {
  const { certificate, key } = await issue("server");
  const values = { "ssl.keystore.key": key, "ssl.keystore.certificate.chain": certificate };
  await expect(load({ ...values, "ssl.client.auth": "required" })).rejects.toThrow("needs ssl.truststore.location");
});

describe("a changed file", () => {
  /** A file that Kubernetes would mount: a link into a folder that is itself a link. */
  function mounted(name: string) {
    const place = join(folder, name);
    mkdirSync(place);
    let version = 0;
    const put = (text: string) => {
      const data = `..${++version}`;
      mkdirSync(join(place, data));
      writeFileSync(join(place, data, "server.pem"), text);
      symlinkSync(data, join(place, "..new"));
      renameSync(join(place, "..new"), join(place, "..data"));
    };
    return {
      location: join(place, "server.pem"),
      put,
      link: () => symlinkSync("..data/server.pem", join(place, "server.pem")),
    };
  }

  it("is taken up; one that cannot be used changes nothing and is reported once", async () => {
    const { location, put, link } = mounted("swapped");
    put(textOf(await issue("CN=server,O=1")));
    link();
    const [changes, problems]: [string[], string[]] = [[], []];
    const credentials = await load(
      { "ssl.keystore.location": location },
      {
        onChange: (now) => changes.push(now.certificate!.subject),
        onProblem: (problem) => problems.push(problem.message),
      },
    );
    const before = credentials.context;
    put(textOf(await issue("CN=server,O=2")));
    await until("the new certificate", () => changes.length === 1);
    expect([changes, credentials.context === before]).toEqual([["CN=server,O=2"], false]);

    const [one, other] = [await issue("CN=server,O=3"), await issue("CN=server,O=4")];
    put(one.key + other.certificate);
    await until("the problem", () => problems.length === 1);
    expect(problems[0]).toContain("the key does not match the certificate (CN=server,O=4)");
    expect(credentials.certificate!.subject).toBe("CN=server,O=2");
    writeFileSync(join(folder, "swapped", "other"), "");
    await quietPeriod(500);
    put(textOf(one));
    await until("the repaired certificate", () => changes.length === 2);
    expect([credentials.certificate!.subject, problems.length]).toEqual(["CN=server,O=3", 1]);
  });

  it("is waited for if it is half written", async () => {
    const location = join(folder, "slow.pem");
    writeFileSync(location, textOf(await issue("old")));
    const problems: TlsError[] = [];
    const credentials = await load({ "ssl.keystore.location": location }, { onProblem: (each) => problems.push(each) });
    const text = textOf(await issue("new"));
    writeFileSync(location, text.slice(0, 300));
    await simulateDelay(500);
    writeFileSync(location, text);
    await until("the new certificate", () => credentials.certificate!.subject === "CN=new");
    expect(problems).toEqual([]);
  });

  it("does not bring back the settings that an update is replacing", async () => {
    const location = join(folder, "during-update.pem");
    writeFileSync(location, textOf(await issue("server")));
    const values = { "ssl.keystore.location": location, "ssl.truststore.certificates": authority.certificate };
    const credentials = await load(values);
    const stricter: Record<string, string> = { ...values, "ssl.client.auth": "required" };
    // The watcher of the files calls `update` without settings.
    await Promise.all([credentials.update(tlsSettingsOf((key) => stricter[key])), credentials.update()]);
    expect(credentials.clientAuth).toBe("required");
  });

  it("must have the names of the old one if the broker's keys say so", async () => {
    const location = join(folder, "names.pem");
    const values = {
      "ssl.keystore.location": location,
      "ssl.allow.dn.changes": "false",
      "ssl.allow.san.changes": "false",
    };
    writeFileSync(location, textOf(await issue("a", { dnsNames: ["a", "b"] })));
    const credentials = await load(values);
    const update = async (next: CertificateAndKey, more = {}) => {
      writeFileSync(location, textOf(next));
      await credentials.update(tlsSettingsOf((key) => ({ ...values, ...more })[key]));
    };
    const other = await issue("b", { dnsNames: ["a", "b", "c"] });
    await expect(update(other)).rejects.toThrow("for CN=b instead of CN=a; the old certificate stays in use");
    await expect(update(await issue("a", { dnsNames: ["b"] }))).rejects.toThrow(
      "lacks DNS:a; the old certificate stays",
    );
    expect(credentials.certificate!.sans).toEqual(["DNS:a", "DNS:b"]);
    await update(await issue("a", { dnsNames: ["a", "b", "c"] }));
    await update(other, { "ssl.allow.dn.changes": "true" });
    expect(credentials.certificate!.subject).toBe("CN=b");
  });
});

it.each([
  [-1, "expired on"],
  [0.5, "expires in less than a day"],
  [6, "expires in less than 7 days"],
  [29, "expires in less than 30 days"],
  [31, undefined],
])("a certificate with %s days left: %s", async (days, said) => {
  const validFromMs = Date.now() - 10 * DAY_MS;
  const { certificate, key } = await issue("server", { validFromMs, days: 10 + days });
  const problems: string[] = [];
  const values = { "ssl.keystore.key": key, "ssl.keystore.certificate.chain": certificate };
  await load(values, { onProblem: ({ message }) => problems.push(message) });
  expect(problems).toEqual(said === undefined ? [] : [expect.stringContaining(`the certificate of CN=server ${said}`)]);
});

it("takes a folder with tls.key and tls.crt as a key store, and follows its changes", async () => {
  const secret = join(folder, "secret");
  mkdirSync(secret);
  const put = ({ key, certificate }: CertificateAndKey) => {
    writeFileSync(join(secret, "tls.key"), key.trim());
    writeFileSync(join(secret, "tls.crt"), certificate);
  };
  put(await issue("first"));
  const credentials = await load({ "ssl.keystore.location": secret });
  put(await issue("second"));
  await until("the second certificate", () => credentials.certificate?.subject === "CN=second");
  expect(await shake(credentials.context)).toContain("TLSv1.3");
});

it("a key of 1,024 bits is rejected with the remedy", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const key = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  const signer = pki.privateKeyFromPem(key);
  const certificate = pki.createCertificate();
  certificate.publicKey = pki.setRsaPublicKey(signer.n, signer.e);
  certificate.setSubject([{ name: "commonName", value: "short" }]);
  certificate.setIssuer(certificate.subject.attributes);
  certificate.sign(signer, md.sha256.create());
  const values = { "ssl.keystore.key": key, "ssl.keystore.certificate.chain": pki.certificateToPem(certificate) };
  await expect(load({ ...values, "ssl.keystore.type": "PEM" })).rejects.toThrow("at least 2,048 bits");
});

import { createPrivateKey, X509Certificate } from "node:crypto";
import { type CertificateAndKey, createAuthority, issueCertificate } from "./index";
import { isIssuedBy, isIssuedByNamesake } from "./issuers";
import { checkedEntry, type KeyEntry, preferredEntry } from "./key-entry";

const DAY_MS = 86_400_000;
const x509 = ({ certificate }: CertificateAndKey) => new X509Certificate(certificate);
const entryOf = (...chain: CertificateAndKey[]): KeyEntry => ({
  key: createPrivateKey(chain[0]!.key),
  chain: chain.map(x509),
});

let ca: CertificateAndKey;
let stranger: CertificateAndKey;
let leaf: CertificateAndKey;
beforeAll(async () => {
  [ca, stranger] = await Promise.all([createAuthority("localhost"), createAuthority("localhost")]);
  leaf = await issueCertificate(ca, { subject: "localhost", days: 10 });
});

describe("a certificate with the subject of its CA", () => {
  const isTrusted = (certificate: CertificateAndKey, trusted: CertificateAndKey, days = 0) =>
    isIssuedByNamesake(x509(certificate), [x509(trusted)], { peer: "client", nowMs: Date.now() + days * DAY_MS });

  it("is trusted by its signature, while it is valid", () => {
    expect([isTrusted(leaf, ca), isTrusted(leaf, stranger), isTrusted(leaf, ca, 11)]).toEqual([true, false, false]);
  });

  it("has the CA that signed it in its chain", () => {
    const { chain } = checkedEntry(entryOf(leaf, stranger, ca), "");
    expect(chain.map(({ fingerprint }) => fingerprint)).toEqual([x509(leaf).fingerprint, x509(ca).fingerprint]);
  });
});

it("matches an issuer's name regardless of case", () => {
  const issuer = (subject: string) => ({ subject, publicKey: x509(ca).publicKey }) as X509Certificate;
  const matches = ["cn=LOCALHOST", "CN=other"].map((subject) =>
    isIssuedBy(x509(leaf), issuer(x509(ca).subject.replace("CN=localhost", subject))),
  );
  expect(matches).toEqual([true, false]);
});

describe("of several keys", () => {
  it("a client prefers one of a trusted CA, then one of any CA", async () => {
    const entries = [
      entryOf(await createAuthority("self")),
      entryOf(await issueCertificate(stranger, { subject: "a" })),
      entryOf(leaf),
    ];
    const chosen = (trusted: X509Certificate[]) =>
      entries.indexOf(preferredEntry(entries, { nowMs: Date.now(), client: { trusted } }));
    expect([chosen([x509(ca)]), chosen([])]).toEqual([2, 1]);
  });

  it("a server takes the first that is valid", () => {
    const entries = [entryOf(leaf), entryOf(ca)];
    const chosen = (days: number) =>
      entries.indexOf(preferredEntry(entries, { nowMs: Date.now() + days * DAY_MS, client: undefined }));
    expect([chosen(0), chosen(11)]).toEqual([0, 1]);
  });
});

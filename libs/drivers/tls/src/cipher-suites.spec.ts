import { execFileSync } from "node:child_process";
import { getCiphers } from "node:tls";
import { cipherList } from "./cipher-suites";
import { contextOptionsOf } from "./secure-context";
import { tlsSettingsOf } from "./tls-settings";

it("knows IANA's names of OpenSSL's ciphers", () => {
  const known = new Set(getCiphers().map((name) => name.toUpperCase()));
  const pairs = execFileSync("openssl", ["ciphers", "-stdname", "ALL"], { encoding: "utf8" })
    .split("\n")
    .map((line) => /^(TLS_\w+)\s+-\s+(\S+)/.exec(line))
    .flatMap((match) => (match && known.has(match[2]!.toUpperCase()) ? [[match[1]!, match[2]!] as const] : []))
    // Without a certificate, or with a cipher that nobody has any more.
    .filter(([name]) => /^TLS_(ECDHE|DHE|RSA|AES|CHACHA)/.test(name) && !/PSK|CCM/.test(name));
  expect(pairs.length).toBeGreaterThan(20);
  for (const [name, openssl] of pairs) expect([name, cipherList([name])]).toEqual([name, openssl.toUpperCase()]);
});

it("takes what is known of a list, and refuses a list of which nothing is", () => {
  expect(cipherList(["SSL_RSA_WITH_RC4_128_MD5", "TLS_RSA_WITH_AES_128_GCM_SHA256"])).toBe("AES128-GCM-SHA256");
  expect(cipherList(["ecdhe-rsa-aes128-gcm-sha256"])).toBe("ECDHE-RSA-AES128-GCM-SHA256");
  expect(() => cipherList(["TLS_NULL"])).toThrow("unknown cipher suites: TLS_NULL");
  expect(cipherList([])).toMatch(/^TLS_AES_128_GCM_SHA256:/);
});

it("all default suites have forward secrecy", () => {
  expect(
    cipherList([])
      .split(":")
      .filter((name) => !/^(TLS_|ECDHE-)/.test(name)),
  ).toEqual([]);
});

it("enables only the versions and key exchanges for which suites are listed", () => {
  const none = { key: undefined, certificateChain: undefined, trusted: undefined };
  const options = (suites: string, protocols = "") =>
    contextOptionsOf(
      none,
      tlsSettingsOf((key) => ({ "ssl.cipher.suites": suites, "ssl.enabled.protocols": protocols })[key]),
    );
  expect(options("TLS_DHE_RSA_WITH_AES_128_GCM_SHA256")).toMatchObject({ maxVersion: "TLSv1.2", dhparam: "auto" });
  expect(options("TLS_AES_128_GCM_SHA256")).toMatchObject({ minVersion: "TLSv1.3" });
  expect(() => options("TLS_AES_128_GCM_SHA256", "TLSv1.2")).toThrow("has no suite for TLSv1.2");
});

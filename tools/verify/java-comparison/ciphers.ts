import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:tls";
import * as fc from "fast-check";
import { formatProperties } from "@moldau/base";
import { Credentials, tlsSettingsOf } from "@moldau/tls";
import { type Identity, pemSettings, selfSigned } from "./certificates";
import { type Oracle, outcomeOf, required } from "./oracle";
import { Tally } from "./tally";

/** Java offers all of its suites, so a server must choose the first of its list, and TLS 1.3 only if the list has a suite for it. */
export async function compareCiphers(
  java: Oracle,
  identities: readonly Identity[],
  { seed, count }: { seed: number; count: number },
): Promise<Tally> {
  const tally = new Tally("cipher lists");
  const all = await required(java.request("suites"));
  for (const identity of identities.map((each) => (each.type === "rsa" ? selfSigned(each) : each))) {
    const exchange = identity.type === "rsa" ? /^TLS_((EC)?DHE_)?RSA_/ : /^TLS_ECDHE_ECDSA_/;
    const isOfTls13 = (suite: string) => /^TLS_(AES|CHACHA)/.test(suite);
    const suites = all.filter((suite) => exchange.test(suite) || isOfTls13(suite));
    const lists = await fc.sample(fc.shuffledSubarray(suites, { minLength: 2, maxLength: 4 }), {
      seed,
      numRuns: count,
    });
    for (const list of [...suites.map((suite) => [suite]), ...lists]) {
      const expected = list.find(isOfTls13) ?? list[0]!;
      tally.add(list.join(), { java: [expected], moldau: await outcomeOf(() => negotiate(java, identity, list)) });
    }
  }
  return tally;
}

async function negotiate(java: Oracle, identity: Identity, suites: readonly string[]): Promise<readonly string[]> {
  const settings: Record<string, string> = { ...pemSettings(identity), "ssl.cipher.suites": suites.join() };
  const credentials = await Credentials.load(tlsSettingsOf((key) => settings[key]));
  const server = createServer(credentials.contextOptions, (socket) => socket.on("error", () => undefined).resume());
  try {
    await once(server.listen(0, "127.0.0.1"), "listening");
    const trust = formatProperties([
      ["ssl.truststore.type", "PEM"],
      ["ssl.truststore.certificates", identity.issuers.at(-1) ?? identity.certificate],
    ]);
    return await required(java.request("connect", trust, String((server.address() as AddressInfo).port)));
  } finally {
    server.close();
    credentials.close();
  }
}

import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { formatProperties } from "@moldau/base";
import { Credentials, distinguishedName, tlsSettingsOf } from "@moldau/tls";
import type { Identity } from "./certificates";
import { type Oracle, outcomeOf } from "./oracle";
import { type Store, writersOf } from "./store-writers";
import { Tally } from "./tally";

/** Opens each store as a key store and as a trust store. */
export async function compareStores(java: Oracle, identities: readonly Identity[], folder: string): Promise<Tally> {
  const tally = new Tally("key and trust stores");
  const skipped = new Set<string>();
  for (const identity of identities) {
    for (const [name, write] of writersOf(java, identity, folder)) {
      const path = join(folder, `${identity.type}-${name.replace(/\W/g, "-")}`);
      const store = await write(path);
      if (store === undefined) skipped.add(name);
      for (const use of store === undefined ? [] : (["key", "trusted"] as const)) {
        const settings = settingsOf({ ...store!, path }, use);
        const moldau = await outcomeOf(() => subjectsOf(settings, use));
        tally.add(`${identity.type} ${name} (${use})`, {
          java: await java.request(use, formatProperties(settings)),
          moldau,
        });
      }
    }
  }
  if (skipped.size > 0)
    console.log(`SKIPPED, since the installed programs cannot write them: ${[...skipped].join(", ")}`);
  return tally;
}

function settingsOf({ path, type, password, keyPassword }: Store, use: "key" | "trusted"): Map<string, string> {
  const prefix = use === "key" ? "ssl.keystore" : "ssl.truststore";
  const settings = new Map([
    [`${prefix}.location`, path],
    [`${prefix}.type`, type],
  ]);
  if (password !== undefined) settings.set(`${prefix}.password`, password);
  if (keyPassword !== undefined && use === "key") settings.set("ssl.key.password", keyPassword);
  return settings;
}

async function subjectsOf(settings: ReadonlyMap<string, string>, use: "key" | "trusted"): Promise<string[]> {
  const credentials = await Credentials.load(tlsSettingsOf((key) => settings.get(key)));
  credentials.close();
  const { certificateChain, trusted } = credentials.pem;
  const blocks = (use === "key" ? certificateChain : trusted)!.split(/(?=-----BEGIN)/);
  const subjects = blocks.map((block) => distinguishedName(new X509Certificate(block).raw));
  return use === "key" ? subjects : [...new Set(subjects)].sort();
}

// A backup that an earlier release wrote is verified, continued and restored by this checkout, and the other way round.
import { join } from "node:path";
import { createAdmin, createProducer } from "@moldau/client";
import { hasCommit, releaseTree } from "../releases/releases";
import { commandFor } from "./command";

/** The first release with backups. */
const RELEASE = "43dd64d";
const TOPICS = ["Mixed.Case", "mixed.case"];

export async function testEarlierRelease(
  directory: string,
  env: Record<string, string>,
  bootstrap: readonly string[],
  locations: readonly string[],
): Promise<void> {
  if (!hasCommit(RELEASE)) return console.log(`SKIPPED backups of release ${RELEASE}: this clone has no such commit`);
  const earlier = commandFor(env, bootstrap, releaseTree(RELEASE, join(directory, "releases")).directory);
  const current = commandFor(env, bootstrap);
  await using admin = createAdmin({ bootstrap });
  await using producer = createProducer({ bootstrap });
  const write = () => producer.sendAll(TOPICS.map((topic) => ({ topic, value: topic })));
  for (const name of TOPICS) await admin.createTopic({ name });
  await write();

  const selection = TOPICS.map((topic) => `--topic ${topic}`).join(" ");
  for (const at of locations) await earlier(`backup ${at} ${selection}`, { prints: /2 records/ });
  await write();
  for (const [index, at] of locations.entries()) {
    await current(`backup verify ${at}`, { prints: /is whole/ });
    await current(`backup ${at} ${selection}`, { prints: /4 records.*copied 2 records/ });
    await current(`restore ${at} --prefix current${index}.`, { prints: /restored and verified.*4 records/ });
    await earlier(`restore ${at} --prefix earlier${index}.`, { prints: /restored and verified.*4 records/ });
  }
  console.log(`backups of release ${RELEASE} are compatible`);
}

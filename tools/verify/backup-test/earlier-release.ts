// A backup that the last release wrote is verified, continued and restored by this checkout, and the other way round.
import { createAdmin, createProducer } from "@moldau/client";
import { lacksRelease, releaseTree } from "../releases/releases";
import { commandFor } from "./command";

const TOPICS = ["Mixed.Case", "mixed.case"];

export async function testEarlierRelease(
  env: Record<string, string>,
  bootstrap: readonly string[],
  locations: readonly string[],
): Promise<void> {
  if (lacksRelease()) return console.log(`SKIPPED backups of the last release: ${lacksRelease()}`);
  const earlier = commandFor(env, bootstrap, releaseTree().directory);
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
  console.log("backups of the last release are compatible");
}

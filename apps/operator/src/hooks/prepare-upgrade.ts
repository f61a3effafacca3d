// A Helm hook that runs with the new image before an upgrade or a rollback. If it fails, Helm changes nothing. Its steps are:
//   start            validates the new settings, and begins to move the replicas off brokers that will be removed (the drain)
//   await-drain      waits until those brokers are empty
//   release-claims   deletes the StatefulSets whose volume size changes, so that Helm can recreate them
// Helm leaves a Job running when it gives up. The steps that change something therefore run in Jobs with a short deadline, and
// the step that can take hours only reads.
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { bytesOf, isTerminating, type StatefulSet } from "../core/objects";
import type { Topology, UpgradeSettings } from "../core/release";
import { forbiddenChanges } from "../core/upgrade";
import { KubernetesApi, STATEFUL_SET, unlessStatus } from "../kubernetes/api";
import { configurationProblems } from "./check-configuration";
import { awaitDrain, startDrain } from "./drain-surplus";

/** From a ConfigMap of the release, which Helm has not changed yet. */
const INSTALLED_FILE = "/etc/moldau/installed/topology.json";
const POLL_MS = 500;

export async function prepareUpgrade(
  settings: UpgradeSettings,
  env: NodeJS.ProcessEnv,
  say: (line: string) => void,
): Promise<void> {
  const installed: Partial<Topology> = existsSync(INSTALLED_FILE)
    ? (JSON.parse(readFileSync(INSTALLED_FILE, "utf8")) as Topology)
    : { brokers: settings.installedBrokers };
  const drain = { release: settings, installed: installed.brokers ?? 0, say };
  if (settings.step === "start") {
    const problems = forbiddenChanges(installed, settings);
    for (const configuration of settings.configurations) problems.push(...(await configurationProblems(configuration)));
    if (problems.length > 0) throw new Error([...problems, "Nothing was changed."].join("\n"));
    say("The configuration is valid.");
    await startDrain(drain);
  }
  if (settings.step === "await-drain") await awaitDrain(drain);
  if (settings.step === "release-claims") await releaseClaimTemplates(new KubernetesApi(env), settings, say);
}

/**
 * Deletes the StatefulSets whose claim template has another size, but keeps their pods. A StatefulSet's claim template
 * cannot change. Its pods keep running without it, and the new StatefulSet adopts them.
 */
async function releaseClaimTemplates(
  api: KubernetesApi,
  { sets, namespace }: UpgradeSettings,
  say: (line: string) => void,
): Promise<void> {
  for (const { name, templateSize } of sets.filter((set) => set.templateSize)) {
    for (;;) {
      const set = await api.get<StatefulSet>({ ...STATEFUL_SET, metadata: { name, namespace } });
      const size = set?.spec.volumeClaimTemplates?.[0]?.spec.resources.requests.storage;
      if (!set || !size || bytesOf(size) === bytesOf(templateSize!)) break;
      say(`The StatefulSet ${name} is recreated for volumes of ${templateSize}. Its pods keep running.`);
      if (!isTerminating(set)) await api.delete(set, "Orphan").catch(unlessStatus(404, 409));
      await delay(POLL_MS);
    }
  }
}

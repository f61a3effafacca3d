import { type ClusterFacts, ownClientOptions } from "../control";

/** Applies the files of the option `apply`, if there are any. */
export async function applyFiles(facts: ClusterFacts, warn: (text: string) => void): Promise<void> {
  if (facts.files.length === 0) return;
  const { loadFiles } = await import("@moldau/apply");
  await loadFiles(facts.files, { env: process.env, secretsDir: facts.secretsDir, warn })({
    client: ownClientOptions(facts),
    urls: { registry: facts.registryUrl, sql: facts.sqlUrl, connect: facts.connectUrl },
    remedy: (service) => `start the cluster with ${service}: true`,
  });
}

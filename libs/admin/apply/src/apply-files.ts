// For `moldau up --apply` and the testkit, which apply files to a cluster that they have started.
import { KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { forEachLimited } from "@moldau/timers";
import { type Addresses, Connection, type Service } from "./cluster/connection";
import { REQUESTS_AT_ONCE, ignoring } from "./cluster/driver";
import { readDeclarations } from "./files/declarations";
import { findFiles } from "./files/find-files";
import type { SecretSources } from "./files/secrets";
import { isDrift } from "./planner/resource";
import { type Warn, withoutRepeats } from "./problems";
import { checkChanges, executeChanges, planChanges } from "./reconcile";
import { resolveResources } from "./resolve";

export interface LocalCluster extends Pick<Addresses, "remedy"> {
  /** The services accept the same credentials and certificates. */
  readonly client: ClientOptions;
  readonly urls: Partial<Record<Service, string>>;
}

/**
 * Reads and checks the files at once. The returned function applies them as `moldau apply --yes --dev` does, and resolves with the
 * number of changes. @throws ApplyError
 */
export function loadFiles(
  paths: readonly string[],
  options: SecretSources & { warn: Warn },
): (cluster: LocalCluster) => Promise<number> {
  const warn = withoutRepeats(options.warn);
  const declarations = readDeclarations(findFiles(paths), { ...options, warn });
  return async (cluster) => {
    const connection = connectTo(cluster, warn);
    try {
      const resources = await resolveResources(declarations, connection, { dev: true, warn });
      const plan = await planChanges(resources, connection, { owner: "default", warn });
      await checkChanges(plan, connection, []);
      await executeChanges(plan, connection, { warn });
      return plan.changes.filter(isDrift).length;
    } finally {
      await connection.close();
    }
  };
}

export function connectTo({ client, urls, remedy }: LocalCluster, warn: Warn): Connection {
  const { tls, sasl } = client;
  const auth = sasl && "username" in sasl ? { username: sasl.username, password: sasl.password } : undefined;
  const services = Object.fromEntries(
    Object.entries(urls).flatMap(([name, url]) => (url ? [[name, { url, auth, tls }]] : [])),
  );
  return new Connection({ client, services, remedy }, warn);
}

/** Creates the topics that do not exist, without an owner. A failure is only a warning. */
export async function createMissingTopics(
  topics: readonly Parameters<Admin["createTopic"]>[0][],
  client: ClientOptions,
  warn: Warn,
): Promise<void> {
  const admin = createAdmin(client);
  await forEachLimited(topics, REQUESTS_AT_ONCE, (topic) =>
    admin
      .createTopic(topic)
      .catch(ignoring(KafkaError.TOPIC_ALREADY_EXISTS))
      .catch((error: Error) => warn(error.message)),
  );
  await admin.close();
}

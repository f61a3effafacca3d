import { readFile } from "node:fs/promises";
import { type Admin, type ClientOptions, createAdmin, optionsFromProperties } from "@moldau/client";
import type { Release } from "./core/release";
import type { ClusterView } from "./core/steps";

export const TRUSTED_FILE = "/etc/moldau/internal-tls/ca.crt";
const CLIENT_FILE = "/etc/moldau/client/client.properties";
const TIMEOUT_MS = 15_000;

/** The administrator's credentials, as they are mounted now. */
export async function clientOptionsOf({ bootstrap, isSecured }: Release): Promise<ClientOptions> {
  const security = isSecured ? await optionsFromProperties(await readFile(CLIENT_FILE, "utf8")) : {};
  return { ...security, bootstrap: [bootstrap], clientId: "moldau-operator", timeoutMs: TIMEOUT_MS };
}

/** An admin client that stays connected between uses. After a failure it is recreated, because the credentials may have changed. */
export class ClusterAccess {
  private admin: Admin | undefined;

  constructor(private readonly release: Release) {}

  async use<T>(work: (admin: Admin) => Promise<T>): Promise<T> {
    const admin = (this.admin ??= createAdmin(await clientOptionsOf(this.release)));
    try {
      return await work(admin);
    } catch (error) {
      this.admin = undefined;
      await admin.close();
      throw error;
    }
  }
}

export async function viewOf(admin: Admin): Promise<ClusterView> {
  const { clusterId, controllerId, nodes, quorum } = await admin.describeNodes();
  // Without a controller, the lists of in-sync replicas no longer change.
  if (quorum === undefined || controllerId < 0) throw new Error("there is no active controller");
  const topics = await admin.describeTopics();
  const minimums = await admin.topicConfigValues(
    topics.map(({ name }) => name),
    "min.insync.replicas",
  );
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition, leader, replicas, isr }) => {
      const minIsr = Number(minimums.get(name) ?? replicas.length - 1);
      return { name: `${name}-${partition}`, leader, replicas, isr, minIsr };
    }),
  );
  return { clusterId, controllerId, nodes, voters: quorum.voters, partitions };
}

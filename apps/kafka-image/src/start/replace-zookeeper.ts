import { randomBytes } from "node:crypto";
import { randomUuid } from "@moldau/base";
import { onCredentialStore, type StoreCredential } from "@moldau/container";
import { sleep } from "@moldau/timers";
import { nodeIdOf, type Settings } from "../decide/given";
import { brokersNeeded } from "../decide/internal-topics";
import { parseConnect } from "../decide/zookeeper-connect";
import { interBrokerAddress, isReachedById, openAddress, zooKeeperSettings } from "../decide/zookeeper-node";
import { meet, memberRound, stayMember } from "../zookeeper/meet";
import { openRecordStore } from "../zookeeper/record-store";
import { containerName } from "./container-name";
import { type Node, storedIdentity } from "./read-node";
import { say } from "./run-moldau";

const READY_MS = 60_000;
const NOT_READY =
  "WARNING: this broker is not ready after a minute. The brokers hold the metadata, so a majority of them must be running with " +
  "their data. Start the others. If most have lost their data, remove that of the rest to begin a new cluster, and give each a volume.";

export interface Replacement {
  readonly settings: Settings;
  /** Call it when the server is ready. It resolves when the users that were waiting in ZooKeeper exist. */
  finishStart(): Promise<void>;
}

/** Agrees on a cluster with the other brokers of the same ZooKeeper, and keeps that agreement until the process exits. */
export async function replaceZooKeeper({ given: read }: Node, metadataDir: string): Promise<Replacement> {
  const connect = read.settings.get("zookeeper.connect")!;
  // A container's id changes when it is recreated, so other brokers get its name instead.
  const lastingName = !parseConnect(connect).isLocal && isReachedById(read) ? await containerName() : undefined;
  const given = { ...read, hostName: lastingName ?? read.hostName };
  const stored = storedIdentity(metadataDir);
  const random = { next: () => randomBytes(4).readUInt32BE() / 2 ** 32 };
  const own = { token: randomUuid(random), address: interBrokerAddress(given), openAddress: openAddress(given) };
  const store = openRecordStore(connect);
  const membership = await meet(store, connect, {
    ...own,
    nodeId: nodeIdOf(given) ?? stored.nodeId,
    storedClusterId: stored.clusterId,
    hasMetadata: stored.hasMetadata,
    brokersNeeded: brokersNeeded(given),
    // As in Kafka with ZooKeeper, CLUSTER_ID has no effect. A random id tells two new clusters apart.
    newClusterId: randomUuid(random),
  });
  const { kind, nodeId, clusterId } = membership;
  const verb = { create: "creates", join: "joins", resume: "returns to" }[kind];
  say(`Broker ${nodeId} ${verb} cluster ${clusterId}, whose metadata is in the brokers instead of ZooKeeper.`);

  let isReady = false;
  let ofController: StoreCredential | undefined;
  onCredentialStore((offered) => (ofController = offered));
  // Kafka would let only its own principal write users then, and the record is open to every client of ZooKeeper.
  const trustsZooKeeper = given.settings.get("zookeeper.set.acl")?.toLowerCase() !== "true";
  const distrust = () => Promise.resolve("zookeeper.set.acl is true; use kafka-configs --bootstrap-server");
  const broker = {
    member: () => ({ ...own, nodeId, clusterId, hasMetadata: stored.hasMetadata || isReady }),
    storeCredential: () => (trustsZooKeeper ? isReady && ofController : distrust) || undefined,
  };
  void stayMember(() => memberRound(store, broker)).then((reason) => {
    console.error(`moldau: ${reason}`);
    process.exit(1);
  });
  void sleep(READY_MS, { ref: false }).then(() => isReady || say(NOT_READY));
  return {
    settings: zooKeeperSettings(given, membership),
    async finishStart() {
      isReady = true;
      // The next round repeats a failed one, and acts on a conflict.
      await memberRound(store, broker).catch(() => undefined);
    },
  };
}

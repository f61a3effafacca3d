import type { Admin } from "@moldau/client";
import { expireMember, waitForGroup } from "./actions/groups";
import { makeJobsDue } from "./actions/jobs";
import { leaderOf, moveLeader } from "./actions/leaders";
import { createTopics, waitForRecords } from "./actions/topics";
import type { NodeSelector, TestCluster } from "./api";
import { checked } from "./check-arguments";
import { type ClusterControl, type ClusterFacts, ownAdmin, ownClientOptions } from "./control";

/** Combines the control of a cluster's processes with the operations that go through Kafka's protocol. */
export function testClusterOf(facts: ClusterFacts, control: ClusterControl): TestCluster {
  const { client, nodes, dataDir, registryUrl, restUrl, sqlUrl, connectUrl } = facts;
  let connected: Admin | undefined;
  let isStopped = false;
  const admin = (): Admin => {
    if (isStopped) throw new Error("the cluster is stopped");
    return (connected ??= ownAdmin(facts));
  };
  const idOf = (selector: NodeSelector): number => {
    const having = nodes.filter(({ nodeId, roles }) => nodeId === selector || roles.some((role) => role === selector));
    if (having.length > 0) return having[0]!.nodeId;
    const known = nodes.map(({ nodeId, roles }) => `${nodeId} (${roles.join(", ")})`).join(", ");
    throw new Error(`the cluster has no node ${selector}; its nodes are ${known}`);
  };
  const stoppedNodes = new Set<number>();
  const stopping = async (node: NodeSelector, how: "stopNode" | "killNode"): Promise<void> => {
    await control[how](idOf(node));
    stoppedNodes.add(idOf(node));
  };
  const stop = async (): Promise<void> => {
    isStopped = true;
    await connected?.close();
    await control.stop();
  };
  return {
    bootstrap: client.bootstrap,
    ...{ client, nodes, dataDir, registryUrl, restUrl, sqlUrl, connectUrl },
    createTopics: async (topics) => createTopics(admin(), facts, topics),
    waitForRecords: async (topic, count, options) =>
      waitForRecords(admin(), { topic, count }, checked("waitForRecords", options)),
    waitForGroup: async (groupId, options) => waitForGroup(admin(), groupId, checked("waitForGroup", options)),
    settled: async (options) => control.settled(checked("settled", options)),
    makeJobsDue: async (groupId) => makeJobsDue(admin(), ownClientOptions(facts), groupId),
    reset: () => control.reset().finally(() => stoppedNodes.clear()),
    stopNode: (node) => stopping(node, "stopNode"),
    killNode: (node) => stopping(node, "killNode"),
    startNode: async (node) => control.startNode(idOf(node)).then(() => void stoppedNodes.delete(idOf(node))),
    restartNode: async (node) => control.restartNode(idOf(node)).then(() => void stoppedNodes.delete(idOf(node))),
    leaderOf: async (topic, partition = 0) => leaderOf(admin(), { topic, partition }, stoppedNodes),
    moveLeader: async (topic, options) => moveLeader(admin(), topic, checked("moveLeader", options)),
    cutConnections: async (filter = {}) => control.cutConnections(checked("cutConnections", filter)),
    failRequests: async (fault) => control.failRequests(checked("failRequests", fault)),
    delayRequests: async (fault) => control.delayRequests(checked("delayRequests", fault)),
    expireMember: async (groupId, member) => expireMember(admin(), groupId, checked("expireMember", member)),
    advertiseExternally: (addresses) => control.advertiseExternally(addresses).then(() => stoppedNodes.clear()),
    metrics: () => control.metrics(),
    restart: () => control.restart().then(() => stoppedNodes.clear()),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

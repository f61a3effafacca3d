// Finds the cluster of a broker that was configured for ZooKeeper. Brokers with the same `zookeeper.connect` (their ensemble)
// announce themselves by UDP broadcast, and in ZooKeeper if it runs. A starting broker is a candidate: in each round, it
// announces itself and passes what it has heard to `nextStep` (decide/ensemble.ts). Once it is a member of a cluster, it keeps
// responding to candidates, and watches for a second cluster in its ensemble.
import { timerMs } from "@moldau/base";
import { sleep } from "@moldau/timers";
import {
  type Announcement,
  brokersOfKafka,
  type Candidate,
  type Ensemble,
  type Heard,
  type Membership,
  mustYield,
  nextStep,
  ofAnotherProject,
  separateClusters,
  type ZooKeeperState,
} from "../decide/ensemble";
import { Rejection } from "../decide/given";
import { areOfDifferentProjects, type Location } from "../decide/location";
import { stayPresent } from "../zookeeper/presence";
import { openEnsemble } from "./ensemble-socket";
import { say } from "./run-moldau";

const ROUND_MS = 50;
/** A process that is silent for this long has exited. */
const SILENCE_MS = 5_000;
const MEMBER_ROUND_MS = 1_000;
/** A cluster counts as new for this long. Afterwards, its broker no longer exits because of a conflict. */
const NEW_CLUSTER_MS = 60_000;
const PEERS_MAX = 256;
/** Node takes about this long to load this module on an idle machine. */
const USUAL_START_MS = 150;
const LOADED_MS = performance.now();
const SLOWDOWN_MAX = 5;

/** Waits until the broker knows its cluster, and from then on announces it to others. @throws Rejection */
export async function findCluster(ensemble: Ensemble, self: Candidate, location: Location): Promise<Membership> {
  const { token, address } = self;
  const storedCluster = self.hasMetadata ? { id: self.clusterId, address, isNew: false } : undefined;
  let own: Announcement = { token, nodeId: self.nodeId, location, cluster: storedCluster };
  let hear = (peer: Announcement): void => {
    if (peers.size < PEERS_MAX || peers.has(peer.token)) peers.set(peer.token, { peer, heardMs: performance.now() });
  };
  const peers = new Map<string, { peer: Announcement; heardMs: number }>();
  let sentMs = -Infinity;
  const announce = (): void => {
    sentMs = performance.now();
    socket.send(own);
  };
  const hearOtherProject = otherProjectReporter(self);
  const socket = await openEnsemble(ensemble, (peer) => {
    if (peer?.token === token) return;
    if (peer?.location && areOfDifferentProjects(location, peer.location)) hearOtherProject(peer);
    else if (peer !== undefined) hear(peer);
    // A member responds only to non-members, so that two members cannot trigger each other endlessly.
    if (own.cluster && !peer?.cluster && performance.now() - sentMs >= ROUND_MS / 2) announce();
  });

  let zooKeeper: ZooKeeperState = { kind: "unreachable", reason: "no response" };
  const reportConflict = conflictReporter();
  void stayPresent(ensemble, {
    own: () => own,
    report(state, others) {
      zooKeeper = state;
      for (const peer of others) hear(peer);
      const ofKafka = brokersOfKafka(state);
      if (ofKafka !== undefined && own.cluster) reportConflict(ofKafka, own.cluster.isNew);
    },
  });

  // On a busy machine, the other brokers start and respond more slowly too.
  const startMs = performance.now();
  const slowdown = Math.min(SLOWDOWN_MAX, Math.max(1, LOADED_MS / USUAL_START_MS));
  const membership = await decide(self, () => {
    announce();
    // A broker with stored metadata announces a cluster, to which members do not respond. An empty message makes them respond.
    if (storedCluster) socket.send();
    const nowMs = performance.now();
    const alive = [...peers.values()].filter(({ heardMs }) => nowMs - heardMs < SILENCE_MS * slowdown);
    return { peers: alive.map(({ peer }) => peer), zooKeeper, waitedMs: (nowMs - startMs) / slowdown };
  });

  const { kind, nodeId, clusterId } = membership;
  const announceAs = (isNew: boolean) =>
    (own = { token, nodeId, location, cluster: { id: clusterId, address, isNew } });
  announceAs(kind === "create");
  // From now on, the broker listens only for conflicts: two brokers that have missed each other's announcements have created two
  // clusters.
  hear = (peer) => {
    if (peer.cluster === undefined || peer.cluster.id === clusterId) return;
    reportConflict(separateClusters(peer.cluster.address, address), mustYield(own, peer));
  };
  announce();
  const rounds = setInterval(announce, timerMs(MEMBER_ROUND_MS)).unref();
  setTimeout(() => {
    clearInterval(rounds);
    announceAs(false);
  }, timerMs(NEW_CLUSTER_MS)).unref();
  return membership;
}

async function decide(self: Candidate, round: () => Heard & { waitedMs: number }): Promise<Membership> {
  for (let rounds = 0; ; rounds++) {
    const { waitedMs, ...heard } = round();
    const step = nextStep(self, heard, waitedMs);
    if (step.kind === "reject") throw new Rejection(step.reason);
    if (step.kind !== "wait") return step;
    if (rounds * ROUND_MS === MEMBER_ROUND_MS)
      say(`Looking for other brokers in ${self.mayMissOthers ? "ZooKeeper" : "this network"}.`);
    await sleep(ROUND_MS);
  }
}

function otherProjectReporter(self: Candidate): (peer: Announcement) => void {
  let isReported = false;
  return ({ cluster }) => {
    if (cluster === undefined || isReported) return;
    isReported = true;
    say(`WARNING: ${ofAnotherProject(cluster.address, self)}`);
  };
}

function conflictReporter(): (conflict: string, mustExit: boolean) => void {
  let isReported = false;
  return (conflict, mustExit) => {
    if (mustExit || !isReported) say(`ERROR: ${conflict}`);
    isReported = true;
    if (!mustExit) return;
    say("This broker exits, because it created its cluster less than a minute ago.");
    process.exit(2);
  };
}

/** The inter-broker address of a broker with this `zookeeper.connect`, for clients that name ZooKeeper. @throws Rejection */
export async function findBroker(ensemble: Ensemble, timeoutMs: number): Promise<string> {
  const addresses: string[] = [];
  const socket = await openEnsemble(ensemble, (peer) => {
    if (peer?.cluster && addresses.length === 0) addresses.push(peer.cluster.address);
  });
  const deadlineMs = performance.now() + timeoutMs;
  while (addresses.length === 0 && performance.now() < deadlineMs) {
    socket.send();
    await sleep(ROUND_MS);
  }
  socket.close();
  if (addresses[0] !== undefined) return addresses[0];
  throw new Rejection(`no broker in this network has zookeeper.connect=${ensemble.join()}; name a bootstrap server`);
}

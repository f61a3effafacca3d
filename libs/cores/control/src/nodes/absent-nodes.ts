import type { NodeId } from "@moldau/base";
import {
  clientPlanRecords,
  isEphemeral,
  leavesPoolEmpty,
  type MetadataImage,
  type NodeRegistration,
  poolOf,
  record,
  runningGateways,
} from "@moldau/metadata";
import type { Decision } from "../decision";
import type { NodeSessions } from "./sessions";

const FORGET_MS = 5_000;
/** Health reports a pool that has lost its last gateway for this long. */
const EMPTY_POOL_MS = 3_600_000;

/** Unregisters the ephemeral nodes that have ended. One that was only disconnected registers again when it returns. */
export class AbsentNodes {
  /** The time since which each node is absent, by node epoch, which is unique in a cluster. Unit: monotonic ms. */
  #absentSince = new Map<number, number>();

  constructor(private readonly sessions: Pick<NodeSessions, "isLive">) {}

  /** Call it periodically while an ephemeral node is fenced. Returns the nodes that the records unregister. */
  forget(image: MetadataImage, nowMs: number): Decision<NodeId[]> {
    // A node that starts or stops is fenced too, but sends heartbeats.
    const absent = [...image.brokers.values()]
      .filter((node) => isEphemeral(node) && node.fenced && !this.sessions.isLive(node.nodeId, node.epoch, nowMs))
      .sort((a, b) => b.epoch - a.epoch);
    this.#absentSince = new Map(absent.map(({ epoch }) => [epoch, this.#absentSince.get(epoch) ?? nowMs]));
    const absentMs = ({ epoch }: NodeRegistration) => nowMs - this.#absentSince.get(epoch)!;
    // The newest registration of a lost coordinator, and of each pool that has lost all its gateways, is kept. Without it, the
    // health report could not tell that something is missing. A pool is a set of gateways that serve the same clients.
    const isCoordinator = ({ roles }: NodeRegistration) => roles.includes("coordinator");
    const hasCoordinator = [...image.brokers.values()].some((node) => !node.fenced && isCoordinator(node));
    const lastOfTheirPools = absent.filter((node) => leavesPoolEmpty(image, node) && absentMs(node) < EMPTY_POOL_MS);
    const staysAsEvidence = (node: NodeRegistration) =>
      (!hasCoordinator && node === absent.find(isCoordinator)) ||
      node === lastOfTheirPools.find((each) => poolOf(each) === poolOf(node));
    const gone = absent.filter((node) => absentMs(node) >= FORGET_MS && !staysAsEvidence(node));
    const emptyPools = [...new Set(gone.map(poolOf))].filter((pool) => runningGateways(image, pool).length === 0);
    const records = [
      ...gone.map(({ nodeId, epoch }) => record("UnregisterBrokerRecord", { brokerId: nodeId, brokerEpoch: epoch })),
      ...emptyPools.flatMap((pool) => clientPlanRecords(image, pool, undefined)),
    ];
    return { records, reply: gone.map(({ nodeId }) => nodeId) };
  }
}

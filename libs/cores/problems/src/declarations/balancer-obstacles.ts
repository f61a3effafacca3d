import { countText, durationText } from "@moldau/base";
import type { ObstacleProblem } from "../kinds";

type Broker = { id: number };
/** `brokers` names them, and `limit` is a percentage. */
type Outage = { brokers: string };
type Limit = { limit: string };

const outage = ({ brokers }: Outage) => `a third of the machines or more are down (${brokers}), so nothing is moved`;
const otherReplica = ({ id }: Broker) => `broker ${id} has another replica and is down`;
const REASSIGNMENT = "an operator's reassignment keeps a replica that has to be replaced";

export const BALANCER_OBSTACLES = {
  "outage-ongoing": {
    level: "waiting",
    text: outage,
    cause: "A third of the machines or more are down, so nothing is moved.",
    remedy: "Start them.",
  },
  "outage-lasting": {
    level: "blocked",
    text: (facts: Outage) =>
      `${outage(facts)}; start them, or add replacements and decommission those that will not return`,
    cause: "A third of the machines or more are down, and some count as lost.",
    remedy: "Start them, or add replacements and decommission those that will not return.",
  },
  "outage-settling": {
    level: "waiting",
    text: () => "an outage has just ended, so moves wait until the cluster has settled",
    cause: "An outage has just ended.",
    remedy: "Wait until the cluster has settled.",
  },
  "repair-pending": {
    level: "waiting",
    text: ({ id, isDown, afterMs }: Broker & { isDown: boolean; afterMs: number }) =>
      `${isDown ? `broker ${id} is down` : `a log directory of broker ${id} is offline`}; its replicas count as lost after ${durationText(afterMs)}`,
    cause: "A broker or a log directory is offline, but its replicas do not count as lost yet.",
    remedy: "Start the broker, or wait for `moldau.balancer.repair.after.ms`.",
  },
  "no-replica-to-copy": {
    level: "blocked",
    text: () => "no replica is available to copy from; start a broker that has one, or delete the topic",
    cause: "A partition whose replica has to be replaced has no leader.",
    remedy: "Start a broker that has a replica, or delete the topic.",
  },
  "no-spare-broker": {
    level: "blocked",
    text: ({ id }: Broker) =>
      `every usable broker has a replica already, so none can replace broker ${id}; add a broker`,
    cause: "Every usable broker has a replica of the partition already.",
    remedy: "Add a broker.",
    page: "how-to/add-a-broker.md",
  },
  "no-room-for-replica": {
    level: "blocked",
    text: ({ id, limit }: Broker & Limit) =>
      `no broker can replace broker ${id} without filling its disk above ${limit}; add a broker or disk space`,
    cause: "No broker has room for the new replica.",
    remedy: "Add a broker or disk space.",
  },
  "target-down": {
    level: "waiting",
    text: ({ id }: Broker) => `broker ${id} is the safest place for the new replica and is down`,
    cause: "The safest broker for a new replica is down.",
    remedy: "Start it.",
  },
  "other-replica-down": {
    level: "waiting",
    text: otherReplica,
    cause: "A move cannot finish, because the broker of another replica is down.",
    remedy: "Start that broker.",
  },
  "other-replica-lost": {
    level: "blocked",
    text: (broker: Broker) => `${otherReplica(broker)}; start it, or decommission it too`,
    cause: "A move cannot finish, because the broker of another replica is lost.",
    remedy: "Start that broker, or decommission it too.",
  },
  "reassignment-keeps-lost-replica": {
    level: "blocked",
    text: () => `${REASSIGNMENT}; change or cancel it`,
    cause: "An operator's reassignment keeps a lost replica.",
    remedy: "Change or cancel the reassignment.",
  },
  "reassignment-keeps-replica": {
    level: "waiting",
    text: () => `${REASSIGNMENT}, and has to finish first`,
    cause: "An operator's reassignment keeps a replica on a broker that is being decommissioned.",
    remedy: "Wait until the reassignment has finished.",
  },
  "reassignment-moves-replica": {
    level: "waiting",
    text: () => "an operator's reassignment is moving the replica",
    cause: "An operator's reassignment is moving a replica off a broker that is being decommissioned.",
    remedy: "Wait until the reassignment has finished.",
  },
  "move-lacks-source": {
    level: "blocked",
    text: () => "a running move has no replica to copy from; start a broker that has one",
    cause: "The partition of a running move has no leader.",
    remedy: "Start a broker that has a replica.",
  },
  "move-replica-offline": {
    level: "waiting",
    text: ({ id }: Broker) => `a running move cannot finish while the replica on broker ${id} is offline`,
    cause: "A replica of a running move is offline.",
    remedy: "Start its broker.",
  },
  "move-disk-full": {
    level: "blocked",
    text: ({ id }: Broker) => `a running move cannot finish while the disk of broker ${id} is full; free space on it`,
    cause: "A replica of a running move is on a full disk.",
    remedy: "Free space on that disk.",
  },
  "copy-falling-behind": {
    level: "blocked",
    text: () => "a copy is not catching up with its partition; raise moldau.balancer.throttle.bytes.per.second",
    cause: "A partition grows faster than it is copied.",
    remedy: "Raise `moldau.balancer.throttle.bytes.per.second`.",
  },
  "copy-paused": {
    level: "waiting",
    text: () => "a copy is not advancing; other copies use up the throttle, or its broker cannot reach the leader",
    cause: "A copy is not advancing, because other copies use up the throttle, or its broker cannot reach the leader.",
    remedy: "Wait for the other copies, or restore the connection.",
  },
  "disk-unrelieved": {
    level: "blocked",
    text: ({ reason }: { reason: string }) =>
      `${reason}, and no move can relieve it; add a broker or disk space, or shorten the retention`,
    cause: "A disk is too full, and no move can relieve it.",
    remedy: "Add a broker or disk space, or shorten the retention.",
  },
  "spread-resting": {
    level: "waiting",
    text: () => "replicas can fail together, but were moved within moldau.balancer.rest.ms",
    cause: "Replicas can fail together, but were moved recently.",
    remedy: "Wait for `moldau.balancer.rest.ms`.",
  },
  "growth-lacks-space": {
    level: "blocked",
    text: ({ limit }: Limit) =>
      `partitions should gain replicas, but the other brokers' disks would be more than ${limit} full; add disk space`,
    cause:
      "Topics without an explicit replication factor should gain replicas, but the other brokers have no room for them.",
    remedy: "Add disk space.",
  },
  "spread-lacks-space": {
    level: "blocked",
    text: ({ limit }: Limit) =>
      `replicas can fail together, and the safer brokers' disks would be more than ${limit} full; add disk space`,
    cause: "Replicas can fail together, and the safer brokers have no room for them.",
    remedy: "Add disk space.",
  },
  "balancing-delayed": {
    level: "waiting",
    text: ({ delay }: { delay: string }) => `balancing waits ${delay}`,
    cause: "Balancing waits for a restart, for the load of a broker, or for other moves.",
    remedy: "Wait until that has ended.",
  },
  "replicas-uneven": {
    level: "waiting",
    text: ({ id, count, mean, limit }: Broker & Limit & { count: number; mean: number }) =>
      `broker ${id} has ${countText(count, "replica")}, and the mean is ${Math.round(mean)}; ` +
      `each further one would lose a rack or a machine, fill the disk above ${limit}, or was moved within moldau.balancer.rest.ms`,
    cause:
      "A broker has few replicas, but each further one would lose a rack or a machine, fill its disk, or was moved recently.",
    remedy: "Wait for `moldau.balancer.rest.ms`, add disk space, or give the racks equally many brokers.",
  },
  "traffic-uneven": {
    level: "waiting",
    text: ({ name }: { name: string }) => `${name} is uneven; balancing starts if that lasts`,
    cause: "The traffic has become uneven.",
    remedy: "Wait. Balancing starts if the imbalance lasts.",
  },
  "traffic-stays-uneven": {
    level: "waiting",
    text: ({ id, share, name, reason }: Broker & Record<"share" | "name" | "reason", string>) =>
      `broker ${id} has ${share} of the mean ${name}; ${reason}`,
    cause: "No move would even out the traffic, for example because one partition has most of it.",
    remedy: "Spread the traffic over more partitions, add disk space, or wait for `moldau.balancer.rest.ms`.",
  },
} as const satisfies Record<string, ObstacleProblem>;

// Declares the health problems of replicas, disks, the bucket of tiered storage and restores, by id. `checks` names the health
// checks that can report a problem, and `text` builds its message from the facts. `cause` and `remedy` are shown by `moldau
// explain`. A problem is `isSelfContained` if its message needs no further advice.

import { countText, durationText } from "@moldau/base";
import type { HealthProblem } from "../kinds";
import { listed } from "../problem";

type Names = { names: readonly string[] };
type Directory = { path: string; brokerId: number };
type Damage = { topic: string; partition: number; brokerId: number; from: number; to: number };
type HangingTransaction = {
  topic: string;
  partition: number;
  producerId: number;
  firstOffset: number;
  abortedAfterMs: number;
};
type Uploads = { brokerId: number; roomMs: number };

const YEAR_MS = 365 * 86_400_000;
const BALANCER_CHECKS = ["replication", "brokers", "disks"] as const;

const partitions = ({ names }: Names, state: string) =>
  `${countText(names.length, "partition")} ${state}: ${listed(names)}`;
const directory = ({ path, brokerId }: Directory) => `${path} of broker ${brokerId}`;
const damaged = ({ topic, partition, brokerId, from, to }: Damage) =>
  `${topic}-${partition} is damaged on broker ${brokerId} within offsets ${from}-${to - 1}`;
const acceptance = ({ topic, partition, from, to }: Damage) =>
  `accept the loss with \`moldau topic alter ${topic} --config moldau.accept.lost.offsets=${partition}:${from}-${to - 1}\``;
const room = ({ roomMs }: Uploads) =>
  `at the current rate of writes, its disk has room for ${roomMs > YEAR_MS ? "more than a year" : durationText(roomMs)}`;

export const STORAGE_PROBLEMS = {
  "partitions-offline": {
    checks: ["replication"],
    level: "unhealthy",
    text: (facts: Names) => partitions(facts, "offline"),
    cause: "Partitions have no leader, so they can be neither written nor read.",
    remedy:
      "`moldau cluster replicas` shows the brokers for which the partitions wait. Start them, with an empty disk if theirs is lost, or end the wait.",
    alerts: ["MoldauPartitionsOffline"],
    page: "operations/offline-partitions.md",
  },
  "partitions-await-brokers": {
    checks: ["replication"],
    level: "warning",
    text: ({ ids, hasWitnesses }: { ids: readonly number[]; hasWitnesses: boolean }) =>
      `offline partitions wait for ${ids.length > 1 ? "brokers" : "broker"} ${ids.join(", ")}, ` +
      "which may have records that the running replicas lack; moldau cluster replicas compares them, and can end the wait" +
      (hasWitnesses
        ? "; two in-sync replicas have returned with their writes, " +
          "and `moldau config set broker all moldau.election.witnesses=2` elects one of them, " +
          "which loses committed records if both are on reverted snapshots"
        : ""),
    cause: "Offline partitions wait for a broker that may have records that the running replicas lack.",
    remedy:
      "Start that broker, or end the wait with `moldau cluster replicas`. With `moldau.election.witnesses=2`, two in-sync replicas that have kept their writes suffice; records are then lost if both are on reverted snapshots.",
    page: "operations/offline-partitions.md",
  },
  "replicas-empty": {
    checks: ["replication"],
    level: "unhealthy",
    isSelfContained: true,
    text: ({ names, ids }: Names & { ids: readonly number[] }) =>
      `offline partitions have only empty replicas: ${listed(names)}; ` +
      `the logs are missing on ${ids.length > 1 ? "brokers" : "broker"} ${ids.join(", ")}, probably because a data volume is not mounted; ` +
      "mount it and restart the broker, or give up the records with moldau cluster replicas --stop-waiting",
    cause: "Brokers have started without their logs, and no running replica of these partitions has a record.",
    remedy:
      "Mount the data volume of one of the brokers, and restart it. If the volumes are lost, accept that with `moldau cluster replicas --stop-waiting`.",
    page: "operations/offline-partitions.md#missing-volumes",
  },
  "partitions-below-min-isr": {
    checks: ["replication"],
    level: "unhealthy",
    text: (facts: Names) => partitions(facts, "below min.insync.replicas"),
    cause:
      "Partitions have fewer in-sync replicas than `min.insync.replicas`, so producers with `acks=all` wait or fail.",
    remedy:
      "Start the brokers of the missing replicas, or free space on their disks, immediately. `moldau doctor` identifies them.",
    alerts: ["MoldauPartitionsUnderMinIsr"],
  },
  "partitions-under-replicated": {
    checks: ["replication"],
    level: "degraded",
    text: (facts: Names) => partitions(facts, "under-replicated"),
    cause: "A replica is out of sync, because its broker is down, has a full disk, or is too slow.",
    remedy:
      "Start that broker, or check its log. `moldau doctor` identifies it, and checks its disks and connections. " +
      "`moldau trace --slow` shows which clients have waited for it.",
    alerts: ["MoldauPartitionsUnderReplicated"],
  },
  "hidden-partitions-offline": {
    checks: ["replication"],
    level: "unhealthy",
    text: () => "partitions that this user may not describe are offline",
    cause: "Partitions that the user may not describe are offline.",
    remedy: "Start their brokers. A user with Describe on all topics sees their names.",
  },
  "hidden-partitions-under-replicated": {
    checks: ["replication"],
    level: "degraded",
    text: () => "partitions that this user may not describe are under-replicated",
    cause: "Partitions that the user may not describe are under-replicated.",
    remedy: "Start their brokers. A user with Describe on all topics sees their names.",
  },
  "hidden-topics": {
    checks: ["replication"],
    level: "unsupported",
    text: () => "this user may not describe all topics",
    cause: "The user may not describe all topics, and the cluster does not check the others itself.",
    remedy: "Grant the user Describe on all topics.",
  },
  "hidden-topics-at-risk": {
    checks: ["replication"],
    level: "unreachable",
    text: () => "a broker is down, and this user may not describe all topics",
    cause: "A broker is down, and may have replicas of topics that the user may not describe.",
    remedy: "Start the broker, or grant the user Describe on all topics.",
  },
  "replica-repairing": {
    checks: ["replication"],
    level: "degraded",
    text: (damage: Damage) => `${damaged(damage)}, and is being repaired`,
    cause: "A log has corrupt or missing records, which its broker is copying from another replica.",
    remedy: "Wait for the repair. If the disk is full, free space on it.",
    alerts: ["MoldauReplicasDamaged"],
    page: "operations/damaged-logs.md",
  },
  "replica-awaits-repair": {
    checks: ["replication"],
    level: "unhealthy",
    text: (damage: Damage) =>
      `${damaged(damage)}, and no reachable replica has these records: start the brokers of its other replicas, or ${acceptance(damage)}`,
    cause: "A log has corrupt or missing records, and no reachable replica has them.",
    remedy: "Start the brokers of the other replicas, or accept the loss with the command in the message.",
    alerts: ["MoldauReplicasDamaged"],
    page: "operations/damaged-logs.md#if-no-replica-has-the-records",
  },
  "replica-beyond-repair": {
    checks: ["replication"],
    level: "unhealthy",
    text: (damage: Damage) =>
      `${damaged(damage)}, and no replica has these records: restore the segment's file while the broker is stopped, or ${acceptance(damage)}`,
    cause: "A log has corrupt or missing records that no replica has.",
    remedy:
      "Restore the segment's file while the broker is stopped, or accept the loss with the command in the message.",
    alerts: ["MoldauReplicasDamaged"],
    page: "operations/damaged-logs.md#if-no-replica-has-the-records",
  },
  "many-replicas-damaged": {
    checks: ["replication"],
    level: "degraded",
    text: ({ count }: { count: number }) => `${count} replicas are damaged in all`,
    cause: "More replicas are damaged than the 20 that health names.",
    remedy: "Repair the named replicas, after which health names the next ones.",
    page: "operations/damaged-logs.md",
  },
  "unclean-election": {
    checks: ["replication"],
    level: "warning",
    text: () => "a replica that may lack records became leader in the last 15 min",
    cause:
      "A replica that may lack acknowledged records became leader. The active controller's log names the partitions.",
    remedy:
      "Have producers send the lost records again. `moldau cluster replicas` lists records that followers have set aside. The warning ends after 15 minutes.",
    alerts: ["MoldauUncleanElection"],
    page: "operations/offline-partitions.md#records-that-were-set-aside",
  },
  "records-set-aside": {
    checks: ["replication"],
    level: "degraded",
    text: (facts: Names) =>
      `${partitions(facts, "lost committed records in an election")}; ` +
      "moldau cluster replicas lists the files that keep them, which you can read and then delete",
    cause: "An election has removed committed records, which a follower keeps in a file.",
    remedy: "Read the files that `moldau cluster replicas` lists, and delete them.",
    page: "operations/offline-partitions.md#records-that-were-set-aside",
  },
  "records-lost": {
    checks: ["incidents"],
    level: "degraded",
    isSelfContained: true,
    text: ({ subject, ranges }: { subject: string; ranges: readonly string[] }) =>
      `committed records are lost: ${listed(ranges)}; ` +
      `produce them again if you can, and run moldau cluster replicas ${subject} --acknowledge`,
    cause:
      "A partition has lost committed records, for example in a power failure of all its brokers, and uses their offsets again.",
    remedy: "Produce the records again if you can, and run `moldau cluster replicas TOPIC --acknowledge`.",
    alerts: ["MoldauIncidentOpen"],
    page: "operations/offline-partitions.md#lost-records",
  },
  "transaction-aborted": {
    checks: ["incidents"],
    level: "degraded",
    isSelfContained: true,
    text: ({ subject, ranges }: { subject: string; ranges: readonly string[] }) =>
      `a transaction that may have been committed was aborted, because its outcome is lost: ${listed(ranges)}; ` +
      (subject === "__consumer_offsets"
        ? "check whether its group has read records twice"
        : "produce its records again if it was committed") +
      `, and run moldau cluster replicas ${subject} --acknowledge`,
    cause:
      "A leader has aborted a transaction that no coordinator knew. If its producer had committed it, `read_committed` consumers miss its records.",
    remedy:
      "Read the offsets with `read_uncommitted`, and produce the records again if they were committed. Then run `moldau cluster replicas TOPIC --acknowledge`.",
    alerts: ["MoldauIncidentOpen"],
    page: "concepts/durability.md#hanging-transactions",
  },
  "topic-lacks-replicas": {
    checks: ["replication"],
    level: "warning",
    text: ({ subject, replicas, wanted }: { subject: string; replicas: number; wanted: number }) =>
      `topic ${subject} has ${countText(replicas, "replica")}, but new topics get ${wanted}; run \`moldau partition set-replication ${wanted} ${subject}\``,
    cause:
      "A topic from before an upgrade or an import has fewer replicas than the default, and does not grow by itself.",
    remedy:
      "Run the `moldau partition set-replication` command in the message. To keep such topics as they are, set `default.replication.factor` on the controllers.",
  },
  "state-topics-lack-replicas": {
    checks: ["replication"],
    level: "warning",
    text: ({ names, title, replicas, wanted }: Names & { title: string; replicas: number; wanted: number }) =>
      (names.length === 1
        ? `the state topic ${names[0]} of ${title} has `
        : `${names.length} state topics of ${title} have `) +
      `${countText(replicas, "replica")} instead of ${wanted}; run \`moldau partition set-replication ${wanted} ${names.join(" ")}\``,
    cause: "State topics of a workload were created while the cluster had fewer brokers.",
    remedy: "Run the `moldau partition set-replication` command in the message.",
  },
  "broker-draining": {
    checks: ["brokers"],
    level: "warning",
    isSelfContained: true,
    text: ({ subject, replicas }: { subject: string; replicas: number }) =>
      `broker ${subject} is being decommissioned, and has ${countText(replicas, "replica")} left`,
    cause: "A broker is being decommissioned, and still has replicas.",
    remedy: "Wait until it is empty, and stop it.",
    page: "operations/balancer.md",
  },
  "broker-drained": {
    checks: ["brokers"],
    level: "warning",
    isSelfContained: true,
    text: ({ subject }: { subject: string }) => `broker ${subject} is being decommissioned, and is empty; stop it`,
    cause: "A decommissioned broker is empty, and still registered.",
    remedy: "Stop it.",
    page: "operations/balancer.md",
  },
  "balancer-moving": {
    checks: BALANCER_CHECKS,
    level: "warning",
    isSelfContained: true,
    text: ({ count, reason }: { count: number; reason: string }) =>
      `the balancer is moving ${countText(count, "partition")}: ${reason}`,
    cause: "The balancer is replacing lost replicas, spreading replicas, or relieving a disk.",
    remedy: "Wait for the moves, which `moldau balancer status` shows.",
    page: "operations/balancer.md",
  },
  "balancer-advice": {
    checks: BALANCER_CHECKS,
    level: "warning",
    isSelfContained: true,
    text: ({ reason }: { reason: string }) => `${reason}; moldau balancer mode repair would move the replicas`,
    cause: "Replicas should move, but the balancer's mode does not allow it.",
    remedy: "Run `moldau balancer mode repair`.",
    page: "operations/balancer.md",
  },
  "balancer-obstacle": {
    checks: BALANCER_CHECKS,
    level: "warning",
    isSelfContained: true,
    text: ({ needsOperator, obstacle }: { needsOperator: boolean; obstacle: string }) =>
      `the balancer is ${needsOperator ? "blocked" : "waiting"}: ${obstacle}`,
    cause: "The balancer cannot finish a repair or a decommission.",
    remedy: "If it is blocked, do what the message says. Otherwise, wait.",
    page: "operations/balancer.md",
  },
  "disk-full": {
    checks: ["disks"],
    level: "unhealthy",
    text: ({ dirs }: { dirs: readonly Directory[] }) =>
      `${countText(dirs.length, "disk")} full, so writes are rejected until space is freed: ${listed(dirs.map(directory))}`,
    cause: "Only the reserve of a disk is left, so its broker rejects writes to it.",
    remedy: "Free space, or enlarge the disk. Writes then resume automatically.",
    alerts: ["MoldauDiskFull"],
    page: "operations/operating.md#when-a-disk-is-full",
  },
  "disk-full-without-leaders": {
    checks: ["disks"],
    level: "degraded",
    text: ({ dirs }: { dirs: readonly Directory[] }) =>
      `${countText(dirs.length, "disk")} full, so other replicas lead until space is freed: ${listed(dirs.map(directory))}`,
    cause: "Only the reserve of a disk is left. Replicas on other disks have taken over its partitions.",
    remedy: "Free space, or enlarge the disk. Its replicas then catch up automatically.",
    alerts: ["MoldauDiskFull"],
    page: "operations/operating.md#when-a-disk-is-full",
  },
  "disk-almost-full": {
    checks: ["disks"],
    level: "warning",
    text: (dir: Directory & { share: number }) =>
      `only ${(100 * dir.share).toFixed(1)} % of the disk is free for ${directory(dir)}`,
    cause: "Less than 15 % of a disk is free.",
    remedy:
      "Lower `retention.ms` or `retention.bytes` for the largest topics (`moldau kafka-log-dirs --bootstrap-server HOST:PORT --describe`), or enlarge the disk. Retention deletes whole segments, and does not apply to topics that are only compacted. If other brokers have space, `moldau balancer mode repair` moves replicas there.",
    alerts: ["MoldauDiskAlmostFull"],
    page: "how-to/add-a-broker.md",
  },
  "disk-offline": {
    checks: ["disks"],
    level: "degraded",
    text: (dir: Directory & { error: string }) => `${directory(dir)} is offline: ${dir.error}`,
    cause: "A log directory has failed. The broker's log contains the disk error.",
    remedy: "Replace the disk and restart the broker, which then copies its replicas from the other brokers.",
    alerts: ["MoldauLogDirectoryOffline"],
    page: "how-to/replace-a-disk.md",
  },
  "disk-space-unknown": {
    checks: ["disks"],
    level: "unsupported",
    text: ({ dir }: { dir?: Directory }) =>
      dir ? `${directory(dir)} does not report its free space` : "tenants cannot see the free space of the brokers",
    cause: "A broker does not report the size of a disk, as before Apache Kafka 3.3, or the user belongs to a tenant.",
    remedy: "Upgrade the broker, or monitor the disk in another way.",
  },
  "stray-logs": {
    checks: ["disks"],
    level: "warning",
    isSelfContained: true,
    text: ({ subject, paths }: { subject: string; paths: readonly string[] }) =>
      `broker ${subject} keeps ${countText(paths.length, "stray log")} whose records may exist nowhere else, ` +
      `such as ${paths[0]}; delete the directories that end in -stray if you do not need them`,
    cause: "A broker keeps logs that the metadata does not assign to it, and whose records may exist nowhere else.",
    remedy: "Delete the directories that end in `-stray` if you do not need them.",
    page: "how-to/replace-a-disk.md#stray-logs",
  },
  "transaction-hanging": {
    checks: ["replication"],
    level: "degraded",
    isSelfContained: true,
    text: ({ topic, partition, producerId, firstOffset, abortedAfterMs }: HangingTransaction) =>
      `a transaction that no coordinator knows blocks ${topic}-${partition} at offset ${firstOffset}; ` +
      `the broker aborts it after ${durationText(abortedAfterMs)}; ` +
      `to abort it now, run moldau txn abort --topic ${topic} -p ${partition} --producer-id ${producerId}`,
    cause:
      "A partition has an open transaction that no coordinator will end, as after a power failure. It blocks `read_committed` consumers, compaction and uploads.",
    remedy: "Run the command in the message, or wait for `transaction.max.timeout.ms`.",
    page: "concepts/durability.md#hanging-transactions",
  },
  "hidden-transaction-hanging": {
    checks: ["replication"],
    level: "degraded",
    isSelfContained: true,
    text: () => "a transaction that no coordinator knows blocks a topic that you may not describe",
    cause: "A transaction is hanging in a topic for which you lack the Describe permission.",
    remedy: "Run `moldau cluster health` as a user who may describe all topics.",
    page: "concepts/durability.md#hanging-transactions",
  },
  "bucket-failing": {
    checks: ["bucket"],
    level: "degraded",
    text: (facts: Uploads & Names & { error: string }) => {
      const [first, ...others] = facts.names;
      const more = others.length > 0 ? ` and ${others.length} more` : "";
      return `broker ${facts.brokerId} cannot use the bucket for ${first}${more}: ${facts.error}; ${room(facts)}`;
    },
    cause:
      "A broker's requests to the bucket fail. The message names the cause, and estimates when the disk will be full.",
    remedy: "Repair the store or its credentials. Brokers keep what is not uploaded, and continue by themselves.",
    alerts: ["MoldauBucketFailing"],
    page: "operations/bucket-failures.md",
  },
  "uploads-behind": {
    checks: ["bucket"],
    level: "degraded",
    text: (facts: Uploads & { lagMs: number }) =>
      `broker ${facts.brokerId} is ${durationText(facts.lagMs)} behind with its uploads; ${room(facts)}`,
    cause: "A segment has waited 15 minutes for its upload.",
    remedy:
      "Raise the upload quota or the speed of the store, or end the open transaction that holds back the uploads (`moldau txn find-hanging`).",
    alerts: ["MoldauUploadsBehind"],
  },
  "metadata-upload-behind": {
    checks: ["bucket"],
    level: "degraded",
    text: ({ nodeId }: { nodeId: number }) => `controller ${nodeId} has not uploaded the metadata for more than 5 min`,
    cause: "The active controller cannot write to the bucket, and its log names the cause.",
    remedy: "Give the controllers the same store settings and credentials as the brokers.",
    alerts: ["MoldauMetadataUploadBehind"],
  },
  "bucket-fenced": {
    checks: ["bucket"],
    level: "degraded",
    text: () => "another cluster owns the bucket, so this cluster uploads nothing",
    cause: "Another cluster was restored from this bucket, and owns it.",
    remedy: "Move the clients to that cluster, and stop this one.",
    alerts: ["MoldauBucketFenced"],
    page: "operations/tiered-storage.md#restore",
  },
  "restore-unfinished": {
    checks: ["restore"],
    level: "degraded",
    text: ({ subject }: { subject?: string }) =>
      subject
        ? `a restore is unfinished (topic ${subject}); moldau restore resumes it`
        : "a restore has left work unfinished",
    cause: "A restore from a backup was interrupted.",
    remedy: "Run the same `moldau restore` again to resume it.",
    alerts: ["MoldauRestoreUnfinished"],
  },
  "stopped-by-restore": {
    checks: ["restore"],
    level: "degraded",
    text: ({ subject }: { subject: string }) =>
      `a restore has stopped a streams application; reset it, or delete the topic ${subject} to accept its state`,
    cause: "A restore has stopped a streams application whose state may disagree with its topics.",
    remedy: "Reset the application, or delete the topic that the message names to accept its state.",
    alerts: ["MoldauRestoreUnfinished"],
    page: "operations/after-a-restore.md",
  },
} as const satisfies Record<string, HealthProblem>;

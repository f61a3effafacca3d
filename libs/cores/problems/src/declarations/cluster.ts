// The problems of nodes and processes, and the checks that could not run.
import { countText } from "@moldau/base";
import type { HealthProblem } from "../kinds";
import { verbatim } from "../problem";

type Node = { nodeId: number };
type NodeWithRoles = Node & { roles: readonly string[] };
type NodeIds = { ids: readonly number[] };
type Failure = { what: string; error: string };

const nodeTitle = ({ nodeId, roles }: NodeWithRoles) => `node ${nodeId} (${roles.join(", ")})`;
const LOST_NODE =
  "Start it. If it is gone for good, run `moldau broker decommission NODE` for a broker, and otherwise `moldau kafka-cluster unregister --bootstrap-server HOST:PORT --id NODE`. If fewer brokers would remain than a topic has replicas, add a broker first, or start the lost one with an empty disk.";
const MAJORITY =
  "Start the missing controllers; a majority must be able to reach each other. Replace those that are permanently lost.";
const RENEWAL =
  "Replace the key store of the listener; a node reloads it without a restart. For a node certificate, run `moldau cert renew`.";
const CERTIFICATE_ALERTS = [
  "MoldauCertificateExpires",
  "MoldauClusterCertificateExpires",
  "MoldauServiceCertificateExpires",
] as const;

export const CLUSTER_PROBLEMS = {
  "no-active-controller": {
    checks: ["controllers"],
    level: "unhealthy",
    text: () => "no controller is active",
    cause: "No controller is active, so topics and leaders cannot change. Clients can still produce and consume.",
    remedy: MAJORITY,
    alerts: ["MoldauNoActiveController", "MoldauRoleMissing"],
    page: "how-to/replace-a-controller.md",
  },
  "no-quorum-leader": {
    checks: ["controllers"],
    level: "unhealthy",
    text: () => "the controller quorum has no leader",
    cause: "The controllers have not elected a leader.",
    remedy: MAJORITY,
    page: "how-to/replace-a-controller.md",
  },
  "controllers-silent": {
    checks: ["controllers"],
    level: "degraded",
    text: ({ ids }: NodeIds) => `${countText(ids.length, "controller")} not responding: ${ids.join(", ")}`,
    cause: "The quorum's leader has not heard from a voter for 5 seconds.",
    remedy: MAJORITY,
    page: "how-to/replace-a-controller.md",
  },
  "controllers-empty": {
    checks: ["controllers"],
    level: "warning",
    isSelfContained: true,
    text: ({ ids }: NodeIds) =>
      `no leader can be elected while controllers have no metadata: ${ids.join(", ")}; restart them on their volumes, or run moldau recover-quorum if those are lost`,
    cause:
      "So many controllers of a static quorum have started with empty directories that the others are no majority.",
    remedy: "Restart them on their volumes. If those are lost, run `moldau recover-quorum`.",
    page: "how-to/replace-a-controller.md#recover-from-the-loss-of-a-majority",
  },
  "controller-histories-differ": {
    checks: ["controllers"],
    level: "warning",
    isSelfContained: true,
    text: verbatim,
    cause:
      "Controllers have metadata logs of different histories, usually because they once started without their volumes.",
    remedy:
      "Restart each controller on its own volume, or move `__cluster_metadata-0` away on those whose history you give up.",
    page: "operations/damaged-metadata.md#missing-volumes",
  },
  "role-missing": {
    checks: ["brokers", "gateways"],
    level: "unhealthy",
    text: ({ role }: { role: "broker" | "gateway" }) => `no ${role} is up`,
    cause: "No broker or no gateway is running.",
    remedy: "Start a node with that role.",
    alerts: ["MoldauRoleMissing"],
  },
  "no-coordinator": {
    checks: ["coordinators"],
    level: "unhealthy",
    text: () => "no coordinator is running: groups and transactions are unavailable",
    cause: "No coordinator is running, so groups and transactions are unavailable.",
    remedy: "Start a node with the role `coordinator`.",
    alerts: ["MoldauRoleMissing"],
  },
  "brokers-down": {
    checks: ["brokers"],
    level: "degraded",
    text: ({ ids }: NodeIds) => `${countText(ids.length, "node")} with replicas not running: ${ids.join(", ")}`,
    cause: "A broker that has replicas is not running.",
    remedy:
      "Start it. If it is gone for good, run `moldau broker decommission NODE`, after adding a broker if too few remain.",
    page: "how-to/add-a-broker.md",
  },
  "node-lost": {
    checks: ["brokers", "controllers", "coordinators", "gateways"],
    level: "degraded",
    mildIf: "the node is a broker without replicas",
    text: (node: NodeWithRoles) => `${nodeTitle(node)} is not running, and has not shut down cleanly`,
    cause: "A node has crashed, or cannot reach the controllers.",
    remedy: LOST_NODE,
    alerts: ["MoldauNodeLost"],
    page: "how-to/replace-a-disk.md",
  },
  "pool-empty": {
    checks: ["gateways"],
    level: "degraded",
    text: ({ subject }: { subject: string }) =>
      `${subject === "" ? "the default pool" : `pool ${subject}`} has no running gateway; start one for its clients`,
    cause: "The last gateway of a pool is lost.",
    remedy: "Start a gateway in that pool.",
    page: "operations/gateways.md#adding-and-removing-gateways",
  },
  "gateway-port-unavailable": {
    checks: ["gateways"],
    level: "warning",
    isSelfContained: true,
    text: ({ subject, problem }: { subject: string; problem: string }) => `at gateway ${subject}, ${problem}`,
    cause: "A gateway that has one port for each node cannot open one of them.",
    remedy: "Free the port that the message names, or choose another range of ports.",
    page: "operations/gateways.md",
  },
  "nodes-missing": {
    checks: ["processes"],
    level: "degraded",
    text: ({ ids }: NodeIds) => `expected nodes are missing: ${ids.join(", ")}`,
    cause: "A node that `--node` names is not running.",
    remedy: "Start it.",
  },
  "node-unresponsive": {
    checks: ["processes"],
    level: "unreachable",
    text: (node: NodeWithRoles) => `${nodeTitle(node)} does not respond`,
    cause: "A registered node has not responded to the health checks.",
    remedy: "Restart the process if it has exited; its log shows why.",
    alerts: ["MoldauProcessDown"],
  },
  "node-unreported": {
    checks: ["processes"],
    level: "unsupported",
    text: (node: NodeWithRoles) => `${nodeTitle(node)} has not reported its state`,
    cause: "A node without an RPC listener has not reported its state yet.",
    remedy: "Wait for its first report.",
  },
  "event-loop-busy": {
    checks: ["processes"],
    level: "warning",
    text: ({ nodeId }: Node) => `the event loop of node ${nodeId} has been more than 90 % busy for 5 min`,
    cause: "A process is close to its CPU capacity.",
    remedy: "Add gateways, brokers or coordinators. `--processes auto` uses all cores of a machine.",
    alerts: ["MoldauEventLoopBusy"],
  },
  "requests-failing": {
    checks: ["gateways"],
    level: "warning",
    text: ({ nodeId }: Node) => `more than 5 % of the writes and reads at node ${nodeId} have failed for 5 min`,
    cause: "Clients keep receiving errors, because of a fault in the cluster or of their own requests.",
    remedy: "`moldau client list --sort errors` names the clients and their errors.",
    alerts: ["MoldauRequestsFailing"],
  },
  "series-omitted": {
    checks: ["processes"],
    level: "warning",
    text: ({ nodeId }: Node) => `node ${nodeId} omits series from its metrics, so alerts do not see them`,
    cause: "A process reports at most 100,000 series for a per-group metric, and 10,000 for a per-client-id metric.",
    remedy:
      "Delete unused groups with `moldau group delete`, lower `offsets.retention.minutes`, or add coordinators. Give clients stable client ids.",
    alerts: ["MoldauSeriesOmitted"],
  },
  "settings-differ": {
    checks: ["processes"],
    level: "warning",
    text: ({ subject, groups }: { subject: string; groups: readonly (readonly number[])[] }) => {
      const nodes = groups.map((ids) => `${ids.length > 1 ? "nodes" : "node"} ${ids.join(", ")}`);
      return `${subject} differs between ${nodes.join(" and ")}; set the same value on all of them`;
    },
    cause: "Nodes have different values for a key on which they must agree, as during a rolling change.",
    remedy: "Set the same value on all of them.",
  },
  "workload-unstored": {
    checks: ["processes"],
    level: "warning",
    text: verbatim,
    cause: "The workload records have reached their size limit, so a record or an incident was rejected.",
    remedy: "Run `moldau workload retire` for the workloads that are no longer used. The warning ends a minute later.",
    page: "operations/workloads.md#storage-and-limits",
  },
  "certificate-expiring": {
    checks: ["certificates"],
    level: "warning",
    text: ({ holder, days }: { holder: string; days: number }) =>
      `the certificate of ${holder} expires in ${days.toFixed(1)} days`,
    cause: "A certificate of a node or a service expires within 14 days.",
    remedy: RENEWAL,
    alerts: CERTIFICATE_ALERTS,
    page: "security/tls.md#renewing-a-certificate",
  },
  "certificate-expired": {
    checks: ["certificates"],
    level: "degraded",
    text: ({ holder }: { holder: string }) => `the certificate of ${holder} has expired`,
    cause: "A certificate has expired. Nodes reject each other's expired certificates.",
    remedy: RENEWAL,
    alerts: CERTIFICATE_ALERTS,
    page: "security/between-nodes.md#renew-certificates",
  },
  "cluster-silent": {
    checks: [],
    level: "unreachable",
    text: () => "the cluster does not respond to clients",
    cause: "The console cannot reach the cluster as a client.",
    remedy: "Start the missing nodes.",
  },
  "check-failed": {
    checks: [],
    level: "unreachable",
    text: ({ what, error }: Failure) => `${what} cannot be examined: ${error}`,
    cause: "A request of a check has failed or timed out.",
    remedy: "Start the node that the message names, or check its log.",
  },
  "check-denied": {
    checks: [],
    level: "denied",
    text: () => "this user is not authorized to describe the cluster",
    cause: "The user lacks a permission that a check needs.",
    remedy: "Grant the user Describe on the cluster.",
    page: "operations/monitoring.md#permissions",
  },
  "check-unsupported": {
    checks: [],
    level: "unsupported",
    text: ({ failure }: { failure?: Failure }) =>
      failure
        ? `${failure.what} cannot be examined: ${failure.error}`
        : "this cluster does not report on its processes and pipelines",
    cause: "The cluster runs Apache Kafka, which lacks a request that a check needs.",
    remedy: "Monitor these subjects in another way. The status follows the remaining checks.",
  },
} as const satisfies Record<string, HealthProblem>;

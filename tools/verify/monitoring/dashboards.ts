// What the dashboards in deploy/monitoring show.
import type { Dashboard } from "./grafana";

/** The chart's releases share one job, and differ in the other two labels. */
const CLUSTER = 'job=~"$job",namespace=~"$namespace",strimzi_io_cluster=~"$strimzi_io_cluster"';
const clusterChoices = (metric: string) => ({ job: metric, namespace: metric, strimzi_io_cluster: metric });
const RATE = "[$__rate_interval]";
const PROCESS = "{{instance}} {{role}} {{node}}";

const cluster: Dashboard = {
  uid: "moldau-cluster",
  title: "Moldau: cluster",
  choices: clusterChoices("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent"),
  rows: {
    Health: [
      {
        title: "Partitions without a leader",
        help: "They can be neither written nor read.",
        unit: "none",
        queries: { "": `sum(kafka_controller_kafkacontroller_offlinepartitionscount{${CLUSTER}})` },
        redAbove: 0,
      },
      {
        title: "Partitions below min ISR",
        help: "Writes with acks=all are refused.",
        unit: "none",
        queries: { "": `sum(kafka_server_replicamanager_underminisrpartitioncount{${CLUSTER}})` },
        redAbove: 0,
      },
      {
        title: "Partitions with a replica out of sync",
        unit: "none",
        queries: { "": `sum(kafka_server_replicamanager_underreplicatedpartitions{${CLUSTER}})` },
        redAbove: 0,
      },
      {
        title: "Fenced brokers",
        help: "Registered, but without heartbeats.",
        unit: "none",
        queries: { "": `sum(kafka_controller_kafkacontroller_fencedbrokercount{${CLUSTER}})` },
        redAbove: 0,
      },
      {
        title: "Brokers",
        unit: "none",
        queries: { "": `sum(kafka_controller_kafkacontroller_activebrokercount{${CLUSTER}})` },
        redBelow: 1,
      },
      {
        title: "Active controllers",
        help: "One in each cluster.",
        unit: "none",
        queries: { "": `sum(kafka_controller_kafkacontroller_activecontrollercount{${CLUSTER}})` },
        redBelow: 1,
      },
    ],
    Traffic: [
      {
        title: "Written and read",
        unit: "Bps",
        queries: {
          written: `sum(rate(kafka_server_brokertopicmetrics_bytesin_total{${CLUSTER}}${RATE}))`,
          read: `sum(rate(kafka_server_brokertopicmetrics_bytesout_total{${CLUSTER}}${RATE}))`,
          replicated: `sum(rate(kafka_server_brokertopicmetrics_replicationbytesin_total{${CLUSTER}}${RATE}))`,
        },
      },
      {
        title: "Requests",
        unit: "reqps",
        queries: {
          "{{request}}": `topk(10, sum by (request) (rate(kafka_network_requestmetrics_requests_total{${CLUSTER}}${RATE})))`,
        },
      },
      {
        title: "Time of all but the slowest 1 % of requests",
        help: "Without those that wait for others on purpose: Fetch, JoinGroup and SyncGroup.",
        unit: "ms",
        queries: {
          "{{request}}": `histogram_quantile(0.99, sum by (request, le) (rate(kafka_network_requestmetrics_totaltimems_bucket{${CLUSTER},request!~"Fetch|JoinGroup|SyncGroup"}${RATE})))`,
        },
      },
      {
        title: "Clients' connections",
        unit: "none",
        queries: {
          [PROCESS]: `sum without (listener) (kafka_server_socket_server_metrics_connection_count{${CLUSTER}})`,
        },
      },
    ],
    Processes: [
      {
        title: "Busy event loops",
        help: "A process can do no more at 100 %. More gateways, brokers or coordinators share the work. An autoscaler of gateways should follow this figure.",
        unit: "percentunit",
        queries: {
          [PROCESS]: `moldau_event_loop_utilization{${CLUSTER}}`,
        },
        max: 1,
      },
      {
        title: "Processor cores in use",
        unit: "none",
        queries: { [PROCESS]: `rate(process_cpu_seconds_total{${CLUSTER}}${RATE})` },
      },
      {
        title: "Resident memory",
        unit: "bytes",
        queries: { [PROCESS]: `process_resident_memory_bytes{${CLUSTER}}` },
      },
      {
        title: "Free disk space",
        unit: "percentunit",
        queries: {
          "{{instance}} {{logDirectory}}": `moldau_log_directory_free_bytes{${CLUSTER}} / moldau_log_directory_size_bytes{${CLUSTER}}`,
        },
        max: 1,
      },
    ],
    Replication: [
      {
        title: "Replicas that leave and join the ISR",
        unit: "ops",
        queries: {
          leave: `sum(rate(kafka_server_replicamanager_isrshrinks_total{${CLUSTER}}${RATE}))`,
          join: `sum(rate(kafka_server_replicamanager_isrexpands_total{${CLUSTER}}${RATE}))`,
        },
      },
      {
        title: "Records that followers are behind",
        unit: "none",
        queries: { [PROCESS]: `kafka_server_replicafetchermanager_maxlag{${CLUSTER}}` },
      },
      {
        title: "Time to commit a change of the metadata",
        unit: "ms",
        queries: { "controller {{node_id}}": `kafka_server_raftmetrics_commit_latency_avg{${CLUSTER}}` },
      },
    ],
  },
};

const perTopic = (metric: string) => `topk(10, sum by (topic) (rate(${metric}{${CLUSTER},topic=~"$topic"}${RATE})))`;
const ofGroups = `{${CLUSTER},group=~"$group",topic=~"$topic"}`;

const topicsAndGroups: Dashboard = {
  uid: "moldau-topics-and-groups",
  title: "Moldau: topics and groups",
  choices: {
    ...clusterChoices("kafka_topic_partitions"),
    topic: "kafka_topic_partitions",
    group: "kafka_consumergroup_current_offset",
  },
  rows: {
    "Groups, the ten furthest behind": [
      {
        title: "Seconds behind",
        help: "Age of the oldest record that is not committed.",
        unit: "s",
        queries: { "{{group}}": `topk(10, max by (group) (kafka_consumergroup_lag_seconds${ofGroups}))` },
      },
      {
        title: "Records behind",
        unit: "none",
        queries: { "{{group}}": `topk(10, sum by (group) (kafka_consumergroup_lag${ofGroups}))` },
      },
      {
        title: "Records committed a second",
        unit: "none",
        queries: {
          "{{group}}": `topk(10, sum by (group) (rate(kafka_consumergroup_current_offset${ofGroups}${RATE})))`,
        },
      },
      {
        title: "Completed rebalances",
        unit: "ops",
        queries: {
          [PROCESS]: ["group_completed", "consumer_group", "share_group", "streams_group"]
            .map((kind) => `rate(kafka_server_group_coordinator_metrics_${kind}_rebalance_count{${CLUSTER}}${RATE})`)
            .join(" + "),
        },
      },
    ],
    "Topics, the ten busiest": [
      {
        title: "Written",
        unit: "Bps",
        queries: { "{{topic}}": perTopic("kafka_server_brokertopicmetrics_bytesin_total") },
      },
      {
        title: "Read",
        unit: "Bps",
        queries: { "{{topic}}": perTopic("kafka_server_brokertopicmetrics_bytesout_total") },
      },
      {
        title: "Records written a second",
        unit: "none",
        queries: { "{{topic}}": perTopic("kafka_server_brokertopicmetrics_messagesin_total") },
      },
      {
        title: "Size of all replicas",
        unit: "bytes",
        queries: { "{{topic}}": `topk(10, sum by (topic) (kafka_log_log_size{${CLUSTER},topic=~"$topic"}))` },
      },
    ],
  },
};

const PHASES: Readonly<Record<string, string>> = {
  queue: "kafka_network_requestmetrics_requestqueuetimems_bucket",
  local: "kafka_network_requestmetrics_localtimems_bucket",
  remote: "kafka_network_requestmetrics_remotetimems_bucket",
  throttle: "kafka_network_requestmetrics_throttletimems_bucket",
  send: "kafka_network_requestmetrics_responsesendtimems_bucket",
};

const busiestClients = (title: string, unit: string, metric: string) => ({
  title,
  unit,
  queries: { "{{client_id}} {{principal}}": `topk(10, sum by (principal, client_id) (${metric}{${CLUSTER}}))` },
});

const phasesOf = (request: string, phases: readonly string[]) =>
  Object.fromEntries(
    phases.map((phase) => [
      phase,
      `histogram_quantile(0.99, sum by (le) (rate(${PHASES[phase]}{${CLUSTER},request="${request}"}${RATE})))`,
    ]),
  );

const clients: Dashboard = {
  uid: "moldau-clients",
  title: "Moldau: clients and requests",
  choices: clusterChoices("moldau_client_request_rate"),
  rows: {
    "The busiest clients; moldau client list has all": [
      busiestClients("Bytes of requests", "Bps", "moldau_client_bytes_in_rate"),
      busiestClients("Bytes of responses", "Bps", "moldau_client_bytes_out_rate"),
      busiestClients("Requests", "reqps", "moldau_client_request_rate"),
      busiestClients("Throttling in each second", "ms", "moldau_client_throttle_rate"),
    ],
    "Time of all but the slowest 1 % of requests, by phase": [
      {
        title: "Produce",
        help: "remote is the wait for the followers.",
        unit: "ms",
        queries: phasesOf("Produce", Object.keys(PHASES)),
      },
      {
        title: "Fetch",
        help: "Without the wait for new records. moldau trace --slow names the causes.",
        unit: "ms",
        queries: phasesOf("Fetch", ["queue", "local", "throttle", "send"]),
      },
    ],
    Errors: [
      {
        title: "Errors by request",
        help: "Each partition of a response counts.",
        unit: "ops",
        queries: {
          "{{request}} {{error}}": `topk(10, sum by (request, error) (rate(kafka_network_requestmetrics_errors_total{${CLUSTER},error!="NONE"}${RATE})))`,
        },
      },
      busiestClients("Responses with an error, by client", "reqps", "moldau_client_error_rate"),
    ],
  },
};

const largest = (metric: string) => `topk(10, sum by (topic) (${metric}{${CLUSTER}}))`;

const tieredStorage: Dashboard = {
  uid: "moldau-tiered-storage",
  title: "Moldau: tiered storage",
  choices: clusterChoices("moldau_broker_remote_cache_bytes"),
  rows: {
    Health: [
      {
        title: "Partitions that cannot use the bucket",
        help: "moldau cluster health names the cause.",
        unit: "none",
        queries: { "": `sum(moldau_broker_remote_storage_failing_partitions{${CLUSTER}})` },
        redAbove: 0,
      },
      {
        title: "Age of the oldest segment that is not uploaded",
        unit: "s",
        queries: { "": `max(moldau_broker_remote_copy_lag_seconds{${CLUSTER}})` },
        redAbove: 900,
      },
      {
        title: "Age of the oldest metadata change that is not uploaded",
        unit: "s",
        queries: { "": `max(moldau_remote_storage_metadata_lag_seconds{${CLUSTER}})` },
        redAbove: 300,
      },
    ],
    "Sizes, for the ten largest topics": [
      { title: "Local, with all replicas", unit: "bytes", queries: { "{{topic}}": largest("kafka_log_log_size") } },
      {
        title: "Remote",
        unit: "bytes",
        queries: { "{{topic}}": largest("kafka_server_brokertopicmetrics_remotelogsizebytes") },
      },
      {
        title: "Upload lag",
        unit: "bytes",
        queries: { "{{topic}}": largest("kafka_server_brokertopicmetrics_remotecopylagbytes") },
      },
    ],
    Store: [
      {
        title: "Requests to the store",
        unit: "reqps",
        queries: {
          "{{operation}} {{outcome}}": `sum by (operation, outcome) (rate(moldau_broker_remote_storage_requests_total{${CLUSTER}}${RATE}))`,
        },
      },
      {
        title: "Uploaded and read",
        unit: "Bps",
        queries: {
          uploaded: `sum(rate(kafka_server_brokertopicmetrics_remotecopybytes_total{${CLUSTER}}${RATE}))`,
          read: `sum(rate(kafka_server_brokertopicmetrics_remotefetchbytes_total{${CLUSTER}}${RATE})) or vector(0)`,
        },
      },
      { title: "Read cache", unit: "bytes", queries: { [PROCESS]: `moldau_broker_remote_cache_bytes{${CLUSTER}}` } },
    ],
  },
};

const mirrors: Dashboard = {
  uid: "moldau-mirrors",
  title: "Moldau: mirrors",
  choices: clusterChoices("moldau_mirror_lag_seconds"),
  rows: {
    Health: [
      {
        title: "Largest lag",
        help: "A failover would lose what the source has accepted in this time.",
        unit: "s",
        queries: { "": `max(moldau_mirror_lag_seconds{${CLUSTER}})` },
        redAbove: 60,
      },
      {
        title: "Stopped partitions",
        help: "moldau mirror status names the causes.",
        unit: "none",
        queries: { "": `sum(moldau_mirror_stopped_partitions{${CLUSTER}}) or vector(0)` },
        redAbove: 0,
      },
      {
        title: "Problems",
        help: "For example an unreachable source, or writes at the source after a promotion.",
        unit: "none",
        queries: { "": `sum(max by (mirror, kind) (moldau_mirror_problems{${CLUSTER}})) or vector(0)` },
        redAbove: 0,
      },
    ],
    Progress: [
      {
        title: "Seconds behind, for the ten slowest topics",
        unit: "s",
        queries: { "{{mirror}} {{topic}}": `topk(10, max by (mirror, topic) (moldau_mirror_lag_seconds{${CLUSTER}}))` },
      },
      {
        title: "Records behind",
        unit: "none",
        queries: { "{{mirror}}": `sum by (mirror) (moldau_mirror_lag_records{${CLUSTER}})` },
      },
      {
        title: "Copied",
        unit: "Bps",
        queries: { "{{mirror}}": `sum by (mirror) (rate(moldau_mirror_copied_bytes_total{${CLUSTER}}${RATE}))` },
      },
    ],
  },
};

/** By file name. */
export const dashboards: Readonly<Record<string, Dashboard>> = {
  "cluster.json": cluster,
  "clients.json": clients,
  "topics-and-groups.json": topicsAndGroups,
  "tiered-storage.json": tieredStorage,
  "mirrors.json": mirrors,
};

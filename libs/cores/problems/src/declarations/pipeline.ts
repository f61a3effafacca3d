// The problems of services, queries, connectors, streams applications, queues and consumer groups.
import { countText, durationText } from "@moldau/base";
import { SERVICE_KINDS, SERVICE_TITLES, type ServiceKind } from "@moldau/extensions";
import type { HealthProblem } from "../kinds";

type Service = { kind: ServiceKind };
type Process = Service & { instance: string };
/** The service was restored or mirrored, and has never run in this cluster. */
type Copied = { isCopy?: boolean | undefined };
/** `title` is the kind and the name, such as "query TOTALS". */
type Workload = { title: string };
type Waiting = Workload & { seconds: number };
type Backlog = Waiting & { jobs: number };

const HOSTED = ["queries", "connectors"] as const;
const READERS = ["streams", "queries", "consumers"] as const;
const NOT_STARTED = "has not been started in this cluster";
const DEAD_LETTERS = "guides/queues.md#dead-letters";

const age = ({ seconds }: Waiting) => durationText(1000 * seconds);
const backlog = (facts: Backlog) =>
  `${countText(facts.jobs, "job is", "jobs are")} waiting, the oldest for ${age(facts)}`;
const silence = ({ kind, instance, ageMs }: Process & { ageMs: number }) =>
  `the ${SERVICE_TITLES[kind]} ${instance} has not reported for ${durationText(ageMs)}`;

export const PIPELINE_PROBLEMS = {
  "service-lost": {
    checks: SERVICE_KINDS,
    level: "degraded",
    text: silence,
    cause:
      "A process of the schema registry, the REST proxy, the SQL server or Connect has not reported for 15 seconds.",
    remedy:
      "Start it; if it is running, its log shows why it cannot reach the cluster. If it is gone for good, run `moldau workload retire NAME`.",
    alerts: ["MoldauServiceDown"],
    page: "operations/workloads.md",
  },
  "service-failing": {
    checks: SERVICE_KINDS,
    level: "degraded",
    text: ({ kind, instance, problem }: Process & { problem: string }) =>
      `the ${SERVICE_TITLES[kind]} ${instance} ${problem}`,
    cause: "A process of a service cannot start, has no leader, is not in its group, or has an outdated password.",
    remedy: "Correct the cause that its log shows.",
    alerts: ["MoldauServiceDown"],
  },
  "service-stopped": {
    checks: SERVICE_KINDS,
    level: "warning",
    text: ({ kind, instance, isCopy }: Process & Copied) =>
      `no ${SERVICE_TITLES[kind]} is running: ${instance} ${isCopy ? NOT_STARTED : "has stopped"}`,
    cause: "The last process of a service has stopped cleanly, or none has been started since a restore or a takeover.",
    remedy: "Start it, or run `moldau workload retire NAME`.",
  },
  "service-required": {
    checks: SERVICE_KINDS,
    level: "degraded",
    text: ({ kind }: Service) => `the required ${SERVICE_TITLES[kind]} is not known to be working`,
    cause: "A service that `--require` names has not reported, or has a problem.",
    remedy: "Start it.",
    page: "operations/monitoring.md#how-services-are-found",
  },
  "service-unconfirmed": {
    checks: SERVICE_KINDS,
    level: "unsupported",
    text: (facts: Process & { ageMs: number }) => `${silence(facts)}, unless to a gateway that cannot be asked`,
    cause: "A process of a service is silent, but may report to a gateway whose state is unknown.",
    remedy: "Start that gateway.",
  },
  "service-unreported": {
    checks: SERVICE_KINDS,
    level: "unsupported",
    text: ({ kind, groupId }: Service & { groupId: string }) =>
      `the ${SERVICE_TITLES[kind]} of group ${groupId} does not report its state`,
    cause: "The group of a service has members that do not report, such as workers of Kafka Connect.",
    remedy: "Run Moldau's service in its place, or monitor it in another way.",
  },
  "workload-failed": {
    checks: HOSTED,
    level: "degraded",
    text: ({ title }: Workload) => `${title} has failed`,
    cause:
      "A query or a connector's task has failed. `SHOW QUERIES EXTENDED;` and `moldau connect show NAME` print the errors.",
    remedy:
      "Correct the cause, and run `moldau connect restart NAME`. A failed query restarts by itself; if the server has paused it, run `RESUME QUERY_ID;`.",
    alerts: ["MoldauQueryFailed", "MoldauConnectorFailed"],
  },
  "workload-retrying": {
    checks: HOSTED,
    level: "degraded",
    text: ({ title }: Workload) => `${title} keeps retrying`,
    cause: "A task has retried for 15 seconds.",
    remedy: "Correct the cause in the message. Pause a connector whose system is down for maintenance.",
    alerts: ["MoldauConnectorFailed"],
    page: "connect/errors.md",
  },
  "tasks-unassigned": {
    checks: ["connectors"],
    level: "degraded",
    text: ({ title }: Workload) => `${title} has tasks that wait for a lost worker`,
    cause: "Tasks wait for a lost worker to return.",
    remedy: "Start the worker. Otherwise, the tasks move after `scheduled.rebalance.max.delay.ms`.",
    alerts: ["MoldauConnectorFailed"],
  },
  "workload-lacks-service": {
    checks: HOSTED,
    level: "degraded",
    text: ({ title, kind }: Workload & Service) => `${title} is not running, because no ${SERVICE_TITLES[kind]} is`,
    cause: "All processes of the service that runs a query or connector are lost.",
    remedy: "Start the service.",
    alerts: ["MoldauQueryFailed", "MoldauConnectorFailed"],
  },
  "workload-service-stopped": {
    checks: HOSTED,
    level: "warning",
    text: ({ title, kind, isCopy }: Workload & Service & Copied) =>
      `${title} is not running, because its ${SERVICE_TITLES[kind]} ${isCopy ? NOT_STARTED : "was stopped"}`,
    cause:
      "The service that runs a query or connector has stopped cleanly, or has not been started since a restore or a takeover.",
    remedy: "Start the service.",
  },
  "workload-unreported": {
    checks: HOSTED,
    level: "unsupported",
    text: ({ title, kind }: Workload & Service) => `no ${SERVICE_TITLES[kind]} reports ${title}`,
    cause:
      "The service of a query or connector has not reported it yet, or reports to a gateway whose state is unknown.",
    remedy: "Start the service and the gateways.",
  },
  "input-missing": {
    checks: ["connectors", "queries"],
    level: "warning",
    text: ({ title }: Workload) => `${title} reads a topic that does not exist`,
    cause: "A sink or a query waits for a topic that does not exist.",
    remedy: "Create the topic, or correct its name.",
  },
  "input-unattended": {
    checks: READERS,
    level: "degraded",
    mildIf: "the reader is a plain consumer group, or has stopped cleanly",
    text: (facts: Waiting) => `${facts.title} is not running, and its input has waited for ${age(facts)}`,
    cause: "Input has waited for 30 seconds without a running instance.",
    remedy: "Start the application. If it is retired, run `moldau group delete NAME`.",
    alerts: ["MoldauStreamsStuck", "MoldauQueryFailed"],
  },
  "commits-stalled": {
    checks: READERS,
    level: "degraded",
    mildIf: "the reader is a plain consumer group",
    text: (facts: Waiting) => `${facts.title} commits nothing, and its input has waited for ${age(facts)}`,
    cause: "Input has waited for 2 minutes without a commit.",
    remedy: "Check the application's log; it may be restoring a large store.",
    alerts: ["MoldauStreamsStuck", "MoldauQueryFailed"],
  },
  "reader-behind": {
    checks: ["consumers", "streams", "queries", "connectors"],
    level: "warning",
    text: (facts: Waiting) => `${facts.title} is ${age(facts)} behind`,
    cause: "A group, an application, a query or a connector is more than 5 minutes behind.",
    remedy: "Add members up to the number of partitions, or find out why they are slow.",
    alerts: ["MoldauConsumerBehind"],
    page: "how-to/find-why-a-client-is-slow.md#is-a-consumer-lagging",
  },
  "group-left-over": {
    checks: ["consumers"],
    level: "warning",
    text: ({ groupId }: { groupId: string }) =>
      `group ${groupId} belongs to no connector; moldau group delete removes it`,
    cause: "A deleted sink has left its offsets, which are more than 5 minutes behind.",
    remedy: "Run `moldau group delete NAME`.",
  },
  "groups-unexamined": {
    checks: ["queries", "streams", "queues", "consumers"],
    level: "unreachable",
    text: () => "groups cannot be examined without a coordinator",
    cause: "No coordinator is running, so the state of groups is unknown.",
    remedy: "Start a node with the role `coordinator`.",
  },
  "queue-unattended": {
    checks: ["queues"],
    level: "degraded",
    mildIf: "the workers have stopped cleanly",
    text: (facts: Backlog) => `${facts.title} has no workers, and ${backlog(facts)}`,
    cause: "Jobs have waited for 30 seconds without a worker.",
    remedy: "Start a worker. If the jobs are meant to wait, run `moldau group pause NAME`.",
    alerts: ["MoldauQueueStuck"],
    page: "guides/queues.md",
  },
  "queue-behind": {
    checks: ["queues"],
    level: "warning",
    text: (facts: Backlog) => `${facts.title} is behind: ${backlog(facts)}`,
    cause: "Jobs have waited for more than 5 minutes.",
    remedy: "Add workers, or raise their concurrency. `moldau group describe NAME` shows them.",
    alerts: ["MoldauQueueBehind"],
    page: "guides/queues.md",
  },
  "queue-blocked": {
    checks: ["queues"],
    level: "degraded",
    text: ({ title, count }: Workload & { count: number }) =>
      `${title} cannot write ${countText(count, "dead letter")}`,
    cause: "A queue has made no progress for 30 seconds, and has dead letters that cannot be written.",
    remedy: "Create the dead-letter topic, or correct the other cause that health names.",
    alerts: ["MoldauQueueStuck"],
    page: DEAD_LETTERS,
  },
  "dead-letters-waiting": {
    checks: ["queues"],
    level: "degraded",
    text: ({ subject, records, reason }: { subject: string; records: number; reason: string }) =>
      `share group ${subject} cannot write ${countText(records, "dead letter")}: ${reason}`,
    cause:
      "Dead letters cannot be written. No job is lost, but a partition stops when its waiting letters reach `share.partition.max.record.locks`.",
    remedy: "Correct the cause in the message, such as a missing dead-letter topic.",
    alerts: ["MoldauDeadLettersWaiting"],
    page: DEAD_LETTERS,
  },
  "queue-near-retention": {
    checks: ["queues"],
    level: "warning",
    text: ({ title, share }: Workload & { share: number }) =>
      `a job of ${title} has used ${Math.round(100 * share)} % of its retention`,
    cause: "The oldest unfinished job has used half of its topic's `retention.ms` or `retention.bytes`.",
    remedy: "Raise the retention or add workers before the job becomes a dead letter, or is deleted.",
    alerts: ["MoldauQueueNearRetention"],
    page: "guides/queues.md#retention",
  },
  "queue-lost-jobs": {
    checks: ["queues"],
    level: "warning",
    text: ({ title, count }: Workload & { count: number }) =>
      `${title} has lost ${countText(count, "unfinished job")} to retention or deletion`,
    cause:
      "Retention or `DeleteRecords` has removed unfinished jobs. The broker's log names the partition and the offsets.",
    remedy: "Raise the retention, and send the jobs again. The warning ends after 15 minutes.",
    alerts: ["MoldauQueueLostJobs"],
  },
  "incident-open": {
    checks: ["incidents"],
    level: "degraded",
    text: ({ title, message, repair }: Workload & { message: string; repair: string }) =>
      `${title}: ${message} ${repair}`,
    cause: "A workload has lost, skipped or falsified data.",
    remedy:
      "`moldau workload describe NAME` prints what was lost, and the repair. To accept the damage instead, run `moldau workload acknowledge NAME`.",
    alerts: ["MoldauIncidentOpen"],
    page: "operations/workloads.md#incidents",
  },
  "hidden-problem": {
    checks: ["incidents", "replication", ...HOSTED, "streams", "queues", "consumers"],
    level: "degraded",
    mildIf: "the hidden problem is one",
    text: ({ kind, predicate }: { kind: string; predicate: string }) =>
      `a ${kind} that this user may not describe ${predicate}`,
    cause: "A workload or group that the user may not describe has a problem.",
    remedy: "Run the check as a user with Describe on its group and topics.",
    page: "operations/monitoring.md#permissions",
  },
} as const satisfies Record<string, HealthProblem>;

import type { Platform, Service, Stage } from "./platform";

export interface Fault {
  /** The check of `cluster health` and of the page that must fail, and what its finding names. */
  readonly check: string;
  readonly subject?: string;
  /** The stage that the page must mark. The cluster's nodes are not stages. */
  readonly stage?: string;
  /** Labels of the alert that must fire. */
  readonly alert: Readonly<Record<string, string>>;
  cause(platform: Platform): unknown;
  repair(platform: Platform): unknown;
}

const kill = (name: Service | Stage) => (platform: Platform) => platform.programs.get(name)!.stop("SIGKILL");

function named(stage: string, check: string, alertname: string) {
  const subject = stage.split(":")[1]!;
  return { stage, check, subject, alert: { alertname, subject } };
}

function program(name: Stage) {
  return { cause: kill(name), repair: (platform: Platform) => platform.startStage(name) };
}

function service(name: Service, check: string = name): Fault {
  return {
    ...named(`service:${check}`, check, "MoldauServiceDown"),
    cause: kill(name),
    repair: (platform) => platform.startService(name),
  };
}

function node(role: string, id: string): Fault {
  return {
    check: `${role}s`,
    subject: id,
    alert: { alertname: "MoldauNodeLost", node_id: id },
    cause: (platform) => platform.killNode(`${role}-${id}`),
    // `moldau up` cannot start a single node. The services and the example have to survive the restart.
    repair: (platform) => platform.cluster.stop().then(() => platform.startCluster()),
  };
}

export const faults: Readonly<Record<string, Fault>> = {
  "the sink's target": { ...named("connector:mailer", "connectors", "MoldauConnectorFailed"), ...program("mailer") },
  "the job worker": { ...named("queue:payments", "queues", "MoldauQueueStuck"), ...program("cashier") },
  "the streams application": { ...named("streams:billing", "streams", "MoldauStreamsStuck"), ...program("billing") },
  "the query's topic": {
    ...named("query:CSAS_BILLABLE_0", "queries", "MoldauQueryFailed"),
    async cause(platform) {
      await platform.programs.get("billing")!.stop();
      await platform.withAdmin((admin) => admin.deleteTopic("billable"));
    },
    async repair(platform) {
      await platform.withAdmin((admin) => admin.createTopic({ name: "billable" }));
      platform.startStage("billing");
    },
  },
  "the REST proxy": service("rest", "rest-proxy"),
  "the registry": service("registry"),
  "the SQL server": service("sql"),
  "the Connect worker": service("connect"),
  "a gateway": node("gateway", "302"),
  "the coordinator": node("coordinator", "101"),
  "the broker": node("broker", "1"),
  "the controller": {
    ...node("controller", "201"),
    subject: undefined,
    alert: { alertname: "MoldauRoleMissing", role: "controller" },
  },
};

// The requests that both workers receive. A step with `until` first waits for the effects of the earlier ones.
import { join } from "node:path";
import type { ConnectApi } from "../../../support/connect/connect-api";

export interface Step {
  readonly title: string;
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  readonly until?: (api: ConnectApi) => Promise<boolean>;
}

const SOURCE = "org.apache.kafka.connect.file.FileStreamSourceConnector";
const SINK = "org.apache.kafka.connect.file.FileStreamSinkConnector";

/** The lines of `in.txt`. */
export const INPUT = "one\ntwo\nthree\n";

/** `expected` is the connector's state, followed by those of its tasks. */
const states = (name: string, expected: string) => async (api: ConnectApi) => {
  const { status, body } = await api.request("GET", `/connectors/${name}/status`);
  const { connector, tasks } = (body ?? {}) as { connector: { state: string }; tasks: { state: string }[] };
  return status === 200 && [connector, ...tasks].map(({ state }) => state).join(" ") === expected;
};
const shows = (path: string, text: string) => async (api: ConnectApi) =>
  JSON.stringify((await api.request("GET", path)).body).includes(text);

/** `own` is the name of the worker's group, topic and folder. */
export function stepsFor(own: string, folder: string): Step[] {
  const steps: Step[] = [];
  const add = (request: string, more: Partial<Step> & { remark?: string } = {}): void => {
    const [method, path] = request.split(" ") as [string, string];
    steps.push({ title: more.remark ? `${request} (${more.remark})` : request, method, path, ...more });
  };
  const file = join(folder, "in.txt");
  const source = { "connector.class": SOURCE, file, topic: own };
  const sink = {
    "connector.class": SINK,
    file: join(folder, "out.txt"),
    topics: own,
    "tasks.max": "2",
    "consumer.override.group.id": `${own}-sink`,
  };

  for (const path of ["/", "/health", "/connectors", "/connectors?expand=status", "/nothing"]) add(`GET ${path}`);
  add("DELETE /connectors");
  for (const suffix of ["", "/config", "/status", "/tasks", "/tasks/0/status", "/topics", "/offsets"]) {
    add(`GET /connectors/missing${suffix}`);
  }
  for (const suffix of ["pause", "resume", "stop", "topics/reset"]) add(`PUT /connectors/missing/${suffix}`);
  for (const suffix of ["restart", "restart?includeTasks=true", "tasks/0/restart"])
    add(`POST /connectors/missing/${suffix}`);
  add("DELETE /connectors/missing");
  add("DELETE /connectors/missing/offsets");
  add("PATCH /connectors/missing/config", { body: { topic: "x" } });

  add("GET /connector-plugins");
  add("GET /connector-plugins?connectorsOnly=false");
  add("GET /connector-plugins/FileStreamSource/config");
  add("GET /connector-plugins/org.apache.kafka.connect.transforms.RegexRouter/config");
  add("GET /connector-plugins/Missing/config");
  const validate = "PUT /connector-plugins/FileStreamSourceConnector/config/validate";
  add(validate, { remark: "valid", body: { ...source, name: "v" } });
  add(validate, { remark: "no topic", body: { "connector.class": SOURCE, name: "v", file } });
  add(validate, { remark: "no name", body: source });
  add(validate, { remark: "bad number", body: { ...source, name: "v", "tasks.max": "many" } });
  add(validate, {
    remark: "bad transform",
    body: { ...source, name: "v", transforms: "t", "transforms.t.type": "Missing" },
  });
  add(validate, { remark: "other class", body: { ...sink, name: "v" } });

  const create = (remark: string, body: unknown): void => add("POST /connectors", { remark, body });
  create("no class", { name: "bad", config: {} });
  create("unknown class", { name: "bad", config: { "connector.class": "Missing" } });
  create("invalid", { name: "bad", config: { "connector.class": SOURCE, file } });
  create("no name", { config: source });
  create("control character", { name: "a\u0001b", config: source });
  create("two names", { name: "bad", config: { ...source, name: "other" } });
  create("bad state", { name: "bad", config: source, initial_state: "ASLEEP" });
  create("sink without topics", { name: "bad", config: { "connector.class": SINK, file } });
  create("source", { name: "source", config: { ...source, "batch.size": 100 } });
  add("GET /connectors/source/status", { until: states("source", "RUNNING RUNNING") });
  create("exists", { name: "source", config: source });
  for (const suffix of ["", "/config", "/tasks", "/tasks/0/status", "/tasks/1/status", "/tasks/x/status"]) {
    add(`GET /connectors/source${suffix}`);
  }
  add("GET /connectors/source/offsets", { until: shows("/connectors/source/offsets", `:${INPUT.length}`) });
  add("GET /connectors/source/topics", { until: shows("/connectors/source/topics", own) });
  add("PUT /connectors/source/topics/reset");
  add("GET /connectors/source/topics", { remark: "after the reset", until: shows("/connectors/source/topics", "[]") });

  add("PUT /connectors/sink/config", { remark: "new", body: sink });
  add("GET /connectors/sink/status", { until: states("sink", "RUNNING RUNNING RUNNING") });
  add("GET /connectors/sink/offsets", { until: shows("/connectors/sink/offsets", ":3") });
  add("GET /connectors", { remark: "two" });
  add("GET /connectors?expand=status&expand=info");
  add("PUT /connectors/sink/config", { remark: "other name", body: { ...sink, name: "other" } });
  add("PATCH /connectors/sink/config", { remark: "invalid", body: { topics: null } });
  add("PATCH /connectors/sink/config", { body: { "tasks.max": null, "errors.tolerance": "all" } });
  add("GET /connectors/sink", { until: states("sink", "RUNNING RUNNING") });
  add("PUT /connectors/source/config", { remark: "changed", body: source });

  const running = { until: states("source", "RUNNING RUNNING") };
  const changed = async (api: ConnectApi) => !(await shows("/connectors/source/tasks", "batch.size")(api));
  add("GET /connectors/source/config", { remark: "changed", until: changed });
  for (const suffix of [
    "restart",
    "restart?onlyFailed=true",
    "tasks/0/restart",
    "tasks/7/restart",
    "restart?includeTasks=true",
  ]) {
    add(`POST /connectors/source/${suffix}`, running);
  }
  add("PUT /connectors/source/pause", running);
  add("GET /connectors/source/status", { remark: "paused", until: states("source", "PAUSED PAUSED") });
  add("DELETE /connectors/source/offsets", { remark: "not stopped" });
  add("PUT /connectors/source/resume");
  add("PUT /connectors/source/stop", running);
  add("GET /connectors/source/status", { remark: "stopped", until: states("source", "STOPPED") });
  add("GET /connectors/source/tasks", { remark: "stopped" });

  const alter = (name: string, remark: string, offsets: unknown): void => {
    add(`PATCH /connectors/${name}/offsets`, { remark, body: { offsets } });
    add(`GET /connectors/${name}/offsets`, { remark });
  };
  const reset = (name: string): void => {
    const path = `/connectors/${name}/offsets`;
    add(`DELETE ${path}`);
    // Until Kafka's worker has read its tombstone, it lists the partition with a null offset.
    add(`GET ${path}`, { remark: "after the reset", until: shows(path, '"offsets":[]') });
  };
  alter("source", "empty", []);
  alter("source", "valid", [{ partition: { filename: file }, offset: { position: 4 } }]);
  alter("source", "vetoed", [{ partition: { filename: file }, offset: { position: -1 } }]);
  reset("source");
  add("PUT /connectors/sink/stop");
  add("GET /connectors/sink/status", { remark: "stopped", until: states("sink", "STOPPED") });
  const partition = { kafka_topic: own, kafka_partition: 0 };
  alter("sink", "valid", [{ partition, offset: { kafka_offset: 1 } }]);
  alter("sink", "malformed", [{ partition: { topic: own }, offset: { kafka_offset: 1 } }]);
  alter("sink", "null", [{ partition, offset: null }]);
  reset("sink");

  for (const state of ["PAUSED", "STOPPED"]) {
    const name = encodeURIComponent(`ü ${state}`);
    create(state, { name: `ü ${state}`, config: source, initial_state: state });
    add(`GET /connectors/${name}/status`, { until: states(name, state) });
    add(`DELETE /connectors/${name}`);
  }
  add("DELETE /connectors/sink");
  add("GET /connectors/sink", { remark: "deleted" });
  add("DELETE /connectors/source");
  add("GET /connectors", { remark: "none left" });

  add("GET /admin/loggers/no.such.logger");
  add("PUT /admin/loggers/com.example", { body: { level: "debug" } });
  add("GET /admin/loggers/com.example");
  add("PUT /admin/loggers/com.example?scope=cluster", { body: { level: "ERROR" } });
  add("GET /admin/loggers/com.example", { remark: "cluster", until: shows("/admin/loggers/com.example", "ERROR") });
  add("PUT /admin/loggers/com.example", { remark: "bad level", body: { level: "LOUD" } });
  add("PUT /admin/loggers/com.example", { remark: "no level", body: {} });
  create("null value", { name: "bad", config: { ...source, "batch.size": null } });
  return steps;
}

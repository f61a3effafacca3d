// Shared by all JavaScript drivers: a task as JSON on the command line, events as JSON lines on stdout.
//
// A driver makes a client run one task:
//   create        {topic, partitions, replicationFactor}
//   produce       {topic, file, codec, acks}           sends all records of the file; ends when they are acknowledged
//   produceStream {topic, out, prefix, pauseMs}        sends numbered records until SIGTERM; writes acknowledged values to `out`.
//                 With `resumeFile`, it is idle after the first record until that file exists
//   consume       {topic, out, count, idleMs, isolation}   reads all partitions from the beginning, without a group
//   consumeGroup  {topic, group, out, count, idleMs}   reads as a group member and commits; ends at `count`, or on SIGTERM
//   member        {topic, group, protocol, instanceId, out}   reads as a group member until SIGTERM; writes assignments,
//                 revocations and records to `out` as they happen (see ../group-log.mjs)
//   transform     {from, to, factor, add, group, transactionalId, abortPercent}   reads `from` with read_committed, writes
//                 `id:n * factor + add` for each `id:n` to `to` and commits offsets, in transactions, until SIGTERM
// A consumer ends after `idleMs` without a record. Until `expected` records have come, by default one, it waits at least a minute: a
// client's start, its login and its group's first rebalance take long on a busy machine.
// With `login` {mechanism, username, password, trusted}, the client uses TLS and trusts the authority in the file `trusted`. For OAUTHBEARER there
// are `token` and `tokenFile` instead of name and password.
// A record file has one record per line: {k, v: base64 | null, h: [[name, base64]], p: partition}.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";

export const task = JSON.parse(process.argv[2]);

export const login = task.login;

/** Settings of librdkafka for the task's login. Tokens are given to the client apart. */
export const librdkafkaLogin = () =>
  login && {
    "security.protocol": "sasl_ssl",
    "sasl.mechanisms": login.mechanism,
    "ssl.ca.location": login.trusted,
    ...(login.token ? {} : { "sasl.username": login.username, "sasl.password": login.password }),
  };

/** Properties of Kafka's own clients for the task's login. */
export function javaLogin() {
  if (!login) return {};
  const { mechanism, username, password, trusted, tokenFile } = login;
  const modules = { PLAIN: "plain.PlainLoginModule", OAUTHBEARER: "oauthbearer.OAuthBearerLoginModule" };
  const module = `org.apache.kafka.common.security.${modules[mechanism] ?? "scram.ScramLoginModule"}`;
  const shared = {
    "security.protocol": "SASL_SSL",
    "sasl.mechanism": mechanism,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": trusted,
  };
  return mechanism === "OAUTHBEARER"
    ? {
        ...shared,
        "sasl.jaas.config": `${module} required;`,
        "sasl.login.callback.handler.class":
          "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
        "sasl.oauthbearer.token.endpoint.url": `file://${tokenFile}`,
      }
    : { ...shared, "sasl.jaas.config": `${module} required username="${username}" password="${password}";` };
}

/** With these, Kafka's own clients accept the token's file. */
export const javaTokenOptions = login?.tokenFile
  ? [
      `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file://${login.tokenFile}`,
      `-Dorg.apache.kafka.sasl.oauthbearer.allowed.files=${login.tokenFile}`,
    ]
  : [];

export function emit(event) {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

export const bytes = (base64) => (base64 === null ? null : Buffer.from(base64, "base64"));
export const base64 = (value) => (value === null || value === undefined ? null : Buffer.from(value).toString("base64"));

export function records() {
  return readFileSync(task.file, "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const { k, v, h, p } = JSON.parse(line);
      return { key: bytes(k), value: bytes(v), headers: h.map(([name, value]) => [name, bytes(value)]), partition: p };
    });
}

/** Collects consumed records in order of arrival. */
export class Collected {
  #lines = [];
  count = 0;
  lastAt = Date.now();

  constructor() {
    writeFileSync(task.out, "");
  }

  add({ key, value, headers, partition, offset }) {
    this.#lines.push(JSON.stringify({ k: base64(key), v: base64(value), h: headers, p: partition, o: Number(offset) }));
    this.count++;
    this.lastAt = Date.now();
    if (task.unbuffered || this.#lines.length >= 1000) this.flush();
    if (this.count % 1000 === 0) emit({ event: "progress", count: this.count });
  }

  flush() {
    if (this.#lines.length > 0) appendFileSync(task.out, `${this.#lines.join("\n")}\n`);
    this.#lines = [];
  }

  /** Resolves when there are `count` records, none arrived for `idleMs`, or SIGTERM was received. */
  async done() {
    this.lastAt = Date.now();
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, 20));
      if (stopped()) return "stopped";
      if (task.count !== undefined && this.count >= task.count) return "count";
      const idleMs = task.idleMs ?? 30_000;
      const isOwedRecords = this.count < (task.expected ?? 1);
      if (Date.now() - this.lastAt > (isOwedRecords ? Math.max(idleMs, 60_000) : idleMs)) return "idle";
    }
  }
}

const monotonicMs = () => Number(process.hrtime.bigint() / 1000n) / 1000;

/** Writes the log of a group member: assignments, revocations and records; see ../group-log.mjs. */
export class MemberLog {
  #held = new Set();
  #lines = [];

  constructor() {
    writeFileSync(task.out, "");
    // Records are written in batches, other events at once.
    setInterval(() => this.#flush(), 100).unref();
    // A client may deliver and commit records while it closes, so no other member reads them.
    process.on("exit", () => this.#flush());
  }

  #flush() {
    if (this.#lines.length > 0) appendFileSync(task.out, this.#lines.join(""));
    this.#lines = [];
  }

  #note(event, now = true) {
    this.#lines.push(`${JSON.stringify({ t: monotonicMs(), ...event })}\n`);
    if (now) this.#flush();
  }

  assigned(partitions) {
    for (const partition of partitions) this.#held.add(partition);
    this.#note({ e: "assigned", p: partitions });
    emit({ event: "assigned", partitions: [...this.#held] });
  }

  revoked(partitions = [...this.#held]) {
    if (partitions.length === 0) return;
    for (const partition of partitions) this.#held.delete(partition);
    this.#note({ e: "revoked", p: partitions });
    emit({ event: "assigned", partitions: [...this.#held] });
  }

  /** For clients that report their whole assignment instead of changes. */
  now(partitions) {
    this.revoked([...this.#held].filter((partition) => !partitions.includes(partition)));
    const fresh = partitions.filter((partition) => !this.#held.has(partition));
    if (fresh.length > 0) this.assigned(fresh);
  }

  record(partition, offset, value) {
    this.#note({ e: "record", p: partition, o: Number(offset), v: String(value) }, false);
  }

  closing() {
    this.#note({ e: "closing" });
  }

  async untilStopped() {
    while (!stopped()) await new Promise((resolve) => setTimeout(resolve, 20));
    this.closing();
  }
}

/** Changes the number in `w-7` or `w-7:14` as the task requires, and returns key and value. */
export function transformed(value) {
  const [name, number] = String(value).split(":");
  const n = Number(number ?? name.split("-")[1]);
  return { key: name, value: `${name}:${n * task.factor + task.add}` };
}

export const isAborting = () => Math.random() * 100 < task.abortPercent;

let stop = false;
process.on("SIGTERM", () => (stop = true));
export const stopped = () => stop;

/** Runs this process's task with the functions of a client. */
export async function drive(client) {
  const run = client[task.op];
  if (!run) {
    emit({ event: "skipped", reason: `${task.op} is not supported by this client` });
    process.exit(0);
  }
  try {
    const result = await run();
    emit({ event: "done", ...result });
    process.exit(0);
  } catch (error) {
    emit({ event: "failed", error: [...causesOf(error), error?.stack ?? error].join("; ") });
    process.exit(1);
  }
}

/** The messages of nested errors, innermost first. A stack trace omits them. */
function causesOf(error) {
  const nested = [error?.cause, ...(error?.errors ?? [])].filter(Boolean);
  return nested.flatMap((each) => [...causesOf(each), each.message ?? each]);
}

/**
 * Sends numbered records until SIGTERM, and writes down acknowledged ones. `send(value)` resolves when the record is
 * acknowledged.
 */
export async function streamRecords(send, inFlight = 8) {
  writeFileSync(task.out, "");
  let next = 0;
  let acked = 0;
  const worker = async () => {
    while (!stopped()) {
      const value = `${task.prefix}-${next++}`;
      for (;;) {
        try {
          await send(value);
          appendFileSync(task.out, `${value}\n`);
          acked++;
          break;
        } catch (error) {
          emit({ event: "retry", value, error: String(error?.message ?? error).slice(0, 200) });
          if (stopped()) break;
          await new Promise((resolve) => setTimeout(resolve, 200));
        }
      }
      await pause();
    }
  };
  await Promise.all(Array.from({ length: task.resumeFile ? 1 : inFlight }, worker));
  return { acked };
}

async function pause() {
  do await new Promise((resolve) => setTimeout(resolve, task.pauseMs ?? 5));
  while (task.resumeFile && !existsSync(task.resumeFile) && !stopped());
}

/** `produceStream` with one process that reads lines and does not report acknowledgements, so `out` stays empty. */
export async function streamLines(command, args) {
  writeFileSync(task.out, "");
  const child = spawn(command, args, { stdio: ["pipe", "ignore", "inherit"] });
  const exited = once(child, "exit");
  child.stdin.on("error", () => undefined);
  for (let next = 0; !stopped() && child.exitCode === null; await pause()) {
    // kcat reads its input in blocks of 1 KiB.
    for (let i = 0; i < 4; i++) child.stdin.write(`${`${task.prefix}-${next++}`.padEnd(512)}\n`);
  }
  child.stdin.end();
  const [status] = await exited;
  if (status !== 0) throw new Error(`${command} exited with status ${status}`);
  return {};
}

/** Splits records into requests, for clients that send everything they get in one batch. */
export function* inRequests(all, countMax = 1000, bytesMax = 900_000) {
  let run = [];
  let bytes = 0;
  for (const record of all) {
    const size = (record.key?.length ?? 0) + (record.value?.length ?? 0) + 100;
    if (run.length > 0 && (run.length >= countMax || bytes + size > bytesMax)) {
      yield run;
      run = [];
      bytes = 0;
    }
    run.push(record);
    bytes += size;
  }
  if (run.length > 0) yield run;
}

// Plug-ins that misbehave on request. Files stand for the other system, because a spec shares no memory with a task's thread.
import { appendFileSync, existsSync, rmSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import {
  ConfigError,
  DataError,
  defineSink,
  defineSource,
  defineTransform,
  RetriableError,
  Schemas,
} from "moldau/connect";

const schema = Schemas.struct({ n: Schemas.int32(), text: Schemas.string() });

const faults = {
  throw() {
    throw new Error("the connection with the password hunter2 was lost");
  },
  exit: () => process.exit(3),
  spin() {
    for (;;);
  },
  leak() {
    for (const kept = []; ;) kept.push(new Array(10_000).fill(kept.length));
  },
};

export const counter = defineSource({
  name: "test.CounterConnector",
  config: {
    topic: { type: "string", required: true },
    count: { type: "int", default: 10 },
    password: { type: "password" },
    "large.at": { type: "int" },
    "pause.ms": { type: "int" },
    "barrier.at": { type: "int" },
    stays: { type: "boolean", documentation: "The source does not return after its last record." },
    "offset.every": { type: "int", default: 1 },
    "transaction.every": { type: "int", default: 1 },
    fault: { type: "string", values: Object.keys(faults) },
    "fault.at": { type: "int", default: 5 },
    "fault.file": { type: "string", documentation: "The fault occurs once, if this file exists." },
  },
  exactlyOnce: () => true,
  definesTransactions: true,
  async validate({ config, log }) {
    if (config.password === "weak-password") log.warn(`${config.password} is weak.`);
    if (config.password === "wrong-password")
      throw new ConfigError(`${config.password} was rejected.`, { key: "password" });
  },
  async *read({ config, offset, sleep }) {
    for (let n = offset({ table: "t", db: "d" })?.next ?? 0; n < config.count; n++) {
      if (n === config["fault.at"] && config.fault && existsSync(config["fault.file"])) {
        rmSync(config["fault.file"]);
        await sleep(300);
        faults[config.fault]();
      }
      if (config["pause.ms"]) await sleep(config["pause.ms"]);
      if (n === config["barrier.at"])
        yield { sourcePartition: { db: "d", table: "t" }, sourceOffset: { next: n }, isBarrier: true };
      yield {
        topic: config.topic,
        value: { n, text: n === config["large.at"] ? "x".repeat(20_000) : "small" },
        valueSchema: schema,
        sourcePartition: { db: "d", table: "t" },
        sourceOffset: (n + 1) % config["offset.every"] === 0 ? { next: n + 1 } : undefined,
        endsTransaction: (n + 1) % config["transaction.every"] === 0,
      };
    }
    if (config.stays) await sleep(3_600_000);
  },
});

export const lines = defineSink({
  name: "test.LinesConnector",
  config: {
    file: { type: "string", required: true },
    reject: { type: "list", default: [] },
    "hold.from": { type: "int", documentation: "Records from this offset on are accepted, but never confirmed." },
    "start.at": { type: "int" },
    "rows.by.last.digit": { type: "boolean" },
    "hide.field": { type: "string" },
    "put.ms": { type: "int", documentation: "Each record is a batch, and takes this long." },
    "block.ms": { type: "int", documentation: "Each record is a batch, and blocks the thread for this long." },
  },
  ruleCheck: ({ config: { "hide.field": field } }) =>
    field === undefined
      ? undefined
      : ({ value }) => {
          if (!(field in value)) throw new ConfigError(`There is no field ${field}.`, { key: "hide.field" });
        },
  start({ config }) {
    const holds = config["hold.from"] !== undefined;
    const confirmed = new Map();
    return {
      batchSizeMax: (config["put.ms"] ?? config["block.ms"]) && 1,
      async put(records) {
        if (config["put.ms"]) await delay(config["put.ms"]);
        if (config["block.ms"]) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, config["block.ms"]);
        if (existsSync(`${config.file}.down`)) throw new RetriableError("The disk is full.");
        if (records.some(({ value }) => config.reject.includes(String(value.n))))
          throw new DataError("n is not welcome");
        for (const { topic, partition, offset, value } of records) {
          if (holds && offset >= config["hold.from"]) continue;
          appendFileSync(config.file, `${value.n}\n`);
          confirmed.set(partition, { topic, partition, offset: offset + 1 });
        }
      },
      ...(config["rows.by.last.digit"] && { rowOf: ({ value }) => ({ table: "t", key: String(value.n % 10) }) }),
      ...(holds && { flush: () => [...confirmed.values()] }),
      ...(config["start.at"] && { assigned: (all) => all.map((each) => ({ ...each, offset: config["start.at"] })) }),
    };
  },
});

export const picky = defineTransform({
  name: "test.Picky",
  config: { reject: { type: "int" }, drop: { type: "int" } },
  create: (config) => (record) => {
    if (record.value.n === config.reject) throw new Error(`${config.reject} is unlucky`);
    return record.value.n === config.drop ? null : record;
  },
});

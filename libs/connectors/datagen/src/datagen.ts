import { randomInt } from "node:crypto";
import { readFile } from "node:fs/promises";
import { decodeFile } from "@moldau/base";
import {
  ConfigError,
  type ConfigOf,
  type Context,
  defineSource,
  fieldOf,
  type SourceRecord,
  type Struct,
} from "@moldau/connect";
import { parseJson, printJson } from "@moldau/schema-language";
import { type AvroType, type Generator, generatorOf } from "./generator";
import type { Random } from "./pattern";
import { QUICKSTARTS } from "./quickstarts";

const BATCH_SIZE = 500;

const keys = {
  "kafka.topic": { type: "string", required: true, documentation: "The topic to write to." },
  quickstart: {
    type: "string",
    values: Object.keys(QUICKSTARTS) as (keyof typeof QUICKSTARTS)[],
    importance: "high",
    documentation: "A built-in schema.",
  },
  "schema.string": { type: "string", documentation: "An Avro record schema with `arg.properties`." },
  "schema.filename": { type: "string", documentation: "A file with such a schema." },
  "schema.keyfield": { type: "string", documentation: "The field that is also the record's key." },
  "max.interval": {
    type: "long",
    default: 500,
    min: 0,
    documentation: "The longest pause between two records, in milliseconds.",
  },
  iterations: {
    type: "long",
    default: -1,
    documentation: "The number of records for each task. Below 1, there is no limit.",
  },
  "random.seed": { type: "long", importance: "low", documentation: "The same seed gives the same records." },
} as const;

export const datagen = defineSource({
  name: "io.confluent.kafka.connect.datagen.DatagenConnector",
  documentation: "Generates sample records.",
  config: keys,
  exactlyOnce: () => true,
  tasks: (_, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  validate: async (context) => void (await modelOf(context)),

  async *read(context) {
    const { config, signal, taskId, taskCount } = context;
    const { generator, keyField } = await modelOf(context);
    const sourcePartition = { "task.id": taskId };
    const stored = context.offset(sourcePartition);
    const seed = Number(
      BigInt.asUintN(32, BigInt(config["random.seed"] ?? stored?.["random.seed"] ?? randomInt(2 ** 32))),
    );
    const end = config.iterations > 0 ? config.iterations : Infinity;
    const recordAt = (iteration: number): SourceRecord => {
      const index = iteration * taskCount + taskId;
      const value = generator.next(randomOf(seed, index), index) as Struct;
      return {
        topic: config["kafka.topic"],
        key: keyField ? fieldOf(value, keyField.name) : null,
        keySchema: keyField?.schema,
        value,
        valueSchema: generator.schema,
        sourcePartition,
        sourceOffset: { "current.iteration": iteration + 1, "random.seed": seed },
      };
    };

    for (let iteration = Number(stored?.["current.iteration"] ?? 0); iteration < end && !signal.aborted;) {
      const length = config["max.interval"] > 0 ? 1 : Math.min(BATCH_SIZE, end - iteration);
      yield Array.from({ length }, () => recordAt(iteration++));
      await context.sleep(Math.random() * config["max.interval"]);
    }
  },
});

/**
 * Builds the generator from the configured schema, tries it once, and finds the key field.
 * @throws ConfigError
 */
async function modelOf({ config, access }: Context<ConfigOf<typeof keys>>) {
  const given = (["quickstart", "schema.string", "schema.filename"] as const).filter((key) => config[key]);
  const key = given.at(-1) ?? "quickstart";
  if (given.length !== 1) throw new ConfigError("Set one of quickstart, schema.string and schema.filename.", { key });
  const quickstart = config.quickstart && QUICKSTARTS[config.quickstart];
  const file = config["schema.filename"] && (await access.path(config["schema.filename"]));

  let generator: Generator;
  try {
    const text = file ? decodeFile(await readFile(file)) : config["schema.string"]!;
    generator = generatorOf(quickstart?.schema ?? parseSchema(text));
    generator.next(randomOf(0, 0), 0);
  } catch (cause) {
    throw new ConfigError(`The schema cannot be used. ${(cause as Error).message}`, { key });
  }
  if (generator.schema.type !== "struct") throw new ConfigError("The schema must be a record.", { key });

  const keyName = config["schema.keyfield"] || quickstart?.keyField;
  const keyField = generator.schema.fields.find(({ name }) => name === keyName);
  if (keyName && !keyField) throw new ConfigError(`The schema has no field ${keyName}.`, { key: "schema.keyfield" });
  return { generator, keyField };
}

/** Avro's parser accepts comments. */
function parseSchema(text: string): AvroType {
  try {
    return JSON.parse(printJson(parseJson(text, { comments: true }))) as AvroType;
  } catch {
    // The parser's message quotes the file, which may be one with secrets.
    throw new ConfigError("It is not valid JSON.");
  }
}

/**
 * Returns the random generator for a record. Each record has its own sequence (a Weyl sequence with Murmur3's finalizer), so
 * that a restart repeats it exactly.
 */
function randomOf(seed: number, index: number): Random {
  let state = mix(mix(seed ^ Math.floor(index / 2 ** 32)) + index);
  return () => {
    state = (state + 0x9e3779b9) | 0;
    return mix(state) / 2 ** 32;
  };
}

function mix(value: number): number {
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}

// Random schemas and values go both ways between our serializers and Confluent's for Python, through a real registry.
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect, types } from "node:util";
import {
  createRegistryClient,
  ExactNumber,
  parseJson,
  printJson,
  readRecord,
  type RegistryClient,
  type Writer,
  writerFor,
} from "@moldau/serdes";
import { type Result, skipped } from "../results";
import { drivers, prepare, runPython } from "../serializers/drivers";
import type { Stage } from "../stage";
import { avroTrial } from "./avro";
import { jsonTrial } from "./json-schema";
import { protobufTrial } from "./protobuf";
import { givenOf, Random, readOf, type Sample, type Trial } from "./samples";

const generators = { AVRO: avroTrial, PROTOBUF: protobufTrial, JSON: jsonTrial };
const SAMPLES_PER_SCHEMA = 50;
const SCHEMAS_PER_ROUND = 100;
const PREFIX_BYTES = 5;
const EMPTY_PAYLOAD =
  "Python's deserializer rejects an empty payload, even from its own serializer; both sides write the same bytes";

type Format = keyof typeof generators;
type Drawn = Omit<Trial, "sample"> & { readonly topic: string; readonly samples: readonly Sample[] };

interface Outcome {
  readonly bytes?: string;
  readonly error?: string;
}

export async function differential(stage: Stage): Promise<Result[]> {
  const obstacle = await prepare(
    drivers.find(({ name }) => name === "python")!,
    stage.options.install,
  );
  if (obstacle) return skipped("python", obstacle);
  const seed = Number(process.env.VALUES_SEED ?? 1);
  const wanted = stage.options.brief ? 500 : 20_000;
  const { url } = await (await stage.cluster()).registry();
  const results: Result[] = [];
  for (const format of Object.keys(generators) as Format[]) {
    const comparison = new Comparison(format, url, stage.dir);
    let schemas = 0;
    while (comparison.exchanged < wanted && comparison.differences.length === 0) {
      const length = Math.min(
        Math.max(20, Math.ceil((wanted - comparison.exchanged) / SAMPLES_PER_SCHEMA)),
        SCHEMAS_PER_ROUND,
      );
      await comparison.run(
        Array.from({ length }, () => {
          const index = schemas++;
          const { sample, ...trial } = generators[format](new Random(seed, index), index);
          return { ...trial, topic: `${format}-${index}`, samples: Array.from({ length: SAMPLES_PER_SCHEMA }, sample) };
        }),
      );
    }
    comparison.registry.close();
    const { exchanged, rejected, empty, differences } = comparison;
    for (let i = 0; i < empty; i++) results.push({ name: format, outcome: "explained", detail: EMPTY_PAYLOAD });
    for (const difference of differences.slice(0, 5)) console.error(difference);
    results.push({
      name: format,
      outcome: differences.length > 0 ? "failed" : "passed",
      detail: `VALUES_SEED=${seed}: ${schemas} schemas, ${exchanged} values both ways, ${rejected} rejected by both, ${differences.length} differences`,
    });
  }
  return results;
}

class Comparison {
  readonly registry: RegistryClient;
  readonly differences: string[] = [];
  exchanged = 0;
  rejected = 0;
  empty = 0;

  constructor(
    private readonly format: Format,
    private readonly url: string,
    private readonly dir: string,
  ) {
    this.registry = createRegistryClient({ url });
  }

  async run(trials: readonly Drawn[]): Promise<void> {
    const descriptors = this.format === "PROTOBUF" ? descriptorsOf(trials, this.dir) : "";
    const python = async (reads: boolean, samplesOf: (trial: Drawn, index: number) => unknown) => {
      const tasks = trials.map((trial, i) => ({ ...trial, samples: samplesOf(trial, i) }));
      const job = { url: this.url, schemaType: this.format, descriptors, reads, trials: tasks };
      return (await runPython(join(__dirname, "differential.py"), job)) as Outcome[][];
    };
    const theirs = await python(false, ({ samples }) => samples.map((sample) => ({ python: sample.python })));
    const ours: ({ python: string; bytes: string } | null)[][] = [];
    for (const [i, trial] of trials.entries()) {
      // Python registers a Protobuf schema as a descriptor. Every other trial writes with that version, and the rest with the text.
      const sharesSchema = this.format === "PROTOBUF" && i % 2 === 0;
      const schema = sharesSchema ? undefined : { schemaType: this.format, schema: trial.schema };
      const writer = await writerFor(
        this.registry,
        { schema, message: trial.message },
        { topic: trial.topic, isKey: false },
      );
      ours.push([]);
      for (const [j, sample] of trial.samples.entries()) {
        const bytes = await this.exchange(writer, trial, sample, theirs[i]![j]!).catch((error: unknown) =>
          this.note(trial, sample, String(error)),
        );
        ours[i]!.push(bytes ? { python: readOf(sample), bytes: Buffer.from(bytes).toString("base64") } : null);
      }
    }
    for (const [i, outcomes] of (await python(true, (_, index) => ours[index])).entries()) {
      for (const [j, { error }] of outcomes.entries()) {
        const isEmpty = [ours[i]![j], theirs[i]![j]].every(
          (each) => Buffer.byteLength(each?.bytes ?? "", "base64") === PREFIX_BYTES,
        );
        if (isEmpty && error?.includes("Expecting data framing")) this.empty++;
        else if (error) this.note(trials[i]!, trials[i]!.samples[j]!, `Python reads our record: ${error}`);
        else if (ours[i]![j]) this.exchanged++;
      }
    }
  }

  /** Reads Python's record and returns ours, or undefined if both sides reject the value. Throws at a difference. */
  private async exchange(
    writer: Writer,
    { topic }: Drawn,
    sample: Sample,
    theirs: Outcome,
  ): Promise<Uint8Array | undefined> {
    let bytes: Uint8Array;
    try {
      bytes = writer.encode(givenOf(sample));
    } catch (error) {
      // Only the generator for JSON Schema makes values that do not fit.
      if (this.format !== "JSON" || theirs.error === undefined) throw error;
      return void this.rejected++;
    }
    if (theirs.error) throw new Error(`only Python rejects it: ${theirs.error}`);
    const context = { topic, isKey: false };
    const expectValue = async (what: string, record: Uint8Array) => {
      const { value } = await readRecord(this.registry, record, context);
      if (shown(value) !== shown(sample.value)) throw new Error(`${what} is read as ${shown(value)}`);
    };
    const record = Buffer.from(theirs.bytes!, "base64");
    await expectValue("Python's record", record);
    await expectValue("our record", bytes);
    // The CLI, the REST proxy and the console pass values as JSON text.
    for (const form of this.format === "AVRO" ? (["json", "avro-json"] as const) : (["json"] as const)) {
      const text = printJson((await readRecord(this.registry, record, { ...context, form })).value);
      await expectValue(`the ${form} ${text}`, writer.encode(parseJson(text), form));
    }
    return bytes;
  }

  private note({ topic, schema }: Drawn, sample: Sample, problem: string): undefined {
    this.differences.push(`${topic}: ${problem}\n  value: ${sample.python}\n  schema: ${schema}`);
  }
}

/** Equal for equal values, whatever their prototypes and the order of their keys. */
function shown(value: unknown): string {
  if (value instanceof ExactNumber) return value.text;
  if (types.isUint8Array(value)) return `<${Buffer.from(value).toString("hex")}>`;
  if (Array.isArray(value)) return `[${value.map(shown).join()}]`;
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null || types.isDate(value)) return inspect(value);
  return `{${Object.entries(value)
    .map(([key, each]) => `${JSON.stringify(key)}:${shown(each)}`)
    .sort()
    .join()}}`;
}

/** Python gets its descriptors from Buf's compiler, and so does not depend on our parser. */
function descriptorsOf(trials: readonly Drawn[], parent: string): string {
  const cwd = mkdtempSync(join(parent, "protos-"));
  for (const { topic, schema } of trials) writeFileSync(join(cwd, `${topic}.proto`), schema);
  const buf = [
    require.resolve("@bufbuild/buf/bin/buf"),
    "build",
    "--as-file-descriptor-set",
    "--exclude-source-info",
    "-o",
    "-",
  ];
  return execFileSync(process.execPath, buf, { cwd, maxBuffer: 2 ** 26 }).toString("base64");
}

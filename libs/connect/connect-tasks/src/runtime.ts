// The Connect worker's interface to connectors, in the main thread. It loads no plug-in. Each call becomes a job in a worker
// thread: short jobs share a pool, and each task and each comparison of tables has a thread of its own. The secrets of the
// configuration are removed from the messages that come back.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaClientError } from "@moldau/client";
import { ConfigError, type Properties } from "@moldau/connect";
import type { CaptureFormat } from "@moldau/extensions";
import type {
  CaptureRemoval,
  ConnectorOffset,
  DryRun,
  PluginInfo,
  RemovalRequest,
  Replay,
  ResolvedConfig,
  RunningTask,
  SchemaRequest,
  SnapshotRequest,
  TableOutcome,
  Verification,
  VerifyRequest,
  VerifyTablesRequest,
} from "./api";
import type { RuntimeOptions, TaskOptions, TaskRuntime, Validation } from "./api";
import { Catalog } from "./catalog";
import { readRuntimeConfig, type RuntimeConfig } from "./keys/runtime-keys";
import type { Failure, InputOf, Job, JobName, ResultOf } from "./messages";
import { HIDDEN, type Redact, redactJson, redactor, secretKeysOf, secretsOf } from "./secrets";
import { deliversExactlyOnce } from "./source/delivery";
import { redactError, SupervisedTask } from "./supervisor/supervised-task";
import { TaskSpans } from "./supervisor/task-spans";
import { ThreadPool } from "./supervisor/thread-pool";

type ShortJob = Exclude<JobName, "task">;

/**
 * Starts no thread until one is needed.
 * @throws ConfigError if one of the worker's keys is invalid
 */
export function createTaskRuntime(options: RuntimeOptions): TaskRuntime {
  return new Runtime(options);
}

class Runtime implements TaskRuntime {
  readonly warnings: readonly string[];
  private readonly config: RuntimeConfig;
  private readonly pool: ThreadPool;
  private readonly spans: TaskSpans;
  private readonly tasks = new Set<SupervisedTask>();
  private loading: Promise<Catalog<PluginInfo>> | undefined;

  constructor(private readonly options: RuntimeOptions) {
    const { client, groupId, configTopic, offsetsTopic, properties } = options;
    ({ config: this.config, warnings: this.warnings } = readRuntimeConfig(properties));
    const { bootstrap, tls, sasl } = client;
    const hasTokens = sasl?.mechanism === "OAUTHBEARER";
    // A token callback cannot be copied to a thread, so threads request their tokens from the main thread.
    const copied = {
      bootstrap,
      tls,
      sasl: hasTokens ? { mechanism: sasl.mechanism, extensions: sasl.extensions } : sasl,
    };
    this.spans = new TaskSpans(options, this.config);
    const { sampleRatio } = this.spans;
    this.pool = new ThreadPool({
      data: { client: copied, groupId, configTopic, offsetsTopic, properties, config: this.config, sampleRatio },
      spans: this.spans,
      isExactlyOnce: (properties) => this.isExactlyOnce(properties),
      token: hasTokens ? () => sasl.token() : undefined,
    });
  }

  isExactlyOnce(properties: Properties): boolean {
    const isGroupDefault = this.options.isExactlyOnceByDefault?.() ?? false;
    return deliversExactlyOnce(properties, { config: this.config, isGroupDefault });
  }

  async plugins(): Promise<readonly PluginInfo[]> {
    return (await this.catalog()).plugins;
  }

  async plugin(name: string): Promise<PluginInfo> {
    return (await this.catalog()).find(name);
  }

  async secretKeys(properties: Properties): Promise<ReadonlySet<string>> {
    return secretKeysOf(properties, await this.catalog());
  }

  async validate(config: ResolvedConfig, { connect = true } = {}): Promise<Validation> {
    const { plugin, keys, errors, warnings, hidesData } = await this.run("validate", config, { connect });
    const isSampled = hidesData && connect && errors.length === 0;
    const unmatched = isSampled ? await this.run("unmatchedRules", config, null) : [];
    const unmatchedOf = (name: string) => unmatched.flatMap(({ key, message }) => (key === name ? message : []));
    const redact = redactor(await this.secretsOf(config));
    const secretKeys = await this.secretKeys(config.properties);
    return {
      plugin,
      errors: [...errors, ...keys.flatMap(({ name }) => unmatchedOf(name))].map(redact),
      warnings: warnings.map(redact),
      keys: keys.map((key) => ({
        ...key,
        value:
          key.value && (secretKeys.has(key.name) || key.definition?.type === "password" ? HIDDEN : redact(key.value)),
        errors: [...key.errors, ...unmatchedOf(key.name)].map(redact),
        warnings: key.warnings.map(redact),
      })),
    };
  }

  taskConfigs(config: ResolvedConfig): Promise<readonly Properties[]> {
    return this.run("taskConfigs", config, null);
  }

  async dryRun(config: ResolvedConfig): Promise<DryRun> {
    const { records, errors } = await this.run("dryRun", config, null);
    const redact = redactor(await this.secretsOf(config));
    return {
      errors: errors.map((error) => redactError(error, redact)),
      records: records.map((record) => ({
        ...record,
        topic: redact(record.topic),
        key: redactJson(record.key, redact),
        value: redactJson(record.value, redact),
        headers: record.headers.map(({ key, value }) => ({ key, value: redactJson(value, redact) })),
      })),
    };
  }

  startTask(options: TaskOptions): RunningTask {
    const { config, pool } = this;
    const task = new SupervisedTask(options, {
      config,
      pool,
      log: this.options.log,
      secretsOf: (resolved) => this.secretsOf(resolved),
    });
    this.tasks.add(task);
    void task.stopped.then(() => this.tasks.delete(task));
    return task;
  }

  fence(config: ResolvedConfig, taskCount: number): Promise<void> {
    return this.run("fence", config, taskCount);
  }

  offsets(config: ResolvedConfig): Promise<readonly ConnectorOffset[]> {
    return this.run("offsets", config, null);
  }

  alterOffsets(config: ResolvedConfig, offsets: unknown): Promise<void> {
    return this.run("alterOffsets", config, offsets);
  }

  resetOffsets(config: ResolvedConfig): Promise<void> {
    return this.run("resetOffsets", config, null);
  }

  replay(config: ResolvedConfig): Promise<Replay> {
    return this.run("replay", config, null);
  }

  snapshot(config: ResolvedConfig, request: SnapshotRequest): Promise<void> {
    return this.run("snapshot", config, request);
  }

  pendingRepairs(sink: ResolvedConfig): Promise<readonly string[]> {
    return this.run("pendingRepairs", sink, null);
  }

  formatInTopics(config: ResolvedConfig): Promise<CaptureFormat | undefined> {
    return this.run("formatInTopics", config, null);
  }

  removeCapture(config: ResolvedConfig, request: RemovalRequest): Promise<CaptureRemoval> {
    return this.run("removeCapture", config, request);
  }

  verify(config: ResolvedConfig, request: VerifyRequest): Promise<Verification> {
    return this.runComparison("verify", config, request);
  }

  verifyTables(config: ResolvedConfig, request: VerifyTablesRequest): Promise<readonly TableOutcome[]> {
    return this.runComparison("verifyTables", config, request);
  }

  resync(config: ResolvedConfig, request: VerifyRequest): Promise<Verification> {
    return this.runComparison("resync", config, request);
  }

  followSchemas(config: ResolvedConfig, request: SchemaRequest): Promise<readonly string[]> {
    return this.runComparison("followSchemas", config, { ...request, onProgress() {} });
  }

  /** Runs a comparison in a thread outside the pool's limits, because it can take hours. */
  private async runComparison<N extends "verify" | "verifyTables" | "resync" | "followSchemas">(
    name: N,
    config: ResolvedConfig,
    { sink, signal, onProgress, ...request }: VerifyRequest | VerifyTablesRequest,
  ): Promise<ResultOf<N>> {
    const secrets = [...(await this.secretsOf(config)), ...(sink ? await this.secretsOf(sink) : [])];
    const redact = redactor(secrets);
    const directory = await mkdtemp(join(tmpdir(), "moldau-verify-"));
    try {
      signal.throwIfAborted();
      const thread = this.pool.take();
      signal.addEventListener("abort", () => void thread.end("The verification was canceled."));
      const outcome = await thread.run(
        {
          name,
          properties: config.properties,
          secrets,
          input: { ...request, sink: sink?.properties, directory } as InputOf<N>,
        },
        {
          onEvent: (event) => {
            if (event.type === "progress") onProgress(event.text, event.finished);
            else if (event.type === "log")
              this.options.log(event.level, `connector ${config.properties.name}: ${redact(event.message)}`);
          },
        },
      );
      await thread.end();
      if (outcome.type === "failed") throw errorOf(outcome.failure, redact);
      return outcome.result;
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.tasks].map((task) => task.stop()));
    await Promise.all([this.pool.close(), this.spans.close()]);
  }

  private catalog(): Promise<Catalog<PluginInfo>> {
    this.loading ??= this.runJob({ name: "plugins", properties: {}, secrets: [], input: null }).then(
      ({ plugins, problems }) => {
        for (const problem of problems) this.options.log("warn", problem);
        return new Catalog(plugins, problems);
      },
      (error: unknown) => {
        this.loading = undefined;
        throw error;
      },
    );
    return this.loading;
  }

  private async secretsOf({ properties, secrets = [] }: ResolvedConfig): Promise<string[]> {
    const catalog = await this.catalog();
    const { sasl } = this.options.client;
    const own = sasl && "password" in sasl ? [sasl.password] : [];
    return [...secrets, ...own, ...secretsOf(properties, catalog), ...secretsOf(this.options.properties, catalog)];
  }

  private async run<N extends ShortJob>(name: N, config: ResolvedConfig, input: InputOf<N>): Promise<ResultOf<N>> {
    return this.runJob({ name, properties: config.properties, secrets: await this.secretsOf(config), input });
  }

  private async runJob<N extends ShortJob>(job: Job<N>): Promise<ResultOf<N>> {
    const redact = redactor(job.secrets);
    const outcome = await this.pool.run(job, {
      onEvent: (event) => {
        if (event.type === "log")
          this.options.log(event.level, `connector ${job.properties.name}: ${redact(event.message)}`);
      },
    });
    if (outcome.type === "failed") throw errorOf(outcome.failure, redact);
    return outcome.result;
  }
}

function errorOf({ message, kind, key, kafkaCode }: Failure, redact: Redact): Error {
  if (kind === "config") return new ConfigError(redact(message), { key });
  return kafkaCode === undefined ? new Error(redact(message)) : new KafkaClientError(redact(message), kafkaCode);
}

import type { Uuid } from "@moldau/base";
import type { AppendResult } from "@moldau/contracts";
import type { MirrorRequest } from "@moldau/extensions";
import type {
  ForwardedWrite,
  ForwardOptions,
  MirrorAgent,
  MirrorAgentHost,
  MirroredGroups,
  MirrorOutcome,
  NewTopic,
} from "@moldau/host";
import { type Mirror, mirroredTopicOf, mirrorsOf } from "@moldau/metadata";
import { mirrorNote } from "@moldau/problems";
import { handleRequest } from "./admin/handle-request";
import { createAtSource } from "./copy/create-at-source";
import { FetchMemory } from "./copy/fetch-limits";
import { retry } from "./copy/forwarder";
import { createMirroredGroups } from "./groups";
import { LocalCluster } from "./local-cluster";
import { messageOf } from "./mirror-error";
import { RunningMirror } from "./running-mirror";
import type { Session } from "./session";

export function startMirrorAgent(host: MirrorAgentHost): MirrorAgent {
  return new Agent(new LocalCluster(host));
}

/** Runs a gateway's part of the mirrors in the metadata. */
class Agent implements MirrorAgent {
  readonly groups: MirroredGroups;
  readonly #memory: FetchMemory;
  /** The mirrors, by name. `running` is undefined if this gateway cannot use the source's settings. */
  readonly #mirrors = new Map<string, { connectionId: Uuid; running: Promise<RunningMirror | undefined> }>();
  readonly #unsubscribe: () => void;

  constructor(private readonly local: LocalCluster) {
    const { config, observer } = local.context;
    this.#memory = new FetchMemory(() => config.number("moldau.mirror.memory.bytes"));
    this.groups = createMirroredGroups(local, () => this.#sessions());
    this.#unsubscribe = observer.subscribe(() => this.#followMetadata());
  }

  async #sessions(): Promise<Session[]> {
    const all = await Promise.all([...this.#mirrors.values()].map(({ running }) => running));
    return all.flatMap((running) => running?.session ?? []);
  }

  #followMetadata(): void {
    const mirrors = mirrorsOf(this.local.image);
    for (const [name, { connectionId, running }] of this.#mirrors) {
      const isCurrent = mirrors.get(name)?.connectionId === connectionId;
      if (!isCurrent) this.#mirrors.delete(name);
      void running.then((each) => (isCurrent ? each?.noteMetadata() : each?.stop()));
    }
    for (const [name, mirror] of mirrors) {
      if (!this.#mirrors.has(name))
        this.#mirrors.set(name, { connectionId: mirror.connectionId, running: this.#start(mirror) });
    }
  }

  async #start(mirror: Mirror): Promise<RunningMirror | undefined> {
    try {
      return await RunningMirror.start(this.local, mirror, this.#memory);
    } catch (error) {
      const { name } = mirror;
      const note = mirrorNote("source-settings-unusable", {
        nodeId: this.local.context.nodeId,
        error: messageOf(error),
      });
      this.local.context.telemetry.log.error({ mirror: name }, note.message);
      const notes = [note];
      this.local.change(name, { kind: "notes", task: "source", notes }).catch(() => undefined);
      return undefined;
    }
  }

  handle(request: MirrorRequest): Promise<MirrorOutcome> {
    return handleRequest(this.local, request);
  }

  async forward(writes: readonly ForwardedWrite[], options: ForwardOptions): Promise<AppendResult[]> {
    const names = writes.map(({ topicId }) => mirroredTopicOf(this.local.image, topicId)?.mirror ?? "");
    const results = writes.map((write) => retry(write, "The mirror is not running at this gateway."));
    const forwardTo = async (name: string) => {
      const indexes = [...writes.keys()].filter((i) => names[i] === name);
      const running = await this.#mirrors.get(name)?.running;
      const own = await running?.forwarder.forward(
        indexes.map((i) => writes[i]!),
        options,
      );
      own?.forEach((result, at) => (results[indexes[at]!] = result));
    };
    await Promise.all([...new Set(names)].map(forwardTo));
    return results;
  }

  async createTopic(topic: NewTopic): ReturnType<MirrorAgent["createTopic"]> {
    return createAtSource(await this.#sessions(), topic);
  }

  async pendingWork(): Promise<string[]> {
    const all = await Promise.all([...this.#mirrors.values()].map(({ running }) => running));
    return all.flatMap((running) => running?.pendingWork() ?? []);
  }

  async stop(): Promise<void> {
    this.#unsubscribe();
    const all = [...this.#mirrors.values()];
    this.#mirrors.clear();
    await Promise.all(all.map(async ({ running }) => (await running)?.stop()));
  }
}

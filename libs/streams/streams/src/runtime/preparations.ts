// Prepares the topologies of an engine: opens the state directory of each, and creates its tasks with `prepare-tasks.ts`.
// Preparations run concurrently, and outside the engine's mutex. With `chainsTime`, each waits for the earlier ones that write its inputs.
import { openStateDirectory, type StateDirectory } from "@moldau/state-store";
import { asError } from "../errors";
import type { EngineParts } from "./engine-parts";
import type { HostedTopology } from "./hosted-topology";
import { type PrepareServices, prepareTasks } from "./prepare-tasks";

export class Preparations {
  /** The latest preparation of each topology, also after its end. None rejects. */
  private readonly latest = new Map<HostedTopology, Promise<void>>();

  /** `onEnded` is also called after a failure. The removal of the topology has then already begun. */
  constructor(
    private readonly parts: EngineParts,
    private readonly onEnded: (topology: HostedTopology) => void,
  ) {}

  /** Sets the topology's `tasks`, unless it has stopped meanwhile. `attempt` decides which failures are retried. */
  begin(topology: HostedTopology, attempt: <T>(work: () => Promise<T>) => Promise<T>): void {
    const services = this.servicesFor(topology);
    const prepare = async (): Promise<void> => {
      topology.directory ??= await this.directoryFor(topology);
      const tasks = await attempt(() => prepareTasks(topology, services));
      if (topology.isLive) topology.tasks = tasks;
    };
    const prepared = prepare().catch((error: unknown) => {
      if (topology.isLive) this.parts.onFailed(topology, asError(error));
    });
    this.latest.set(
      topology,
      prepared.then(() => this.onEnded(topology)),
    );
  }

  forget(topology: HostedTopology): void {
    this.latest.delete(topology);
  }

  allEnded(): Promise<unknown> {
    return Promise.all(this.latest.values());
  }

  private servicesFor(topology: HostedTopology): PrepareServices {
    const { settings, admin, signal, output, sources, changelogs, createReaders } = this.parts;
    const { links, samples, fence, alarm } = this.parts;
    const inputs = new Set(settings.chainsTime ? topology.plan.subtopologies.flatMap((each) => each.sourceTopics) : []);
    const upstream = [...this.latest].filter(([{ plan }]) =>
      plan.subtopologies.some(({ sinkTopics }) => sinkTopics.some((topic) => inputs.has(topic))),
    );
    return {
      settings,
      admin,
      signal,
      output,
      sources,
      changelogs,
      createReaders,
      links,
      samples,
      fencePredecessors: () => fence.before(topology),
      wake: () => alarm.wake(),
      upstreamPrepared: Promise.all(upstream.map(([, prepared]) => prepared)),
    };
  }

  private async directoryFor({ plan, options }: HostedTopology): Promise<StateDirectory | undefined> {
    const { settings, directory } = this.parts;
    const { applicationId, globalStores, subtopologies } = plan;
    if (settings.mode === "application") return directory;
    if (globalStores.length === 0 && subtopologies.every(({ stores }) => stores.length === 0)) return undefined;
    return openStateDirectory({ path: settings.stateDir, applicationId, storage: options.storage });
  }
}

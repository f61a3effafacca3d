import {
  KafkaStreams,
  type RunningTopology,
  type SharedOptions,
  StreamsRuntime,
  type Topology,
  type TopologyOptions,
} from "@moldau/streams";

export interface Part {
  readonly applicationId: string;
  readonly topology: Topology;
  readonly options: TopologyOptions;
}

/** What runs in the process of an instance. Errors are found in the status of the topologies. */
export interface ApplicationProcess {
  readonly topologies: readonly RunningTopology[];
  start(): Promise<unknown>;
  close(): Promise<unknown>;
}

/** One topology runs as `KafkaStreams`, and a chain in a `StreamsRuntime`. */
export function createProcess(parts: readonly Part[], shared: SharedOptions): ApplicationProcess {
  if (parts.length === 1) {
    const { applicationId, topology, options } = parts[0]!;
    const streams = new KafkaStreams(topology, { ...shared, ...options, applicationId });
    return { topologies: [streams], start: () => streams.start().catch(() => {}), close: () => streams.close() };
  }
  const runtime = new StreamsRuntime({ ...shared, groupId: "chain", chainsTime: true });
  const topologies: RunningTopology[] = [];
  const start = async (): Promise<void> => {
    await runtime.start();
    for (const part of parts) topologies.push(runtime.add(part.applicationId, part.topology, part.options));
  };
  return { topologies, start, close: () => runtime.close() };
}

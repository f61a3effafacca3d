// Creates and connects what all topologies of an engine share. The engine opens and closes these parts.
import { type Admin, createPartitionReaders, type GroupMember, LogTruncationError } from "@moldau/client";
import type { StateDirectory } from "@moldau/state-store";
import { newTransactionalId } from "../group/fence-departed";
import { Membership } from "../group/membership";
import { ResultFence } from "../group/result-fence";
import { SharedReader } from "../reading/shared-reader";
import type { RuntimeSettings } from "../settings";
import { Output } from "../tasks/output";
import type { TaskContext } from "../tasks/task-context";
import { Links } from "../time/links";
import { SharedSamples } from "../time/shared-samples";
import { emitWarning, type HostedTopology } from "./hosted-topology";
import type { PrepareServices } from "./prepare-tasks";
import { Processor } from "./processor";
import { Alarm } from "./scheduling";
import { Timeouts } from "./timeouts";

/** A reader that is opened while a fetch waits at the broker is delayed by up to this time. */
const FETCH_WAIT_MS = 100;

interface Given {
  readonly settings: RuntimeSettings;
  readonly admin: Admin;
  /** The state directory of the group. */
  readonly directory: StateDirectory;
  /** Aborted when the engine begins to stop. */
  readonly signal: AbortSignal;
  readonly topologies: ReadonlyMap<string, HostedTopology>;
  /** May be called only after the engine has joined its group. */
  readonly member: () => GroupMember;
  /** Stops one topology with an error. */
  readonly onFailed: (topology: HostedTopology, error: Error) => void;
}

export interface EngineParts extends Given {
  /** Reports a warning that concerns all topologies. */
  readonly warn: TaskContext["warn"];
  /** The processing loop sleeps on it. */
  readonly alarm: Alarm;
  readonly createReaders: PrepareServices["createReaders"];
  readonly samples: SharedSamples;
  readonly links: Links;
  readonly timeouts: Timeouts;
  readonly membership: Membership;
  readonly output: Output;
  readonly sources: SharedReader;
  readonly changelogs: SharedReader;
  readonly fence: ResultFence;
  readonly processor: Processor;
}

export function createEngineParts(given: Given): EngineParts {
  const { settings, admin, directory, signal, topologies, member } = given;
  const { groupId, client, rack, bufferBytesMax: fetchBytesMax } = settings;
  const warn: TaskContext["warn"] = (code, message) =>
    emitWarning(settings.onWarning, { code, applicationId: groupId, message });
  const alarm = new Alarm();
  const wake = (): void => alarm.wake();
  // Traces show a delivery only for the input of tasks.
  const createReaders = (readerGroupId?: string) =>
    createPartitionReaders({
      ...client,
      rack,
      fetchBytesMax,
      maxWaitMs: FETCH_WAIT_MS,
      onReadable: wake,
      groupId: readerGroupId,
      isInspection: readerGroupId === undefined,
      isolation: "read_committed",
      onTruncated(truncation) {
        throw new LogTruncationError(truncation);
      },
    });
  const samples = new SharedSamples(admin);
  const links = new Links(settings.chainsTime);
  const timeouts = new Timeouts(settings);
  const membership = new Membership(settings, () => member().sinceConfirmedMs);
  const output = new Output({
    settings,
    admin,
    timeouts,
    transactionalId: newTransactionalId(groupId, directory.processId),
    directory: directory.path,
    mayWrite: () => membership.mayWrite,
    warn,
  });
  const sources = new SharedReader(() => createReaders(groupId));
  const changelogs = new SharedReader(createReaders);
  const fence = new ResultFence({ groupId, admin, output, signal, topologies });
  const ofProcessor = { ...given, warn, alarm, timeouts, output, sources, changelogs };
  return { ...ofProcessor, createReaders, samples, links, membership, fence, processor: new Processor(ofProcessor) };
}

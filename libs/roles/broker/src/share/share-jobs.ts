// The leader's side of the extension calls `listJobs`, `changeJob` and `changeJobs`. It lists the unfinished records (jobs) of a
// share-partition, cancels them, or ends their delays. `SingleJobs` decides; this file reads the log and waits for writes.
// After each wait, it checks that this broker is still the leader and that the state has not been replaced.
import { KafkaError } from "@moldau/base";
import type { ShareJobsReply, ShareJobsRequest } from "@moldau/contracts";
import { JOB_STATES, type JobAction, type JobOutcome, type JobRange } from "@moldau/extensions";
import { StorageError } from "@moldau/segment-store";
import type { LogPage, Rejection, SharePartition } from "@moldau/share-partition";
import { nowOf } from "./durable-records";
import { LedSharePartition } from "./led-share-partition";
import { readableOffset, readJobFacts } from "./read-page";
import type { ShareHost } from "./share-host";
import type { SharePartitions } from "./share-partitions";

/** These two limits bound the work and the response of one call. The client continues the list at `nextOffset`. */
const PAGES_MAX = 16;
const RANGES_MAX = 1_000;
/** The most batches that one call reads for single jobs. */
const BATCHES_MAX = 256;
/** The action of a request that lists jobs and changes none. */
const LIST = "";

class Rejected extends Error {
  constructor(readonly rejection: Rejection) {
    super(rejection.message);
  }
}

/** The share-partition on which a call works. */
interface Target {
  readonly host: ShareHost;
  readonly led: LedSharePartition;
  /** The states of the records when the call began. */
  readonly records: SharePartition;
}

type Listed = Pick<ShareJobsReply, "ranges" | "nextOffset">;

export async function shareJobs(partitions: SharePartitions, request: ShareJobsRequest): Promise<ShareJobsReply> {
  const reply = {
    errorCode: KafkaError.NONE,
    errorMessage: "",
    outcome: "",
    furtherOutcomes: [],
    ranges: [],
    nextOffset: -1,
  };
  try {
    const { action } = request;
    if (action !== LIST && action !== "cancel" && action !== "run")
      throw invalid("The leader does not know this change of a job.");
    const led = await partitions.load(request.groupId, request);
    if (!(led instanceof LedSharePartition)) throw new Rejected(led);
    const { records } = led;
    if (records === undefined) throw invalid("The group has not started to read the partition.");
    const target = { host: partitions.host, led, records };
    if (action === LIST) return { ...reply, ...(await (request.idHashes.length > 0 ? search : list)(target, request)) };
    const offsets = [request.offset, ...request.furtherJobs.map(({ offset }) => offset)];
    const [outcome, ...furtherOutcomes] = await change(target, action, offsets);
    return { ...reply, outcome: outcome!, furtherOutcomes };
  } catch (error) {
    if (error instanceof Rejected) return { ...reply, errorCode: error.rejection.error, errorMessage: error.message };
    if (!(error instanceof StorageError)) throw error;
    // Retention has passed the offset during the read, and the next attempt starts after it.
    const errorCode = error.code === KafkaError.OFFSET_OUT_OF_RANGE ? KafkaError.OFFSET_NOT_AVAILABLE : error.code;
    return { ...reply, errorCode, errorMessage: error.message };
  }
}

async function list(target: Target, request: ShareJobsRequest): Promise<Listed> {
  const { host, led, records } = target;
  const states = JOB_STATES.filter((state) => request.states.includes(state));
  const max = Math.max(1, Math.min(request.rangesMax, RANGES_MAX));
  const endOffset = readableOffset(led.hosted, led.config.readCommitted);
  const ranges: JobRange[] = [];
  let offset = records.jobs.nextOffset(Math.max(request.offset, led.hosted.logStartOffset), states);
  for (let pages = 0; offset < endOffset && ranges.length < max && pages < PAGES_MAX; pages++) {
    const listed = records.jobs.list(await pageAt(target, offset), { states, max: max - ranges.length }, nowOf(host));
    ranges.push(...listed.ranges);
    offset = listed.nextOffset;
  }
  return {
    ranges,
    nextOffset: offset < endOffset ? offset : -1,
  };
}

/**
 * Lists the jobs whose id has one of the hashes. Jobs below the end of the id index are looked up there. Later ones are read from
 * the log, and added to the index.
 */
async function search(target: Target, request: ShareJobsRequest): Promise<Listed> {
  const { host, led, records } = target;
  const { jobs } = records;
  led.serve();
  const hashes = new Set(request.idHashes.map(({ hash }) => hash));
  const max = Math.max(1, Math.min(request.rangesMax, RANGES_MAX));
  const endOffset = readableOffset(led.hosted, led.config.readCommitted);
  const ranges: JobRange[] = [];
  const add = (offset: number, page: LogPage): void => {
    const job = jobs.at(offset, page, nowOf(host));
    if (job !== undefined && request.states.includes(job.state)) ranges.push(job);
  };
  const fromOffset = Math.max(request.offset, led.hosted.logStartOffset);
  let offset = Math.max(fromOffset, jobs.ids.endOffset);
  let batch: LogPage | undefined;
  const indexed = jobs.ids.find(hashes, fromOffset);
  for (const [index, found] of indexed.entries()) {
    if (ranges.length === max || index === BATCHES_MAX) return { ranges, nextOffset: found };
    if (batch === undefined || found >= batch.endOffset) batch = await pageAt(target, found, oneBatchFor(indexed));
    add(found, batch);
  }
  for (let pages = 0; offset < endOffset && pages < PAGES_MAX; pages++) {
    const page = await pageAt(target, offset, { withIds: true });
    jobs.ids.add(page);
    for (const found of page.ids!.filter(({ hash }) => hashes.has(hash))) {
      if (ranges.length === max) return { ranges, nextOffset: found.offset };
      add(found.offset, page);
    }
    offset = jobs.nextOffset(page.endOffset, JOB_STATES);
  }
  return { ranges, nextOffset: offset < endOffset ? offset : -1 };
}

/**
 * Returns the outcomes of the first jobs, at least one: "done" if the change was made, and otherwise why not: the job is "running", or
 * was already "finished". `offsets` are ascending.
 */
async function change(target: Target, action: JobAction, offsets: readonly number[]): Promise<JobOutcome[]> {
  const { host, led, records } = target;
  const { jobs } = records;
  if (offsets[0]! < 0 || offsets.at(-1)! >= readableOffset(led.hosted, led.config.readCommitted)) {
    throw invalid("The partition has no such offset, or its transaction is still open.");
  }
  // Besides serving fetches, this applies the current log start offset and group settings, on which the next steps depend.
  led.serve();
  const outcomes: JobOutcome[] = [];
  let page: LogPage | undefined;
  let batches = 0;
  for (const offset of offsets) {
    if (offset < led.hosted.logStartOffset) {
      outcomes.push("finished");
      continue;
    }
    // A change beyond the window adds all earlier records to it as unfinished ones, and their number is limited.
    if (!jobs.canReach(offset)) {
      if (outcomes.length > 0) break;
      throw invalid("Too many unfinished jobs come before this one. Try again when fewer are left.");
    }
    if (page === undefined || offset >= page.endOffset) {
      if (batches++ === BATCHES_MAX) break;
      page = await pageAt(target, offset, oneBatchFor(offsets));
    }
    // If the group has a delivery delay, those earlier records must get it first. Otherwise this loop does nothing.
    for (let from = jobs.nextToSchedule(offset); from !== undefined; from = jobs.nextToSchedule(offset)) {
      jobs.scheduleUpTo(await pageAt(target, from), offset, nowOf(host));
      await store(target);
    }
    outcomes.push(jobs.change(action, offset, page, nowOf(host)));
  }
  // Even without a change, only a write shows that this broker is still the leader.
  await store(target);
  const done = offsets.filter((_, index) => outcomes[index] === "done");
  if (action === "cancel" && done.length > 0) {
    const facts = { groupId: led.key.groupId, partition: led.hosted.name, offset: done[0] };
    const { log } = host.context.telemetry;
    if (done.length === 1) log.info(facts, "a job was cancelled");
    else log.info({ lastOffset: done.at(-1), jobs: done.length, ...facts }, "jobs were cancelled");
  }
  return outcomes;
}

/** Such a page has only the batch of its first job, and ends with the last of these ascending offsets. */
function oneBatchFor(offsets: readonly number[]) {
  return { maxBytes: 1, endOffset: offsets.at(-1)! + 1 };
}

async function pageAt(
  target: Target,
  offset: number,
  options: { maxBytes?: number; withIds?: boolean; endOffset?: number } = {},
): Promise<LogPage> {
  const { hosted, config } = target.led;
  const page = await readJobFacts(hosted, { offset, readCommitted: config.readCommitted, ...options });
  checkCurrent(target);
  // The log has no readable batch at this offset yet, and the client retries.
  if (page === undefined) throw new Rejected({ error: KafkaError.OFFSET_NOT_AVAILABLE, message: "" });
  return page;
}

/** Resolves when the share coordinator has stored all changes so far. */
async function store(target: Target): Promise<void> {
  const { led, records } = target;
  records.requestWrite();
  const durable = led.state!.whenDurable();
  // This starts the write.
  led.serve();
  const rejection = await durable;
  if (rejection !== undefined) throw new Rejected(rejection);
  checkCurrent(target);
}

function checkCurrent({ led, records }: Target): void {
  if (led.checkLeader() && led.records === records) return;
  throw new Rejected(led.closedBy ?? { error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: "" });
}

function invalid(message: string): Rejected {
  return new Rejected({ error: KafkaError.INVALID_REQUEST, message });
}

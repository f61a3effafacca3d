// The leader's side of the extension calls `listJobs` and `changeJob`. It lists the unfinished records (jobs) of a
// share-partition, cancels one, or ends its delay. `SingleJobs` decides; this file reads the log and waits for writes.
// After each wait, it checks that this broker is still the leader and that the state has not been replaced.
import { KafkaError } from "@moldau/base";
import type { ShareJobsReply, ShareJobsRequest } from "@moldau/contracts";
import { JOB_STATES, type JobOutcome, type JobRange } from "@moldau/extensions";
import { StorageError } from "@moldau/segment-store";
import type { Rejection, SharePartition } from "@moldau/share-partition";
import { nowOf } from "./durable-records";
import { LedSharePartition } from "./led-share-partition";
import { type Page, readableOffset, readPage } from "./read-page";
import type { ShareHost } from "./share-host";
import type { SharePartitions } from "./share-partitions";

const PAGE_BYTES = 256 * 1024;
/** These two limits bound the work and the response of one call. The client continues the list at `nextOffset`. */
const PAGES_MAX = 16;
const RANGES_MAX = 1_000;
/** The action of a request that lists jobs and changes none. */
const LIST = "";

class Rejected extends Error {
  constructor(readonly rejection: Rejection) {
    super(rejection.message);
  }
}

interface Target {
  readonly host: ShareHost;
  readonly led: LedSharePartition;
  /** The states of the records when the call began. */
  readonly records: SharePartition;
}

export async function shareJobs(partitions: SharePartitions, request: ShareJobsRequest): Promise<ShareJobsReply> {
  const reply = {
    errorCode: KafkaError.NONE,
    errorMessage: "",
    outcome: "",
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
    if (action === LIST) return { ...reply, ...(await list(target, request)) };
    return { ...reply, outcome: await change(target, action, request.offset) };
  } catch (error) {
    if (error instanceof Rejected) return { ...reply, errorCode: error.rejection.error, errorMessage: error.message };
    if (!(error instanceof StorageError)) throw error;
    // Retention has passed the offset during the read, and the next attempt starts after it.
    const errorCode = error.code === KafkaError.OFFSET_OUT_OF_RANGE ? KafkaError.OFFSET_NOT_AVAILABLE : error.code;
    return { ...reply, errorCode, errorMessage: error.message };
  }
}

async function list(target: Target, request: ShareJobsRequest): Promise<Pick<ShareJobsReply, "ranges" | "nextOffset">> {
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

/** Returns "done" if the change was made, and otherwise why not: the job is "running", or was already "finished". */
async function change(target: Target, action: "cancel" | "run", offset: number): Promise<JobOutcome> {
  const { host, led, records } = target;
  const { jobs } = records;
  if (offset < 0 || offset >= readableOffset(led.hosted, led.config.readCommitted)) {
    throw invalid("The partition has no such offset, or its transaction is still open.");
  }
  if (offset < led.hosted.logStartOffset) return "finished";
  // Besides serving fetches, this applies the current log start offset and group settings, on which the next steps depend.
  led.serve();
  // A change beyond the window adds all earlier records to it as unfinished ones, and their number is limited.
  if (!jobs.canReach(offset))
    throw invalid("Too many unfinished jobs come before this one. Try again when fewer are left.");
  // A limit of one byte reads only the batch of the job.
  const page = await pageAt(target, offset, { maxBytes: 1 });
  // If the group has a delivery delay, those earlier records must get it first. Otherwise this loop does nothing.
  for (let from = jobs.nextToSchedule(offset); from !== undefined; from = jobs.nextToSchedule(offset)) {
    jobs.scheduleUpTo(await pageAt(target, from), offset, nowOf(host));
    await store(target);
  }
  const outcome = jobs.change(action, page, nowOf(host));
  // Even without a change, only a write shows that this broker is still the leader.
  await store(target);
  if (outcome === "done" && action === "cancel") {
    host.context.telemetry.log.info(
      { groupId: led.key.groupId, partition: led.hosted.name, offset },
      "a job was cancelled",
    );
  }
  return outcome;
}

/** The batches' bytes are already released; the core needs only their headers and the delays. */
async function pageAt(target: Target, offset: number, { maxBytes = PAGE_BYTES } = {}): Promise<Page> {
  const {
    hosted,
    config: { readCommitted },
  } = target.led;
  const page = await readPage(hosted, {
    offset,
    maxBytes,
    readCommitted,
    withKeys: false,
    // The callback makes the page include delays. Fetches report the malformed ones, so this call need not.
    onMalformedDelay: () => undefined,
  });
  page?.release();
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

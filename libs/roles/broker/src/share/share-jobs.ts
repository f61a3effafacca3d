// Lists the unfinished records of a share-partition, cancels one, or ends its delay.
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
/** Bound the work and the response of one call. The client continues the list. */
const PAGES_MAX = 16;
const RANGES_MAX = 1_000;

class Rejected extends Error {
  constructor(readonly rejection: Rejection) {
    super(rejection.message);
  }
}

interface Target {
  readonly host: ShareHost;
  readonly led: LedSharePartition;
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
    if (action !== "" && action !== "cancel" && action !== "run")
      throw invalid("The leader does not know this change of a job.");
    const led = await partitions.load(request.groupId, request);
    if (!(led instanceof LedSharePartition)) throw new Rejected(led);
    const { records } = led;
    if (records === undefined) throw invalid("The group has not started to read the partition.");
    const target = { host: partitions.host, led, records };
    if (action === "") return { ...reply, ...(await list(target, request)) };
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

async function change(target: Target, action: "cancel" | "run", offset: number): Promise<JobOutcome> {
  const { host, led, records } = target;
  const { jobs } = records;
  if (offset < 0 || offset >= readableOffset(led.hosted, led.config.readCommitted)) {
    throw invalid("The partition has no such offset, or its transaction is still open.");
  }
  if (offset < led.hosted.logStartOffset) return "finished";
  // Applies the log start offset and the group's settings.
  led.serve();
  if (!jobs.canReach(offset))
    throw invalid("Too many unfinished jobs come before this one. Try again when fewer are left.");
  const page = await pageAt(target, offset, 1);
  for (let from = jobs.nextToPass(offset); from !== undefined; from = jobs.nextToPass(offset)) {
    jobs.passOver(await pageAt(target, from), offset, nowOf(host));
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
async function pageAt(target: Target, offset: number, maxBytes = PAGE_BYTES): Promise<Page> {
  const {
    hosted,
    config: { readCommitted },
  } = target.led;
  const page = await readPage(hosted, {
    offset,
    maxBytes,
    readCommitted,
    withKeys: false,
    onMalformedDelay: () => undefined,
  });
  page?.release();
  checkCurrent(target);
  if (page === undefined) throw new Rejected({ error: KafkaError.OFFSET_NOT_AVAILABLE, message: "" });
  return page;
}

async function store(target: Target): Promise<void> {
  const { led, records } = target;
  records.requestWrite();
  const durable = led.state!.whenDurable();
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

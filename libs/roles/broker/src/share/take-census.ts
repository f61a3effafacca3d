// A census counts the waiting and delayed jobs of a share-partition by reading its log. Offsets alone would also count
// transaction markers, aborted records and gaps.
import { StorageError } from "@moldau/segment-store";
import { nowOf } from "./durable-records";
import type { LedSharePartition } from "./led-share-partition";
import { readableOffset, readJobFacts } from "./read-page";
import type { ShareHost } from "./share-host";

/**
 * The first count of a large backlog can take longer than a describe request may wait. The census then continues in the
 * background, for the next request.
 */
const WAIT_MS = 2_000;
/** One census reads no more, so that large records that no member fetches do not keep the disk or the bucket busy. */
const BYTES_MAX = 1024 * 1024 * 1024;

const running = new WeakMap<LedSharePartition, Promise<void>>();

/** Resolves when the census has reached the present end of the log, or after WAIT_MS. */
export async function takeCensus(host: ShareHost, led: LedSharePartition): Promise<void> {
  let isLate = false;
  let timer;
  const late = new Promise<void>((resolve) => {
    timer = host.core.timers.after(WAIT_MS, () => {
      isLate = true;
      resolve();
    });
  });
  // A census in progress may end before the records that the caller has just sent.
  if (running.has(led)) await Promise.race([running.get(led), late]);
  if (!isLate && !running.has(led)) {
    const census = readPages(host, led).finally(() => running.delete(led));
    running.set(led, census);
  }
  await Promise.race([running.get(led), late]);
  timer!.cancel();
}

async function readPages(host: ShareHost, led: LedSharePartition): Promise<void> {
  const { hosted, state } = led;
  if (state === undefined) return;
  // This applies the current log start offset and group settings.
  led.serve();
  const { config } = led;
  const { census } = state.records;
  const isCurrent = () => !state.isClosed && led.config === config;
  const endOffset = readableOffset(hosted, config.readCommitted);
  try {
    for (let bytes = 0; isCurrent() && bytes < BYTES_MAX;) {
      const offset = census.nextOffset();
      if (offset >= endOffset) return;
      const page = await host.censusReads.run(() =>
        readJobFacts(hosted, { offset, readCommitted: config.readCommitted }),
      );
      if (page === undefined || !isCurrent()) return;
      bytes += page.sizeBytes;
      const { latestWrite } = state.records;
      census.read(page, nowOf(host));
      led.serve();
      if (state.records.latestWrite <= latestWrite) continue;
      // This page has changed the stored state. Counting stops if that change cannot be made durable.
      const rejection = await state.whenDurable();
      if (rejection !== undefined) return;
    }
  } catch (error) {
    // Fetches report a log that cannot be read.
    if (!(error instanceof StorageError)) host.log.error({ err: error, ...led.key }, "jobs cannot be counted");
  }
}

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { kafkaErrorName } from "@moldau/base";
import { runTranscript } from "@moldau/e2e-support";
import { JOB_STATES } from "@moldau/extensions";
import { AcknowledgeType } from "./acknowledgements";
import { DeliveryState } from "./durable-state";
import { SharePartition } from "./share-partition";
import { anyRequest, defaultSettings, ModelCoordinator, ModelLog } from "./testing/model-log";

const directory = join(__dirname, "../testdata");
const stateNames = Object.keys(DeliveryState);

function span({ firstOffset, lastOffset }: { firstOffset: number; lastOffset: number }): string {
  return firstOffset === lastOffset ? `${firstOffset}` : `${firstOffset}-${lastOffset}`;
}

/** "3-5" or "3". */
function spanOf(text: string): { firstOffset: number; lastOffset: number } {
  const [firstOffset, lastOffset] = text.split("-").map(Number);
  return { firstOffset: firstOffset!, lastOffset: lastOffset ?? firstOffset! };
}

function offsetsOf(text: string | undefined): number[] {
  return text?.split(",").map(Number) ?? [];
}

/** "a" and "a2" are sessions of one member. */
function memberOf(holder: string): string {
  return holder[0]!;
}

function newSession(): (command: string, args: Map<string, string>) => string {
  const now = { monotonicMs: 0, wallMs: 0 };
  const [log, coordinator] = [new ModelLog(), new ModelCoordinator()];
  let settings = defaultSettings;
  let records = new SharePartition(coordinator.state, settings, now);

  const commands: Record<
    string,
    (args: Map<string, string>, number: (name: string, fallback?: number) => number) => string | void
  > = {
    set(args) {
      settings = { ...settings, ...Object.fromEntries([...args].map(([key, value]) => [key, JSON.parse(value)])) };
      records.configure(settings);
    },
    append(args, number) {
      const keys = [...(args.get("keys") ?? "-".repeat(number("records", 1)))].map((key) =>
        key === "-" ? NaN : key.charCodeAt(0),
      );
      const batch = {
        isDeliverable: !args.has("aborted") && !args.has("marker"),
        maxTimestamp: number("timestamp", now.wallMs),
      };
      if (args.has("delay")) {
        const lastOffset = log.endOffset + keys.length - 1;
        log.delays.push({ firstOffset: log.endOffset, lastOffset, notBeforeMs: now.wallMs + number("delay") });
      }
      for (let i = 0; i < number("batches", 1); i++) log.append(keys, batch);
    },
    compact: (_, number) => void (log.batches = log.batches.filter(({ baseOffset }) => baseOffset !== number("batch"))),
    "log-start": (_, number) => `${records.onLogStartOffset(number("offset"))} lost`,
    retention(_, number) {
      const expired = { fromOffset: 0, endOffset: number("below", log.endOffset), retentionMs: number("ms", Infinity) };
      return `continue at ${records.failExpired(expired, log.page(records.nextWaiting(0)), now)}`;
    },
    fetch(args, number) {
      const holder = args.get("by")!;
      const member = memberOf(holder);
      const reclaim = args.has("reclaim") ? { member, offsets: offsetsOf(args.get("reclaim")) } : undefined;
      const worker = args.has("worker") ? { takesSuspect: true, extraLockMs: number("extra", 0), reclaim } : undefined;
      const offset = records.nextOffset(0, worker);
      if (offset === undefined) return "nothing";
      const limits = {
        maxRecords: number("max", 500),
        maxBytes: number("bytes", Infinity),
        batchSize: number("batchSize", 500),
        isRecordLimit: args.has("exact"),
      };
      const request = { ...anyRequest, ...limits, holder, member, worker, readableOffset: log.endOffset };
      const { ranges } = records.acquire(request, log.page(offset), now);
      return ranges.map((range) => `${span(range)} (attempt ${range.deliveryCount})`).join(", ") || "nothing";
    },
    ack(args) {
      const batches = [...args]
        .filter(([key]) => !["by", "alone", "later"].includes(key))
        .map(([key, types]) => ({
          ...spanOf(key),
          runsAlone: args.has("alone"),
          ...(args.has("later") && { keepsAttempt: true, delayMs: Number(args.get("later")) }),
          types: types.split(",").map((type) => AcknowledgeType[type as "gap"] ?? 9),
        }));
      const rejection = records.acknowledge(args.get("by")!, batches, now);
      return rejection && `${kafkaErrorName(rejection.error)}: ${rejection.message}`;
    },
    jobs() {
      const page = log.page(records.startOffset);
      const { ranges } = records.jobs.list(page, { states: JOB_STATES, max: 100 }, now);
      return (
        ranges
          .map((range) => `${span(range)} ${range.state}${range.dueMs < 0 ? "" : ` until ${range.dueMs}`}`)
          .join(", ") || "no jobs"
      );
    },
    change(args) {
      const [[action, text]] = [...args] as [["cancel" | "run", string]];
      const passed = records.jobs.nextToSchedule(Number(text));
      if (passed !== undefined) records.jobs.scheduleUpTo(log.page(passed), Number(text), now);
      return records.jobs.change(action, Number(text), log.page(Number(text)), now);
    },
    close: (args) =>
      records.release(
        (holder) => holder === args.get("by"),
        args.has("gateway") ? "gateway gone" : args.has("lost") ? "lost" : "closed",
        now,
      ),
    forget(args) {
      const holder = args.get("by")!;
      records.releaseForgotten({ holder, member: memberOf(holder) }, new Set(offsetsOf(args.get("except"))), now);
    },
    wait(_, number) {
      now.monotonicMs += number("ms");
      now.wallMs += number("ms");
      const expired = records.dueMs <= now.monotonicMs ? records.expire(now) : 0;
      return expired > 0 ? `${expired} locks expired` : "";
    },
    write() {
      const write = records.takeWrite(now);
      if (write === undefined) return "nothing to write";
      coordinator.write(write);
      records.onWritten(write);
      const batches = write.batches.map(
        (batch) =>
          `; ${span(batch)} ${stateNames[batch.deliveryState]} after ${batch.deliveryCount}${batch.notBeforeMs > 0 ? `, not before ${batch.notBeforeMs}` : ""}${batch.member ? `, locked by ${batch.member}` : ""}`,
      );
      return `write: start ${write.startOffset}, complete ${write.deliveryCompleteCount}${batches.join("")}`;
    },
    "new-leader"() {
      now.monotonicMs += 1_000_000;
      records = new SharePartition(coordinator.state, settings, now);
    },
    "dead-letters"(args) {
      const letters = records.deadLetters(100);
      if (args.has("written")) for (const { offset } of letters) records.onDeadLetterWritten(offset);
      return `dead letters: ${letters.map((each) => `${each.offset} ${each.isRejected ? "rejected" : "exhausted"}`).join(", ") || "none"}`;
    },
    show() {
      const ranges = records.ranges.map(
        (range) => `; ${span(range)} ${range.state}${range.holder && ` by ${range.holder}`}`,
      );
      return `start ${records.startOffset}, end ${records.endOffset}${ranges.join("")}`;
    },
  };
  return (command, args) => commands[command]!(args, (name, fallback) => Number(args.get(name) ?? fallback)) ?? "";
}

it.each(readdirSync(directory))("%s", (name) => runTranscript(join(directory, name), newSession()));

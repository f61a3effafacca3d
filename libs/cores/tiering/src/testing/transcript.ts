import { TopicConfig } from "@moldau/config-keys";
import { type LocalLog, type LocalSegment, relationTo } from "../local-log";
import {
  claimed,
  emptied,
  epochAt,
  extentAt,
  fencingOf,
  type Manifest,
  type ManifestMode,
  remoteSizeOf,
  type RemoteSegment,
  withLogStart,
  withPage,
  withSegment,
} from "../manifest";
import { localStartAfterRetention, logStartAfterRetention } from "../retention";
import { readTierSettings } from "../settings";
import { nextUpload } from "../uploads";

const SEGMENTS_PER_PAGE = 2;
const RECORD_BYTES = 10;

/**
 * Runs a transcript of testdata/. Each line that begins with `>` is a command, and is followed by its output. Returns
 * the transcript with the actual output. A record has 10 bytes, and its timestamp is its offset.
 */
export function runTranscript(transcript: string): string {
  const leader = new Leader();
  return transcript
    .split("\n")
    .flatMap((line) => {
      if (!line.startsWith("> ")) return line.startsWith("#") || line === "" ? [line] : [];
      const [command, ...words] = line.slice(2).split(" ");
      return [line, ...leader.run(command!, new Map(words.map((word) => word.split("=") as [string, string])))];
    })
    .join("\n");
}

class Leader {
  readonly #config = new Map<string, string>();
  readonly #pages = new Map<string, readonly RemoteSegment[]>();
  #manifest!: Manifest;
  #log: LocalLog = logOf(new Map([["segments", "0,0"]]));
  #nowMs = 0;

  run(command: string, args: ReadonlyMap<string, string>): string[] {
    const number = (name: string, otherwise = 0) => Number(args.get(name) ?? otherwise);
    this.#nowMs = number("now", this.#nowMs);
    switch (command) {
      case "config":
        for (const [key, value] of args) this.#config.set(key, value);
        return [];
      case "log":
        this.#log = logOf(args);
        return [];
      case "claim": {
        const claimant = {
          ...{ topic: "t", partition: 0, mode: (args.get("mode") ?? "tiered") as ManifestMode, nowMs: this.#nowMs },
          ...{ generation: number("generation"), leaderEpoch: number("epoch"), metadataOffset: number("metadata") },
          logStartOffset: this.#log.logStartOffset,
        };
        const fencing = this.#manifest && fencingOf(this.#manifest, claimant);
        if (fencing) return [`fenced: ${fencing}`];
        this.#manifest = claimed(this.#manifest, claimant);
        return [`claim ${this.#manifest.claim.number}, ${this.#described()}`];
      }
      case "upload":
        return [...this.#uploads(), this.#described()];
      case "retain":
        return this.#retain();
      case "delete-records":
        this.#raise(number("offset"));
        return [this.#described()];
      case "compare": {
        const log = { logStartOffset: number("start"), logEndOffset: number("end") };
        return [relationTo(this.#manifest, { ...log, epochForOffset: () => number("epoch") })];
      }
      default:
        throw new Error(`unknown command ${command}`);
    }
  }

  get #settings() {
    // A transcript has no retention unless it sets one.
    return readTierSettings(
      new TopicConfig((key) => this.#config.get(key) ?? (key === "retention.ms" ? "-1" : undefined)),
    );
  }

  *#uploads(): Generator<string> {
    for (;;) {
      const upload = nextUpload(this.#manifest, this.#log, { settings: this.#settings, nowMs: this.#nowMs });
      if (upload?.kind === "recopy") {
        this.#manifest = { ...emptied(this.#manifest, 0), cleanOffset: this.#log.cleanOffset };
        this.#append(0, this.#log.lastStableOffset);
      }
      if (upload?.kind !== "range") return upload && (yield upload.kind);
      yield `upload ${upload.from}-${upload.to}`;
      this.#append(upload.from, upload.to);
    }
  }

  #append(from: number, to: number): void {
    const { segments, claim } = this.#manifest;
    if (segments.length >= SEGMENTS_PER_PAGE) {
      this.#pages.set(segments[0]!.name, segments);
      this.#manifest = withPage(this.#manifest, segments[0]!.name);
    }
    const segment = { ...segmentOf(from, to), name: String(from), uploadedMs: this.#nowMs };
    const epochs = [{ epoch: claim.leaderEpoch, startOffset: from }];
    this.#manifest = withSegment(this.#manifest, { segment, epochs });
  }

  #retain(): string[] {
    const { local, total } = this.#settings;
    const nowMs = this.#nowMs;
    for (let before = -1; before < this.#manifest.logStartOffset;) {
      before = this.#manifest.logStartOffset;
      const oldest = this.#around(before);
      this.#raise(logStartAfterRetention(this.#manifest, this.#log, { oldest, limits: total, nowMs }));
    }
    const localStart = localStartAfterRetention(this.#manifest, this.#log, { limits: local, nowMs });
    return [`local start ${Math.max(localStart, this.#manifest.logStartOffset)}`, this.#described()];
  }

  #raise(offset: number): void {
    this.#manifest = withLogStart(this.#manifest, offset, this.#around(offset));
  }

  #around(offset: number): readonly RemoteSegment[] {
    const page = extentAt(this.#manifest.pages, offset);
    return page ? this.#pages.get(page.name)! : this.#manifest.segments;
  }

  #described(): string {
    const manifest = this.#manifest;
    const { mode, logStartOffset, endOffset, pages, segments } = manifest;
    const parts = [
      ...pages.map((page) => `page(${page.baseOffset}-${page.endOffset})`),
      ...segments.map((segment) => `${segment.baseOffset}-${segment.endOffset}`),
    ];
    if (parts.length === 0) return `${mode}: empty at ${endOffset}`;
    const epochs = `epochs ${epochAt(manifest, logStartOffset)} to ${epochAt(manifest, endOffset)}`;
    return `${mode} from ${logStartOffset}: ${parts.join(" ")}; ${remoteSizeOf(manifest)} bytes, ${epochs}`;
  }
}

function segmentOf(baseOffset: number, endOffset: number): LocalSegment {
  const sizeBytes = (endOffset - baseOffset) * RECORD_BYTES;
  return { baseOffset, endOffset, sizeBytes, maxTimestamp: endOffset - 1, modifiedMs: endOffset - 1 };
}

/** `segments` lists their base offsets, and then the log end offset. */
function logOf(args: ReadonlyMap<string, string>): LocalLog {
  const offsets = args.get("segments")!.split(",").map(Number);
  const highWatermark = Number(args.get("committed") ?? offsets.at(-1));
  return {
    logStartOffset: offsets[0]!,
    highWatermark,
    lastStableOffset: Number(args.get("stable") ?? highWatermark),
    cleanOffset: Number(args.get("compacted") ?? 0),
    segments: offsets.slice(1).map((endOffset, i) => segmentOf(offsets[i]!, endOffset)),
  };
}

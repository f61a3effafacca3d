import { parseArgs } from "node:util";
import { wholeNumber } from "../options";

export const usage = `Usage: npm run bench -- tiering [options]

Measures the goals of tiered storage, with MinIO on the same machine. It needs Linux, and minio on PATH.

  --parts LIST   produce, directory, history, join, open (default: all)
  --scale N      produce, directory and history move N GiB (default 1); each needs 3 GiB in TMPDIR
  --rounds N     default 5
  --smoke        one brief round, to test the benchmark itself

Examples:
  npm run bench -- tiering --parts produce,history --rounds 3
  npm run bench -- tiering --parts history --scale 10 --rounds 1`;

export const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "produce,directory,history,join,open" },
    scale: { type: "string", default: "1" },
    rounds: { type: "string", default: "5" },
    smoke: { type: "boolean", default: false },
    help: { type: "boolean", short: "h" },
  },
});

export const MIB = 1024 * 1024;
export const isSmoke = values.smoke;
export const ROUNDS = isSmoke ? 1 : wholeNumber("--rounds", values.rounds, 1);
/** At least four times the default cache, so that each pass over the history downloads everything again. */
export const BYTES = (isSmoke ? 32 : 1024 * wholeNumber("--scale", values.scale, 1)) * MIB;
export const SEGMENT_BYTES = (isSmoke ? 2 : 64) * MIB;

import { parseArgs } from "node:util";
import { type Finding, fuzz, type FuzzReport } from "./fuzz";

const HELP = `Feeds valid, damaged and deliberately expensive frames to every decoder.

Covers requests, responses and their headers in every version, log records, record batches, and messages between roles. A decoder has
to read valid frames, may refuse damaged ones only with its own error, and has limits for CPU time and memory per byte.

  npm run verify -- fuzz                                  a million frames with a random seed
  npm run verify -- fuzz --frames 10000000 --seed 7       ten million frames with seed 7
  npm run verify -- fuzz --seed 7 --from 41233 --frames 1 repeats one frame

Options
  --frames N   number of frames (default 1000000)
  --seed S     seed of the frames (default: random; it is printed)
  --from F     number of the first frame (default 0)
  --help       this text
Exit status: 0 no fault found, 1 a decoder showed a fault, 2 invalid arguments.
`;

const PROGRESS_MS = 5_000;

function wholeNumber(name: string, text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\d{1,10}$/.test(text)) throw new Error(`--${name} ${text} is not a whole number, e.g. --${name} 1000`);
  return Number(text);
}

function readOptions(): { seed: number; from: number; frames: number } | undefined {
  const { values } = parseArgs({
    options: {
      frames: { type: "string" },
      seed: { type: "string" },
      from: { type: "string" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  return {
    seed: wholeNumber("seed", values.seed, Math.floor(Math.random() * 1_000_000)),
    from: wholeNumber("from", values.from, 0),
    frames: wholeNumber("frames", values.frames, 1_000_000),
  };
}

function describeReport({ frames, bytes, decoders, accepted, refused, worst, decodeMs }: FuzzReport): string {
  const number = (value: number) => value.toLocaleString("en-US", { maximumFractionDigits: 1 });
  return [
    `${number(frames)} frames, ${number(bytes)} bytes, ${decoders} decoders: ${number(accepted)} read, ${number(refused)} refused`,
    `${number((decodeMs * 1000) / frames)} µs per frame in the decoders; at most ${number(worst.bytesPerByte)} bytes of memory per byte of a frame (${worst.target})`,
  ].join("\n");
}

function describeFinding({ frame, target, problem, bytes, error }: Finding, seed: number): string {
  const hex = bytes.subarray(0, 200).toString("hex");
  return [
    `\n${target} ${problem}.`,
    ...(error === undefined ? [] : [error instanceof Error ? (error.stack ?? error.message) : String(error)]),
    `frame of ${bytes.length} bytes: ${hex}${bytes.length > 200 ? "…" : ""}`,
    `\nRepeat with: npm run verify -- fuzz --seed ${seed} --from ${frame} --frames 1`,
  ].join("\n");
}

function main(): number {
  let options: ReturnType<typeof readOptions>;
  try {
    options = readOptions();
  } catch (error) {
    console.error(`${(error as Error).message}\n\nsee npm run verify -- fuzz --help`);
    return 2;
  }
  if (options === undefined) {
    console.log(HELP);
    return 0;
  }
  const { seed, frames } = options;
  console.log(`seed ${seed}`);
  // Most frames are refused, and capturing a stack for each error would take longer than decoding.
  if (frames > 1) Error.stackTraceLimit = 0;
  let told = Date.now();
  const progress = (done: number) => {
    if (Date.now() - told < PROGRESS_MS) return;
    told = Date.now();
    console.log(`${done.toLocaleString("en-US")} of ${frames.toLocaleString("en-US")} frames`);
  };
  const report = fuzz({ ...options, progress });
  console.log(describeReport(report));
  if (report.finding === undefined) return 0;
  console.error(describeFinding(report.finding, seed));
  return 1;
}

process.exitCode = main();

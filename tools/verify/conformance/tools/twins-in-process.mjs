// Runs Moldau's versions of Kafka's tools in this process, for specs.
import { realTerminal } from "../../../../apps/cli/src/terminal/real-terminal";
import { run } from "../../../../apps/cli/src/run";

/** Shared, since each new one would add listeners to this process's streams. */
const shared = realTerminal();

/** Runs one tool with its own streams; the `start` function of a runner for `play`. */
export function start({ tool, args, stdin = "", timeoutMs }) {
  const said = { stdout: "", stderr: "" };
  const interruption = new AbortController();
  const capture = (name) => ({
    isTerminal: false,
    gone: new AbortController().signal,
    stream: undefined,
    write: async (chunk) => {
      said[name] += Buffer.from(chunk).toString();
    },
  });
  const terminal = {
    ...shared,
    env: {},
    input: {
      isTerminal: false,
      sizeBytes: undefined,
      async *chunks() {
        yield Buffer.from(stdin);
      },
    },
    output: capture("stdout"),
    notes: capture("stderr"),
    interrupted: () => interruption.signal,
  };
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => interruption.abort(), timeoutMs);
  const finished = run([tool, ...args], terminal)
    .then((code) => ({ ...said, code: String(code) }))
    .finally(() => clearTimeout(timer));
  return { finished, stop: () => interruption.abort() };
}

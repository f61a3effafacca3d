import {
  describeError,
  examples,
  isKafkaClientError,
  type Output,
  printable,
  type Session,
  showTime,
  wholeNumber,
} from "@moldau/admin-kit";
import type { ClientList } from "@moldau/extensions";
import type { Command } from "commander";
import { addClientOptions, type ClientOptions, listClients, queryOf } from "../clients/client-query";
import { activityLines, totalsLine } from "../clients/client-text";

type Options = ClientOptions & { interval: number; count?: number };

/** The lines of a view that is not written to a terminal. */
const HEIGHT = 60;

// Source: XTerm Control Sequences. Without wrapping, the terminal cuts long lines.
const ENTER_SCREEN = "\x1b[?1049h\x1b[?25l\x1b[?7l";
const LEAVE_SCREEN = "\x1b[?7h\x1b[?25h\x1b[?1049l";
const HOME = "\x1b[H";
const CLEAR_LINE = "\x1b[2K";
const CLEAR_BELOW = "\x1b[J";

export function top(program: Command, session: Session): void {
  addClientOptions(program.command("top"))
    .description("watch the busiest nodes, topics, groups and clients")
    .option("--interval <seconds>", "seconds between updates", wholeNumber("--interval", 1), 2)
    .option(
      "--count <n>",
      "print this many updates and exit; default: run until interrupted",
      wholeNumber("--count", 1),
    )
    .addHelpText(
      "after",
      examples([
        ["moldau top", "until Ctrl-C"],
        ["moldau top --topic orders --sort requests", "the clients of one topic"],
        ["moldau top --count 1 --output json", "one object per line"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

async function run(session: Session, options: Options): Promise<void> {
  const { terminal } = session;
  const { output } = terminal;
  const { interval, count = Infinity } = options;
  const isText = session.settings().output === "table";
  const isLive = isText && output.isTerminal && count === Infinity;
  const stopped = AbortSignal.any([terminal.interrupted(), output.gone]);
  const height = () => (isLive ? sizeOf(output).rows || HEIGHT : HEIGHT);
  await session.withAdmin(async (admin) => {
    const read = () => listClients(admin, { ...queryOf(options), limit: height(), activity: true });
    let list = await read();
    let problems: string[] = [];
    if (isLive) await output.write(Buffer.from(ENTER_SCREEN));
    try {
      for (let shown = 1; !stopped.aborted; shown++) {
        const timeMs = terminal.wallMs();
        if (!isText) await output.write(`${JSON.stringify({ timeMs, ...list })}\n`);
        else if (isLive) await output.write(screenOf(await linesOf(list, problems, timeMs, height()), output));
        else await output.write(`${(await linesOf(list, problems, timeMs, HEIGHT)).join("\n")}\n\n`);
        if (shown >= count) return;
        await terminal.sleep(interval * 1000, stopped);
        if (stopped.aborted) return;
        try {
          [list, problems] = [await read(), []];
        } catch (error) {
          // A live view is most needed while the cluster is in trouble.
          if (!isLive || !isKafkaClientError(error) || !error.retriable) throw error;
          problems = [`These figures are out of date: ${describeError(error)}`];
        }
      }
    } finally {
      if (isLive) await output.write(Buffer.from(LEAVE_SCREEN));
    }
  });
}

async function linesOf(list: ClientList, problems: string[], timeMs: number, height: number): Promise<string[]> {
  const warnings = [...problems, ...list.gaps].map((text) => `warning: ${printable(text)}`);
  const head = [`${showTime(timeMs)}  ${totalsLine(list)}`, ...warnings];
  return [...head, ...(await activityLines(list, height - head.length))].slice(0, height);
}

/** The tables have escaped the clients' names. Bytes are written as they are, so the control sequences take effect. */
function screenOf(lines: readonly string[], output: Output): Buffer {
  const width = sizeOf(output).columns || Infinity;
  const shown = lines.map((line) => CLEAR_LINE + [...line].slice(0, width - 1).join(""));
  return Buffer.from(HOME + shown.join("\n") + CLEAR_BELOW);
}

function sizeOf({ stream }: Output): { rows?: number; columns?: number } {
  return (stream as NodeJS.WriteStream | undefined) ?? {};
}

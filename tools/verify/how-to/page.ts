// Reads the steps of a page, and compares what a command prints with what the page shows.
export interface Command {
  /** Empty for the operator's own. */
  machine: string;
  line: string;
  status: number;
  shown: string[];
}

export type Step = Command | { event: string };

export function stepsOf(page: string): Step[] {
  const parts = page.matchAll(/<!-- event: (.*?) -->|(<!-- for each node -->\s*)?```console\n(.*?)```/gs);
  return [...parts].flatMap(([, event, forEach, block]): Step[] => {
    if (event) return [{ event }];
    return forEach
      ? [1, 2, 3].flatMap((id) => commandsOf(block!.replace(/(?<=node[- ])1/g, `${id}`)))
      : commandsOf(block!);
  });
}

function commandsOf(block: string): Command[] {
  return block.split(/^(?=[\w-]*\$ )/m).map((text) => {
    const [, machine, line, output] = /^([\w-]*)\$ ([^\n]*<<END\n.*?\nEND|[^\n]*)\n(.*)$/s.exec(text)!;
    const status = Number(/# exit status (\d+)$/.exec(line!)?.[1] ?? 0);
    return { machine: machine!, line: line!, status, shown: output!.split("\n").filter(Boolean) };
  });
}

/** The first of the shown lines that the output lacks, in their order. The width of spaces does not matter. */
export function missingLine(shown: readonly string[], output: string): string | undefined {
  const plain = (line: string): string => line.trim().replace(/\s+/g, " ");
  const rest = output.split("\n").map(plain);
  return shown.find((line) => {
    const pattern = new RegExp(`^${plain(line).split("…").map(RegExp.escape).join(".*")}$`);
    return rest.splice(0, rest.findIndex((each) => pattern.test(each)) + 1).length === 0;
  });
}

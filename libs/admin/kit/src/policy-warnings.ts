import type { ClientEvent } from "@moldau/client";
import type { Terminal } from "./terminal/terminal";
import { printable } from "./terminal/text-table";

/** A client's `onEvent` that prints each warning once, since a command may validate a change before it makes it. */
export function printPolicyWarnings({ notes }: Pick<Terminal, "notes">): (event: ClientEvent) => void {
  const printed = new Set<string>();
  return (event) => {
    if (event.type !== "policy-warning") return;
    const line = printable(`warning: ${event.topic && `topic ${event.topic}: `}${event.message}`);
    if (!printed.has(line)) void notes.write(`${line}\n`);
    printed.add(line);
  };
}

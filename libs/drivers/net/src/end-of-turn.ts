// The end of a turn of the event loop, in two steps: work that was gathered, then the writes that it causes. With `setImmediate` alone,
// those writes would wait for the end of the next turn, while their receiver may have nothing to do.

/** Defined while work is waiting or running. */
let writes: (() => void)[] | undefined;

export function workAtEndOfTurn(work: () => void): void {
  setImmediate(work);
  if (writes !== undefined) return;
  writes = [];
  setImmediate(runWrites);
}

export function writeAtEndOfTurn(write: () => void): void {
  if (writes === undefined) setImmediate(write);
  else writes.push(write);
}

function runWrites(): void {
  const due = writes!;
  writes = undefined;
  for (const write of due) write();
}

// A turn is one event-loop iteration. Its end has two steps: the deferred work runs, and then the writes that it causes. With
// `setImmediate` alone, those writes would wait for the end of the next turn, while their receiver may have nothing to do.

/** The writes that follow the deferred work; undefined while no work is waiting or running. */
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

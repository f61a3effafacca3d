import { timerMs } from "@moldau/base";

const FIRST_NOTICE_MS = 10_000;
const NOTICE_MS = 30_000;
const REASONS_MAX = 3;

interface Waiting {
  notReady(): Promise<readonly string[]> | readonly string[];
  /** Receives a line that says what a long start is waiting for. */
  report(text: string): void;
}

/** Reports the reasons of a long start until there are none, or until the returned function is called. */
export function reportWaiting(waiting: Waiting): () => void {
  let isOver = false;
  const checkIn = (ms: number): void => void setTimeout(() => void check(), timerMs(ms)).unref();
  const check = async (): Promise<void> => {
    const reasons = isOver ? [] : await waiting.notReady();
    if (isOver || reasons.length === 0) return;
    const more = reasons.length > REASONS_MAX ? `; and ${reasons.length - REASONS_MAX} more` : "";
    waiting.report(`waiting: ${reasons.slice(0, REASONS_MAX).join("; ")}${more}`);
    checkIn(NOTICE_MS);
  };
  checkIn(FIRST_NOTICE_MS);
  return () => void (isOver = true);
}

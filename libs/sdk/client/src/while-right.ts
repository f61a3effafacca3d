import { timerMs } from "@moldau/base";

export interface Watch {
  /** How long an answer may take before anybody else is asked. */
  patienceMs: number;
  /** Asks the cluster whether the request is still at the right node. */
  isRight(): Promise<boolean>;
  /** Makes the request reject. */
  giveUp(): void;
}

/**
 * Waits for an answer, and meanwhile looks from time to time whether it is still worth waiting for: the connections of a frozen process, or of
 * a machine that lost its power, stay open, and others take over its work long before a time limit ends.
 */
export async function whileRight<T>(answer: Promise<T>, { patienceMs, isRight, giveUp }: Watch): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  const look = async (): Promise<void> => {
    // While nobody knows, it may be the right one.
    const right = await isRight().catch(() => true);
    if (isOver) return;
    if (right) timer = setTimeout(() => void look(), timerMs(patienceMs));
    else giveUp();
  };
  timer = setTimeout(() => void look(), timerMs(patienceMs));
  try {
    return await answer;
  } finally {
    isOver = true;
    clearTimeout(timer);
  }
}

import { timerMs } from "@moldau/base";

export interface ResponsibilityCheck {
  /** How long to wait for the response before each check. */
  checkIntervalMs: number;
  /** Checks with the cluster whether the node is still the leader or coordinator for the request. */
  isResponsible(): Promise<boolean>;
  /** Makes the request reject. */
  giveUp(): void;
}

/**
 * Waits for a response, and periodically checks that the node is still responsible for the request. Connections to a
 * frozen process or a powered-off machine stay open, and other nodes take over long before the request times out.
 */
export async function whileResponsible<T>(
  response: Promise<T>,
  { checkIntervalMs, isResponsible, giveUp }: ResponsibilityCheck,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  const check = async (): Promise<void> => {
    // If the check itself fails, keep waiting.
    const responsible = await isResponsible().catch(() => true);
    if (isOver) return;
    if (responsible) timer = setTimeout(() => void check(), timerMs(checkIntervalMs));
    else giveUp();
  };
  timer = setTimeout(() => void check(), timerMs(checkIntervalMs));
  try {
    return await response;
  } finally {
    isOver = true;
    clearTimeout(timer);
  }
}

// The share group of `npm run verify -- chaos --share`, as the run and its clients know it.
export const SHARE_GROUP = "chaos-share";
export const SHARE_LOCK_MS = 15_000;
export const DEAD_LETTER_TOPIC = "dlq.chaos-share";

import type { Consumer } from "../api";

/** Consumers whose records a loop takes ahead: their positions do not tell what was handled. */
export const looping = new WeakSet<Consumer>();

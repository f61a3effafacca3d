/**
 * A loopback port that is free now, for a server that cannot use port 0. No outgoing connection takes it while the
 * server is stopped.
 */
export function freePort(): Promise<number>;

/** Several different ports of that kind. They need not be consecutive. */
export function freePorts(count: number): Promise<number[]>;

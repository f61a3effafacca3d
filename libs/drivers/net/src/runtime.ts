/** Bun and Deno imitate some of Node's private parts, with the same names and other behavior. They get the public API. */
export const isNode = process.versions["bun"] === undefined && process.versions["deno"] === undefined;

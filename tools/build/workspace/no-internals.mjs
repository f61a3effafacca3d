const SOCKET_PARTS = new Set([
  "_handle",
  "_host",
  "_parent",
  "_sharedCreds",
  "_tlsError",
  "_tlsOptions",
  "_wrapHandle",
  "kBuffer",
  "kBufferCb",
  "kBufferGen",
  "useUserBuffer",
  "verifyError",
  "writeQueueSize",
]);

/** An ESLint rule. Private parts of Node and flags of V8 can change in any version, so each kind has one module with a spec. */
export const noInternals = {
  create(context) {
    const check = (node, name) => {
      if (SOCKET_PARTS.has(name))
        context.report({ node, message: "Use private parts of Node only in node-internals.ts and zlib-internals.ts." });
      else if (name === "setFlagsFromString")
        context.report({ node, message: "Set flags of V8 only in libs/drivers/threads/src/v8-flags.ts." });
    };
    return {
      "Identifier.property, Identifier.key, Identifier.imported": (node) => check(node, node.name),
      Literal: (node) => check(node, node.value),
    };
  },
};

// What makes the package's libraries work inside an application: under its fake timers, and in its bundle.
import type { BuildOptions, Plugin } from "esbuild";
import { isBuiltin } from "node:module";
import { join } from "node:path";

const runtime = join(__dirname, "runtime");
const BUILTIN = "builtin";

/** A bundle that is an ES module has no `require`, and esbuild does not turn the calls in its inputs into imports. */
const builtins: Plugin = {
  name: BUILTIN,
  setup(build) {
    build.onResolve({ filter: /^(node:)?[a-z_0-9]+(\/[a-z]+)?$/ }, ({ path, namespace }) => {
      if (!isBuiltin(path)) return undefined;
      if (namespace === BUILTIN) return { path, external: true };
      return { path: path.startsWith("node:") ? path : `node:${path}`, namespace: BUILTIN };
    });
    build.onLoad({ filter: /./, namespace: BUILTIN }, ({ path }) => ({
      contents: `try { module.exports = require("${path}"); } catch { module.exports = process.getBuiltinModule("${path}"); }`,
    }));
  },
};

const realTimersPromises: Plugin = {
  name: "real-timers-promises",
  setup(build) {
    const path = join(runtime, "real-timers-promises.ts");
    build.onResolve({ filter: /^node:timers\/promises$/ }, ({ importer, namespace }) =>
      importer === path || namespace === BUILTIN ? undefined : { path },
    );
  },
};

export type Embedding = Required<Pick<BuildOptions, "inject" | "plugins">>;

/** For third-party modules, which the libraries load too. */
export const embeddedModules: Embedding = { inject: [join(runtime, "real-time.ts")], plugins: [builtins] };

/** For sources of this repository. */
export const embeddedSources: Embedding = {
  inject: [...embeddedModules.inject, join(runtime, "own-file.ts")],
  plugins: [realTimersPromises, builtins],
};

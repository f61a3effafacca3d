// What makes the package's libraries work inside an application: under its fake timers, and in its bundle.
import type { BuildOptions, Plugin } from "esbuild";
import { isBuiltin } from "node:module";
import { join } from "node:path";

const runtime = join(__dirname, "runtime");
const BUILTIN = "builtin";

/**
 * An expression for one of Node's modules. A bundle that is an ES module has no `require`, and esbuild does not turn the calls in its
 * inputs into imports. Outside a bundle, `require` lets instrumentation see the module.
 */
export function builtinModule(name: string): string {
  return `(module.filename ? require("${name}") : process.getBuiltinModule("${name}"))`;
}

const builtins: Plugin = {
  name: BUILTIN,
  setup(build) {
    build.onResolve({ filter: /^(node:)?[a-z_0-9]+(\/[a-z]+)?$/ }, ({ path, namespace }) => {
      if (!isBuiltin(path)) return undefined;
      if (namespace === BUILTIN) return { path, external: true };
      return { path: path.startsWith("node:") ? path : `node:${path}`, namespace: BUILTIN };
    });
    build.onLoad({ filter: /./, namespace: BUILTIN }, ({ path }) => ({
      contents: `module.exports = ${builtinModule(path)};`,
    }));
  },
};

const realTimersPromises: Plugin = {
  name: "real-timers-promises",
  setup(build) {
    const path = join(runtime, "real-timers-promises.ts");
    build.onResolve({ filter: /^node:timers\/promises$/ }, ({ importer }) =>
      importer === path ? undefined : { path },
    );
  },
};

type Embedding = Required<Pick<BuildOptions, "inject" | "plugins">>;

/** For third-party modules, which the libraries load too. */
export const embeddedModules: Embedding = { inject: [join(runtime, "real-time.ts")], plugins: [builtins] };

/** For sources of this repository. */
export const embeddedSources: Embedding = {
  inject: [...embeddedModules.inject, join(runtime, "own-file.ts")],
  plugins: [realTimersPromises],
};

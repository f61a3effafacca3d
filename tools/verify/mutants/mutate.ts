import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "esbuild";
import { type Fault, plant } from "./mutant";

const root = join(__dirname, "../../..");

/** An esbuild plugin that plants the fault while its file is loaded, and then calls `onPlanted`. */
export function mutate(mutant: Fault, onPlanted: () => void = () => undefined): Plugin {
  const path = join(root, mutant.file);
  return {
    name: `mutant ${mutant.name}`,
    setup(build) {
      build.onLoad({ filter: new RegExp(`${path.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")}$`) }, () => {
        const contents = plant(mutant, readFileSync(path, "utf8"));
        onPlanted();
        return { contents, loader: "ts" };
      });
    },
  };
}

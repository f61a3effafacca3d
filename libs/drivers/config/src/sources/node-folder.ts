// A node's folder has its configuration, certificates and data, and works wherever it is copied.
import { statSync } from "node:fs";
import { join } from "node:path";

/** The configuration file in a node's folder. */
export const NODE_FILE = "node.properties";

/** At the start of a path, this stands for the directory of the configuration file. */
export const CONFIG_DIR = "${config.dir}";

/** Returns the configuration file that a path names: the path itself, or the file in it if it is a directory. */
export function configFileAt(path: string): string {
  try {
    return statSync(path).isDirectory() ? join(path, NODE_FILE) : path;
  } catch {
    // Reading the file reports the cause.
    return path;
  }
}

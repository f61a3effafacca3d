import type { Engine } from "./engine/engine";
import type { Images } from "./engine/images";

/** What the parts of the suite share. */
export interface Docker {
  readonly engine: Engine;
  readonly images: Images;
  /** A folder for the parts' files. The engine can mount them. */
  readonly directory: string;
}

/** Declares tests. `docker` may be called only while a test or a hook runs. */
export type Part = (docker: () => Docker) => void;

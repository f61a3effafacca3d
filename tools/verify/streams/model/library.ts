// All that an instance takes from moldau/streams. `bundle.ts` can build it with the sources of a release too.
import { createProcess } from "./application-process";
import { mount, unmountAll } from "./memory-directory";
import { topologyOf, upstreamTopologyOf } from "./topology";

export const library = { createProcess, mount, unmountAll, topologyOf, upstreamTopologyOf };
export type Library = typeof library;

// The program of the thread that talks to the store. It is bundled as object-store-thread.cjs.
import { serveStore } from "@moldau/object-store";
import { inspectSegment } from "./inspect-segment";

serveStore(inspectSegment);

import { httpSink } from "./http-sink";
import { httpSource } from "./http-source";

export { httpSink, httpSource };
export const plugins = [httpSource, httpSink];

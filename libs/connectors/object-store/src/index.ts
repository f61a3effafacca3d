import { directorySink, hdfsSink, s3Sink } from "./connectors";

export { directorySink, hdfsSink, s3Sink };
export const plugins = [s3Sink, hdfsSink, directorySink];

import { fileSink } from "./file-sink";
import { fileSource } from "./file-source";

export { fileSink, fileSource };
export const plugins = [fileSource, fileSink];

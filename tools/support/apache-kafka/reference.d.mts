export const referenceVersion: string;
export const classPath: string;
export function prepareReference(say?: (line: string) => void): string | undefined;
export function prepareTieredStorage(folder: string): Record<string, string | number> | string;
export class ReferenceCluster {
  constructor(how: {
    dir: string;
    port?: number;
    brokers?: number;
    logDirs?: number;
    options?: Record<string, string | number>;
  });
  readonly bootstrap: string;
  readonly ports: readonly number[];
  options: Record<string, string | number>;
  readonly pid: number;
  kill(): Promise<void>;
  start(): Promise<void>;
  stop(how?: { keep?: boolean }): Promise<void>;
}

import dns from "node:dns";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** Call it at the top of a spec. The returned function creates a folder with these files, which is removed after the spec. */
export function useScratchFolders(): (files?: Record<string, string | Buffer>) => string {
  const root = mkdtempSync(join(tmpdir(), "moldau-object-store-"));
  afterAll(() => rmSync(root, { recursive: true }));
  return (files = {}) => {
    const folder = mkdtempSync(join(root, "t"));
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    return folder;
  };
}

/** Call it at the top of a spec. Every host name then leads to the mocks, and no resolver is queried. */
export function resolveAllToLoopback(): void {
  const lookup = (...args: unknown[]): void => {
    const result = (args[1] as dns.LookupOptions).all ? [[{ address: "127.0.0.1", family: 4 }]] : ["127.0.0.1", 4];
    process.nextTick(args.at(-1) as () => void, null, ...result);
  };
  const spy = jest.spyOn(dns, "lookup").mockImplementation(lookup as never);
  afterAll(() => spy.mockRestore());
}

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ByteStore, KeyRange, StorePlan } from "@moldau/topology";
import type { ChangelogOffsets } from "../offsets";

export function storePlan(name: string, overrides: Partial<StorePlan> = {}): StorePlan {
  const changelog = { name: `${name}-changelog`, configs: {} };
  const unused = {
    dump: () => [],
    load: () => undefined,
    restore: () => undefined,
    view: () => undefined,
    encodeKey: () => null,
    decodeKey: () => null,
  };
  return { name, kind: "keyValue", layout: "key-value", changelog, ...unused, ...overrides };
}

export function offsetOf(store: string, offset: number): ChangelogOffsets {
  return new Map([[store, new Map([[0, offset]])]]);
}

export function textOf(value: Uint8Array | undefined): string | undefined {
  return value && Buffer.from(value).toString("latin1");
}

export function entriesOf(store: ByteStore, range: KeyRange = {}): [string, string][] {
  return Array.from(store.range(range), ([key, value]) => [key, textOf(value)!]);
}

/** Returns a function that creates temporary directories, which are removed after the spec file. */
export function temporaryDirectories(): () => string {
  const root = mkdtempSync(join(tmpdir(), "moldau-state-"));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  return () => mkdtempSync(join(root, "test-"));
}

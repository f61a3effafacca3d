import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compareExportedTypes } from "./exported-types";

/** The released source, the current source, and the expected break. */
const changes: Record<string, [string, string, string?]> = {
  addedOption: ["function f(o: { a: number }): void", "function f(o: { a: number | string; b?: 1 }, more?: 1): void"],
  addedResult: ["function f(): Promise<{ a: 1 | 2 }[]>", "function f(): Promise<{ a: 1 | 2 | 3; b: 1 }[]>"],
  addedOverload: ["function f(a: 1): 1", "function f(a: 2): 2; export declare function f(a: 1): 1"],
  addedDefault: ["function f(a?: number): void", "const unused: 1; export function f(a = 0): void {}"],
  privateMember: ["class A { private x: 1; y: 1 }", "class A { private z: 1; y: 1 }"],
  removedExport: ["const a: 1", "const b: 1", "a is gone"],
  removedOption: ["function f(o: { a?: 1; b?: 1 }): void", "function f(o: { a?: 1 }): void", "f(o).b is gone"],
  requiredOption: ["function f(o: { a: 1 }): void", "function f(o: { a: 1; b: 1 }): void", "f(o).b is required"],
  requiredArgument: ["function f(): void", "function f(a: 1): void", "f(a) is required"],
  narrowedArgument: ["function f(a: 1 | 2 | 3): void", "function f(a: 1 | 2): void", "f(a) lost 3"],
  nullableResult: ["function f(): { a: 1 }[]", "function f(): { a?: 1 }[]", "f().a can be null or undefined"],
  changedCallback: [
    "function f(on: (a: number) => void): void",
    "function f(on: (a: string) => void): void",
    "f(on)(a) was number, is string",
  ],
};

it("reports the changes of types that break a program, and no others", () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-types-"));
  const write = (name: string, source: string) => {
    writeFileSync(join(directory, name), `export declare ${source};`);
    return join(directory, name);
  };
  try {
    const modules = Object.entries(changes).map(([name, [released, current]]) => ({
      name,
      released: write(`${name}-released.ts`, released),
      current: write(`${name}-current.ts`, current),
    }));
    const expected = Object.entries(changes).flatMap(([name, [, , found]]) => (found ? [`${name}: ${found}`] : []));
    expect(compareExportedTypes(modules, []).breaks).toEqual(expected);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

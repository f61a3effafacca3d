import { appendFileSync, copyFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Position } from "@moldau/connect";
import { FollowedFiles } from "./followed-files";

let folder: string;
let file: string;
let files: FollowedFiles | undefined;
let offset: Position;
let incidents: string[];

async function restart(waitMs = 60_000): Promise<void> {
  await files?.close();
  files = new FollowedFiles({
    ...{ connectorName: "c", properties: {}, signal: new AbortController().signal },
    config: { file, "last.line.wait.ms": Infinity, "rotate.wait.ms": waitMs },
    access: { path: async (path) => path, address() {} },
    log: { debug() {}, info() {}, warn() {}, incidents: { open: ({ key }) => incidents.push(key), resolve() {} } },
  });
  await files.resume(offset);
}

async function drain(): Promise<string> {
  const lines: string[] = [];
  for (let steps; (steps = await files!.next()); offset = steps.at(-1)?.offset ?? offset)
    lines.push(...steps.flatMap(({ line }) => line?.text ?? []));
  return lines.join();
}

const HEADER = `${"header".repeat(100)}\n`;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "moldau-rotation-"));
  [file, offset, incidents] = [join(folder, "access.log"), {}, []];
  writeFileSync(`${file}.9`, "ancient\n");
  writeFileSync(file, `${HEADER}a\n`);
  await restart();
  await drain();
});
afterEach(async () => {
  await files!.close();
  rmSync(folder, { recursive: true });
});

describe.each([
  ["running", drain],
  ["stopped", () => restart().then(drain)],
])("while the task is %s", (_, read) => {
  afterEach(() => expect(incidents).toEqual([]));

  it("reads what a writer adds to the renamed file", async () => {
    renameSync(file, `${file}.1`);
    writeFileSync(file, "new\n");
    expect(await read()).toBe("new");
    appendFileSync(`${file}.1`, "late\n");
    expect([await read(), await read()]).toEqual(["late", ""]);
  });

  it("reads the files of two rotations in order", async () => {
    appendFileSync(file, "b\n");
    renameSync(file, `${file}.2`);
    writeFileSync(`${file}.1`, "c\n");
    writeFileSync(join(folder, "access-other.log"), "other\n");
    writeFileSync(file, "d\n");
    expect([await read(), await read()]).toEqual(["b,c,d", ""]);
  });

  it("follows copytruncate, although the file has the same start and has grown beyond the offset", async () => {
    appendFileSync(file, "b\n");
    copyFileSync(file, `${file}.1`);
    writeFileSync(file, `${HEADER}x\ny\n`);
    expect(await read()).toBe(`b,${HEADER.trim()},x,y`);
  });

  it("continues in a replacement that has the lines that were read", async () => {
    rmSync(file);
    writeFileSync(file, `${HEADER}a\nb\n`);
    expect(await read()).toBe("b");
  });
});

it("reads a replacement from its start, and reports that the old file is gone", async () => {
  writeFileSync(file, `x\n${HEADER}y\n`);
  await restart();
  expect([await drain(), incidents]).toEqual([`x,${HEADER.trim()},y`, ["replaced-file"]]);
});

it("reports a rotated file that is gone only at the first restart", async () => {
  renameSync(file, `${file}.1`);
  writeFileSync(file, "new\n");
  await drain();
  rmSync(`${file}.1`);
  for (let start = 0; start < 2; start++) await restart().then(drain);
  expect(incidents).toEqual(["replaced-file"]);
});

it("ends a rotated file with its unterminated line, and then forgets it", async () => {
  appendFileSync(file, "rest");
  renameSync(file, `${file}.1`);
  writeFileSync(file, "new\n");
  await restart(0);
  expect(await drain()).toBe("new,rest");
  rmSync(`${file}.1`);
  await restart();
  expect([await drain(), incidents]).toEqual(["", []]);
});

it("continues from a position that a user has edited, or that release 0.4 has stored", async () => {
  for (offset of [{ ...offset, position: HEADER.length }, { position: HEADER.length }]) {
    await restart();
    expect([await drain(), incidents]).toEqual(["a", []]);
  }
});

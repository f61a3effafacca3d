import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAccess } from "./access";

const root = realpathSync.native(mkdtempSync(join(tmpdir(), "moldau-access-")));
const allowed = join(root, "data");
const access = createAccess({
  "connector.allowed.paths": [allowed, ""],
  "connector.allow.link.local": false,
  "plugin.path": [],
});

beforeAll(() => {
  mkdirSync(allowed);
  symlinkSync(root, join(allowed, "up"), "junction");
  symlinkSync(join(root, "absent"), join(allowed, "dangling"), "junction");
});
afterAll(() => rmSync(root, { recursive: true }));

test.each(["", "new/folder/file", "..dots"])("the path data/%s is allowed", async (path) => {
  expect(await access.path(join(allowed, path))).toBe(join(allowed, path));
});

test.each(["data/../x", "data-2/x", "data/up/x", "data/dangling", "data/dangling/x"])(
  "the path %s is rejected",
  async (path) => {
    await expect(access.path(`${root}/${path}`)).rejects.toThrow("connector.allowed.paths");
  },
);

test("a connector cannot write code that the worker would load", async () => {
  const guarded = createAccess({
    "connector.allowed.paths": [allowed],
    "connector.allow.link.local": false,
    "plugin.path": [join(allowed, "plugins")],
  });
  for (const path of ["plugins/new.mjs", ""])
    await expect(guarded.path(join(allowed, path))).rejects.toThrow("plugin.path");
  expect(await guarded.path(join(allowed, "out.txt"))).toBe(join(allowed, "out.txt"));
});

test("an empty element of the list does not allow the working directory", async () => {
  await expect(access.path("file")).rejects.toThrow("connector.allowed.paths");
});

test.each(["169.254.1.1", "::ffff:169.254.1.1", "::ffff:a9fe:101", "fe80::1%eth0"])(
  "the address %s needs permission",
  (address) => {
    expect(() => access.address(address)).toThrow("link-local");
    expect(() =>
      createAccess({ "connector.allowed.paths": [], "connector.allow.link.local": true, "plugin.path": [] }).address(
        address,
      ),
    ).not.toThrow();
  },
);

test("other addresses are allowed", () => {
  for (const address of ["127.0.0.1", "10.0.0.1", "::1"]) expect(() => access.address(address)).not.toThrow();
});

import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "./markdown";
import { anchorsOf, markdownFiles, readPage, relativeLinksOf, repositoryPathsOf } from "./markdown-files";

function resolveLink(file: string, link: string): { target: string; anchor: string | undefined } {
  const [path, anchor] = decodeURI(link).split("#");
  return { target: path ? posix.join(posix.dirname(file), path) : file, anchor };
}

it("finds links and anchors as GitHub does", () => {
  const page = "# A `b.c`, d's\n## E\n## E\n[1](a.md#b) `[2](c.md)` [3](https://d) ![4](e.svg)\n```\n# F [5](f)\n```\n";
  expect(relativeLinksOf(page)).toEqual(["a.md#b", "e.svg"]);
  expect([...anchorsOf(page)]).toEqual(["a-bc-ds", "e", "e-1"]);
});

it("finds the paths in a page, but no patterns, placeholders or outputs of a build", () => {
  const page = "`libs/a.ts`, docs/b.md. `npx jest apps/c` `libs/*/d` `libs/NAME/e` `apps/f/dist/f.cjs` `/g/libs/h`";
  expect(repositoryPathsOf(page)).toEqual(["libs/a.ts", "docs/b.md", "apps/c"]);
});

it("has no relative link to a missing file or heading", () => {
  const anchors = new Map(markdownFiles().map((file) => [file, anchorsOf(readPage(file))]));
  const isBroken = (file: string, link: string) => {
    const { target, anchor } = resolveLink(file, link);
    if (!target.endsWith(".md")) return !existsSync(join(root, target));
    return !anchors.has(target) || (anchor !== undefined && !anchors.get(target)!.has(anchor));
  };
  const broken = [...anchors.keys()].flatMap((file) =>
    relativeLinksOf(readPage(file))
      .filter((link) => isBroken(file, link))
      .map((link) => `${file}: ${link}`),
  );
  expect(broken).toEqual([]);
});

it("names no path of the repository that does not exist", () => {
  const pages = markdownFiles().filter((file) => file !== "CHANGELOG.md");
  const missing = pages.flatMap((file) =>
    repositoryPathsOf(readPage(file))
      .filter((path) => ![root, join(root, posix.dirname(file))].some((base) => existsSync(join(base, path))))
      .map((path) => `${file}: ${path}`),
  );
  expect(missing).toEqual([]);
});

it("links from the manual only to files that the package has", () => {
  const { files } = JSON.parse(readPage("package.json")) as { files: string[] };
  const patterns = [...files, "README.md", "LICENSE"].map(
    (entry) => new RegExp(`^${entry.replaceAll(".", "\\.").replaceAll("*", "[^/]+")}(/|$)`),
  );
  const outside = ["README.md", ...markdownFiles("docs/")].flatMap((file) =>
    relativeLinksOf(readPage(file))
      .filter((link) => !patterns.some((pattern) => pattern.test(resolveLink(file, link).target)))
      .map((link) => `${file}: ${link}`),
  );
  expect(outside).toEqual([]);
});

it("names a release only in the upgrade guide", () => {
  const namesRelease = /\b(?:[Rr]eleases?|Moldau) 0\.\d\b/;
  const pages = ["README.md", "ARCHITECTURE.md", "deploy/README.md", ...markdownFiles("docs/")];
  expect(pages.filter((file) => namesRelease.test(readPage(file)))).toEqual(["docs/how-to/upgrade.md"]);
});

it("lists every page of the manual in its index", () => {
  const index = "docs/README.md";
  const listed = new Set([index, ...relativeLinksOf(readPage(index)).map((link) => resolveLink(index, link).target)]);
  expect(markdownFiles("docs/").filter((file) => !listed.has(file))).toEqual([]);
});

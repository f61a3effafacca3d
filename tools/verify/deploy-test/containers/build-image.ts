// Builds deploy/image with buildah, without a container engine and without an image registry: the bases are made of this machine's files.
import assert from "node:assert/strict";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import { check, root } from "../check";

export interface Image {
  /** Its files. */
  readonly root: string;
  readonly config: { User: string; Env: string[]; Entrypoint: string[]; Cmd: string[]; WorkingDir: string };
}

type Buildah = (...args: string[]) => Promise<string>;

export const commandOf = (image: Image): string => join(image.root, "opt/moldau/node_modules/.bin/moldau");

/** The `moldau` of an image, run on this machine. */
export const moldauOf =
  (image: Image) =>
  (...args: string[]): Promise<string> =>
    sh(process.execPath, commandOf(image), ...args);

export async function buildImage(directory: string): Promise<Image> {
  const built = join(directory, "image.json");
  if (!existsSync(built)) {
    await check("image: built in chroot isolation", async () => {
      const image = await build(directory);
      assert(!existsSync(join(image.root, "bin/sh")), "the image has a shell");
      const operator = "node_modules/moldau/dist/operator.cjs";
      assert.match(await sh(process.execPath, join(image.root, "opt/moldau", operator), "--help"), /^Usage/);
      assert(!existsSync(join(directory, "installed", operator)), "the package has the operator");
      writeFileSync(built, JSON.stringify(image));
      const size = async (path: string) => parseInt(await sh("du", "-sm", join(image.root, path)));
      return `${await size(".")} MB, of which Moldau is ${await size("opt")}`;
    });
  }
  return JSON.parse(readFileSync(built, "utf8")) as Image;
}

async function build(directory: string): Promise<Image> {
  const at = (name: string) => join(directory, name);
  const storage = ["--root", at("storage"), "--runroot", at("run"), "--storage-driver", "vfs"];
  const buildah: Buildah = async (...args) => (await sh("buildah", ...storage, ...args)).trim();
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(at("context"), { recursive: true });
  await sh("npm", "pack", root, "--pack-destination", at("context"));
  cpSync(join(root, "deploy/image"), at("context"), { recursive: true, filter: (path) => !path.endsWith(".tgz") });
  const tarball = join(
    at("context"),
    readdirSync(at("context")).find((name) => name.endsWith(".tgz"))!,
  );
  // This fills a cache, so that the build needs neither a network nor this machine's settings for it.
  await sh(
    "npm",
    "install",
    "--prefix",
    at("installed"),
    "--cache",
    at("cache"),
    "--ignore-scripts",
    "--no-audit",
    tarball,
  );
  await makeBases(buildah);
  await buildah(
    ...["bud", "--isolation=chroot", "--pull-never", `--volume=${at("cache")}:/cache`, "--tag=localhost/moldau"],
    ...["--build-arg=BUILD_IMAGE=localhost/build", "--build-arg=BASE_IMAGE=localhost/base", at("context")],
  );
  const { OCIv1 } = JSON.parse(await buildah("inspect", "--type=image", "localhost/moldau")) as {
    OCIv1: Pick<Image, "config">;
  };
  return {
    root: await buildah("mount", await buildah("from", "--pull-never", "localhost/moldau")),
    config: OCIv1.config,
  };
}

/** `localhost/base` has the libraries of Node, as a distroless image does; `localhost/build` also Node, npm and a shell. */
async function makeBases(buildah: Buildah): Promise<void> {
  const container = await buildah("from", "scratch");
  const files = await buildah("mount", container);
  const copy = (from: string, to = from) => cpSync(realpathSync(from), join(files, to), { recursive: true });
  const librariesOf = async (program: string) => (await sh("ldd", program)).match(/\/\S+/g) ?? [];

  const libraries = await librariesOf(process.execPath);
  // Native modules may also ask for this part of glibc.
  const realTime = join(dirname(libraries.find((path) => path.includes("/libc.so"))!), "librt.so.1");
  for (const library of [...libraries, realTime]) copy(library);
  for (const folder of ["etc", "tmp", "var/lib"]) mkdirSync(join(files, folder), { recursive: true });
  writeFileSync(join(files, "etc/passwd"), "root:x:0:0::/:\nnonroot:x:65532:65532::/:\n");
  writeFileSync(join(files, "etc/nsswitch.conf"), "hosts: files\n");
  await buildah("commit", container, "localhost/base");

  for (const program of ["/bin/sh", "/bin/chmod", "/bin/cp", "/bin/mkdir", "/usr/bin/env"]) {
    for (const path of [program, ...(await librariesOf(program))]) copy(path);
  }
  copy(process.execPath, "usr/local/bin/node");
  copy(join(realpathSync((await sh("which", "npm")).trim()), "../.."), "usr/local/lib/npm");
  symlinkSync("../lib/npm/bin/npm-cli.js", join(files, "usr/local/bin/npm"));
  const registry = (await sh("npm", "config", "get", "registry")).trim();
  const settings = ["offline=true", "cache=/cache", `registry=${registry}`].map((each) => `--env=npm_config_${each}`);
  await buildah("config", ...settings, container);
  await buildah("commit", "--rm", container, "localhost/build");
}

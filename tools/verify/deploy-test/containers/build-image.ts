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
import { basename, dirname, join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import { releaseTarball, releaseTree } from "../../releases/releases";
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

/** For a container runtime: this checkout's image, that of the previous release, and one for the pods' first process. */
export async function imageArchives(directory: string): Promise<string[]> {
  const buildah = buildahIn(directory);
  const makers: Record<string, (name: string) => Promise<unknown>> = {
    "moldau:current": (name) => buildah("tag", "localhost/moldau", name),
    "moldau:previous": (name) => buildTree(releaseTree().directory, { directory, name, packed: releaseTarball() }),
    async "pause:latest"(name) {
      const container = await buildah("from", "--pull-never", "localhost/base");
      await buildah("copy", container, realpathSync("/bin/sleep"), "/sleep");
      await buildah("config", '--entrypoint=["/sleep","infinity"]', "--user=65535", container);
      await buildah("commit", "--rm", container, name);
    },
  };
  const archiveOf = (tag: string) => join(directory, `${tag.replace(":", "-")}.tar`);
  for (const [tag, make] of Object.entries(makers).filter(([each]) => !existsSync(archiveOf(each)))) {
    await check(`image: ${tag} as an archive`, async () => {
      await make(`localhost/${tag}`);
      await buildah("push", `localhost/${tag}`, `docker-archive:${archiveOf(tag)}:localhost/${tag}`);
    });
  }
  return Object.keys(makers).map(archiveOf);
}

function buildahIn(directory: string): Buildah {
  const storage = [
    "--root",
    join(directory, "storage"),
    "--runroot",
    join(directory, "run"),
    "--storage-driver",
    "vfs",
  ];
  return async (...args) => (await sh("buildah", ...storage, ...args)).trim();
}

/** `packed` is the tarball of the tree, if that exists already. */
async function buildTree(
  tree: string,
  { directory, name, packed }: { directory: string; name: string; packed?: string },
): Promise<void> {
  const at = (file: string) => join(directory, file);
  for (const folder of ["context", "installed"]) rmSync(at(folder), { recursive: true, force: true });
  mkdirSync(at("context"));
  await sh("npm", "pack", packed ?? tree, "--pack-destination", at("context"));
  cpSync(join(tree, "deploy/image"), at("context"), { recursive: true, filter: (path) => !path.endsWith(".tgz") });
  const tarball = join(
    at("context"),
    readdirSync(at("context")).find((file) => file.endsWith(".tgz"))!,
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
  await buildahIn(directory)(
    ...["bud", "--isolation=chroot", "--pull-never", `--volume=${at("cache")}:/cache`, `--tag=${name}`],
    ...["--build-arg=BUILD_IMAGE=localhost/build", "--build-arg=BASE_IMAGE=localhost/base", at("context")],
  );
}

async function build(directory: string): Promise<Image> {
  const buildah = buildahIn(directory);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  await makeBases(buildah);
  await buildTree(root, { directory, name: "localhost/moldau" });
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
  // The image has no ld.so.cache, so its loader searches only the standard directories.
  const copyLibrary = (path: string) =>
    copy(path, /^(\/usr)?\/lib/.test(path) ? path : join("usr/lib", basename(path)));
  const librariesOf = async (program: string) => (await sh("ldd", program)).match(/\/\S+/g) ?? [];

  const libraries = await librariesOf(process.execPath);
  // Native modules may also ask for this part of glibc.
  const realTime = join(dirname(libraries.find((path) => path.includes("/libc.so"))!), "librt.so.1");
  for (const library of [...libraries, realTime]) copyLibrary(library);
  for (const folder of ["etc", "tmp", "var/lib"]) mkdirSync(join(files, folder), { recursive: true });
  writeFileSync(join(files, "etc/passwd"), "root:x:0:0::/:\nnonroot:x:65532:65532::/:\n");
  writeFileSync(join(files, "etc/nsswitch.conf"), "hosts: files dns\n");
  await buildah("commit", container, "localhost/base");

  for (const program of ["/bin/sh", "/bin/chmod", "/bin/cp", "/bin/mkdir", "/usr/bin/env"]) {
    copy(program);
    for (const library of await librariesOf(program)) copyLibrary(library);
  }
  copy(process.execPath, "usr/local/bin/node");
  copy(join(realpathSync((await sh("which", "npm")).trim()), "../.."), "usr/local/lib/npm");
  symlinkSync("../lib/npm/bin/npm-cli.js", join(files, "usr/local/bin/npm"));
  const registry = (await sh("npm", "config", "get", "registry")).trim();
  const settings = ["offline=true", "cache=/cache", `registry=${registry}`].map((each) => `--env=npm_config_${each}`);
  await buildah("config", ...settings, container);
  await buildah("commit", "--rm", container, "localhost/build");
}

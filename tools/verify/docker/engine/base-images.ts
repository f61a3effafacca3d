// Stand-ins for the Containerfile's base images, for an engine without a registry. They consist of the same Debian packages, and of
// the same major version of Node.
import {
  appendFileSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import type { Engine } from "./engine";

const cache = join(__dirname, "../.work");

const DISTROLESS_PACKAGES = "base-files netbase tzdata libc6 libssl3 libgcc-s1 libstdc++6 libgomp1".split(" ");
/** Debian's slim images omit these folders. */
const OMITTED = ["doc", "info", "locale", "man", "lintian"].map((folder) => `usr/share/${folder}`);

interface Bases {
  /** The name of Node's slim image. */
  readonly build: string;
  /** The name of the distroless image. */
  readonly base: string;
  /** The name of Debian's slim image. */
  readonly shell: string;
  /** The build has no network, so npm's cache gets the dependencies of this package. */
  readonly tarball: string;
  readonly scratch: string;
}

export async function importBaseImages(engine: Engine, { build, base, shell, tarball, scratch }: Bases): Promise<void> {
  const nodeMajor = /node:(\d+)/.exec(build)![1]!;
  const slim = await cached(`node-${nodeMajor}-slim`, (files) => fillSlim(files, nodeMajor));
  const install = ["install", "--ignore-scripts", "--no-audit", "--no-fund", "--no-update-notifier"];
  await sh("npm", ...install, "--prefix", join(scratch, "installed"), "--cache", join(scratch, "npm"), tarball);
  const registry = (await sh("npm", "config", "get", "registry")).trim();
  await importImage(engine, build, {
    contents: ["-C", slim, ".", "-C", scratch, "--transform=s,^npm,./root/.npm,", "npm"],
    changes: [
      "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
      `ENV npm_config_offline=true npm_config_registry=${registry}`,
      'ENTRYPOINT ["docker-entrypoint.sh"]',
      'CMD ["node"]',
    ],
  });
  await importImage(engine, shell, {
    contents: ["-C", await cached("debian-tools", fillTools), "."],
    changes: ['CMD ["bash"]'],
  });
  await importImage(engine, base, {
    contents: ["-C", await cached("distroless", fillDistroless), "."],
    changes: ["USER 65532", "WORKDIR /home/nonroot"],
  });
}

async function importImage(
  engine: Engine,
  name: string,
  { contents, changes }: { contents: readonly string[]; changes: readonly string[] },
): Promise<void> {
  const archive = join(cache, `import-${process.pid}.tar`);
  try {
    await sh("tar", "-cf", archive, ...contents);
    await engine.docker("import", ...changes.map((change) => `--change=${change}`), archive, name);
  } finally {
    rmSync(archive, { force: true });
  }
}

/** Returns a folder that outlasts the run. An interrupted `fill` leaves none. */
async function cached(name: string, fill: (files: string) => Promise<void>): Promise<string> {
  const folder = join(cache, name);
  if (existsSync(folder)) return folder;
  const draft = `${folder}-${process.pid}`;
  mkdirSync(draft, { recursive: true });
  await fill(draft);
  renameSync(draft, folder);
  return folder;
}

async function fillDistroless(files: string): Promise<void> {
  await unpack(files, (archives) =>
    sh("sh", "-c", 'cd "$0" && apt-get download "$@"', archives, ...DISTROLESS_PACKAGES),
  );
  writeFileSync(join(files, "etc/passwd"), "root:x:0:0::/root:\nnonroot:x:65532:65532::/home/nonroot:\n");
  writeFileSync(join(files, "etc/group"), "root:x:0:\nnonroot:x:65532:\n");
  writeFileSync(join(files, "etc/nsswitch.conf"), "hosts: files dns\n");
  addHome(files, "nonroot", 65532);
}

/** The build has no network, so this base already has the programs that the target `kafka` would install. */
async function fillTools(files: string): Promise<void> {
  await fillDebian(files, ["ca-certificates", "curl", "netcat-openbsd", "procps", "wget"]);
  symlinkSync("nc.openbsd", join(files, "usr/bin/nc"));
}

async function fillDebian(files: string, further: readonly string[] = []): Promise<void> {
  for (const folder of ["bin", "sbin", "lib", "lib64"]) {
    mkdirSync(join(files, "usr", folder), { recursive: true });
    symlinkSync(`usr/${folder}`, join(files, folder));
  }
  // With an empty list of installed packages, apt downloads all dependencies too.
  const download = ["install", "--yes", "--download-only", "--no-install-recommends", "-oDir::State::status=/dev/null"];
  const packages = ["?priority(required)", "apt", "usr-is-merged", ...further];
  await unpack(files, (archives) => sh("apt-get", ...download, `-oDir::Cache::archives=${archives}`, ...packages));
  // The packages' scripts would create these files.
  for (const name of ["passwd", "group"])
    cpSync(join(files, `usr/share/base-passwd/${name}.master`), join(files, "etc", name));
  cpSync(join(files, "usr/share/libc-bin/nsswitch.conf"), join(files, "etc/nsswitch.conf"));
  symlinkSync("mawk", join(files, "usr/bin/awk"));
  symlinkSync("which.debianutils", join(files, "usr/bin/which"));
  for (const folder of ["opt", "mnt", "srv"]) mkdirSync(join(files, folder), { recursive: true });
}

async function fillSlim(files: string, nodeMajor: string): Promise<void> {
  await sh("cp", "-a", `${await cached("debian-slim", fillDebian)}/.`, files);
  await unpack(files, (archives) => sh("sh", "-c", 'cd "$0" && apt-get download libatomic1', archives));
  appendFileSync(join(files, "etc/passwd"), "node:x:1000:1000::/home/node:/bin/bash\n");
  appendFileSync(join(files, "etc/group"), "node:x:1000:\n");
  addHome(files, "node", 1000);
  const [local, node] = [join(files, "usr/local"), `node-linux-${process.arch}`];
  await sh(
    "npm",
    "install",
    "--prefix",
    join(local, "lib"),
    "--no-save",
    "--ignore-scripts",
    `${node}@${nodeMajor}`,
    "npm@11",
  );
  mkdirSync(join(local, "bin"), { recursive: true });
  renameSync(join(local, "lib/node_modules", node, "bin/node"), join(local, "bin/node"));
  rmSync(join(local, "lib/node_modules", node), { recursive: true });
  for (const name of ["npm", "npx"])
    symlinkSync(`../lib/node_modules/npm/bin/${name}-cli.js`, join(local, "bin", name));
  writeFileSync(join(local, "bin/docker-entrypoint.sh"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
}

/** Extracts the packages that `download` puts into a folder, without running their scripts. */
async function unpack(files: string, download: (archives: string) => Promise<unknown>): Promise<void> {
  const archives = join(files, "archives");
  mkdirSync(join(archives, "partial"), { recursive: true });
  await download(archives);
  const extract = 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink -C "$1"';
  for (const name of readdirSync(archives).filter((each) => each.endsWith(".deb")))
    await sh("sh", "-c", extract, join(archives, name), files);
  for (const folder of ["archives", ...OMITTED]) rmSync(join(files, folder), { recursive: true, force: true });
}

function addHome(files: string, user: string, id: number): void {
  mkdirSync(join(files, "home", user), { recursive: true });
  chownSync(join(files, "home", user), id, id);
}

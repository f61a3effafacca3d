// Builds the targets of deploy/image/Containerfile.
import { cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { sh } from "../../chaos/cluster/machine";
import { root } from "../../deploy-test/check";
import { importBaseImages } from "./base-images";
import type { Engine } from "./engine";

export class Images {
  /** A copy of the folder `deploy` with the packed package, below the directory in which the manual's commands run. */
  readonly deploy: string;
  readonly #built = new Map<string, Promise<string>>();
  #prepared: Promise<void> | undefined;

  constructor(
    private readonly engine: Engine,
    private readonly directory: string,
  ) {
    this.deploy = join(directory, "deploy");
  }

  /** Builds a target once, and returns the image's name. Without a target, it builds the default image. */
  build(target?: string): Promise<string> {
    const name = `moldau-verify-${target ?? "default"}`;
    if (!this.#built.has(name)) this.#built.set(name, this.#build(name, target));
    return this.#built.get(name)!;
  }

  /** Packs the package, and provides the base images. */
  prepare(): Promise<void> {
    return (this.#prepared ??= this.#prepare());
  }

  async #build(name: string, target: string | undefined): Promise<string> {
    await this.prepare();
    const context = join(this.deploy, "image");
    const targets = target === undefined ? [] : [`--target=${target}`];
    await this.engine.docker("build", `--tag=${name}`, ...targets, `--file=${context}/Containerfile`, context);
    return name;
  }

  async #prepare(): Promise<void> {
    const context = join(this.deploy, "image");
    rmSync(this.deploy, { recursive: true, force: true });
    mkdirSync(context, { recursive: true });
    const packed = await sh("npm", "pack", root, "--silent", "--pack-destination", context);
    cpSync(join(root, "deploy"), this.deploy, {
      recursive: true,
      filter: (path) => !/\.tgz$|roles.cluster$/.test(path),
    });
    if (this.engine.host.hasRegistry) return;
    const containerfile = readFileSync(join(context, "Containerfile"), "utf8");
    const defaultOf = (argument: string) => new RegExp(`^ARG ${argument}=(.+)`, "m").exec(containerfile)![1]!;
    const [build, base, shell] = [defaultOf("BUILD_IMAGE"), defaultOf("BASE_IMAGE"), defaultOf("SHELL_IMAGE")];
    // A kept engine has them from an earlier run.
    if ((await this.engine.attempt(["docker", "image", "inspect", build, base, shell])).status === 0) return;
    const tarball = join(context, packed.trim().split("\n").at(-1)!);
    await importBaseImages(this.engine, { build, base, shell, tarball, scratch: this.directory });
  }
}

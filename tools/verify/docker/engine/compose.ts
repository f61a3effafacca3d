import type { Engine, RunOptions } from "./engine";

let projects = 0;

/** Runs `docker compose` with the given arguments, and returns its standard output. */
export type Compose = (...args: string[]) => Promise<string>;

/** Runs `use` with a new project of a Compose file, and removes its containers and volumes. A failure gets the containers' logs. */
export async function withCompose<T>(
  engine: Engine,
  { file, ...options }: RunOptions & { readonly file: string },
  use: (compose: Compose, project: string) => Promise<T>,
): Promise<T> {
  const project = `moldau-verify-${process.pid}-${++projects}`;
  const command = ["docker", "compose", `--project-name=${project}`, `--file=${file}`];
  const compose: Compose = (...args) => engine.run([...command, ...args], options);
  try {
    return await use(compose, project);
  } catch (error) {
    console.log((await engine.attempt([...command, "logs", "--tail=30"], options)).output);
    throw error;
  } finally {
    await engine.attempt([...command, "--profile=*", "down", "--volumes", "--timeout=0"], options);
  }
}

// Runs the well-behaved team in a process of its own, so that the other team's clients do not delay its event loop.
import { fork } from "node:child_process";
import { once } from "node:events";
import type { ClientOptions } from "@moldau/client";
import { startQuietTeam } from "./quiet-team";

type Team = Awaited<ReturnType<typeof startQuietTeam>>;
type Reply = { result: unknown } | { error: string };

export async function forkQuietTeam(client: ClientOptions, prefix: string) {
  const child = fork(__filename, {
    execArgv: ["--conditions=@moldau/source", "--import", "tsx"],
    serialization: "advanced",
  });
  const exited = once(child, "exit").then(([status]) => [{ error: `the process has exited with status ${status}` }]);

  /** The calls must not overlap. */
  async function send(message: object | string): Promise<unknown> {
    child.send(message);
    const [reply] = (await Promise.race([once(child, "message"), exited])) as [Reply];
    if ("error" in reply) throw new Error(`the other team: ${reply.error}`);
    return reply.result;
  }
  await send({ client, prefix });
  return {
    call: <Name extends keyof Team>(name: Name) => send(name) as Promise<Awaited<ReturnType<Team[Name]>>>,
    kill: () => void child.kill(),
  };
}

function serve(): void {
  let team: Team;
  async function handle(message: keyof Team | { client: ClientOptions; prefix: string }): Promise<unknown> {
    if (typeof message === "string") return team[message]();
    team = await startQuietTeam(message.client, message.prefix);
    return undefined;
  }
  process.on("message", (message: Parameters<typeof handle>[0]) => {
    handle(message).then(
      (result) => process.send!({ result }),
      (error: Error) => process.send!({ error: error.message }),
    );
  });
  process.once("disconnect", () => process.exit());
}

if (require.main === module) serve();

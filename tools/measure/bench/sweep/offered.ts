// The commands and routes that the product offers, so that the sweep can name those that it does not time.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** The commands without subcommands. The reference is generated from the programs, and CI fails if it is outdated. */
export function offeredCommands(): string[] {
  const page = readFileSync(join(__dirname, "../../../../docs/reference/cli.md"), "utf8");
  const names = [...page.matchAll(/^#+ moldau (.+)|^\| `(kafka-[\w-]+)` \|/gm)].map(([, name, tool]) => name ?? tool!);
  return names.filter((name) => !names.some((other) => other.startsWith(`${name} `)));
}

/** The command that a line of arguments runs. */
export function commandOf(line: string, commands: readonly string[]): string | undefined {
  return commands.find((name) => `${line} `.startsWith(`${name} `));
}

/** The routes, such as `GET /subjects/:subject`, of the service that has the route `telling`. `file` is from list-routes.cjs. */
export function offeredRoutes(file: string, telling: string): string[] {
  const services = readFileSync(file, "utf8").trim().split("\n");
  return services.map((line) => JSON.parse(line) as string[]).findLast((routes) => routes.includes(telling)) ?? [];
}

/** The route that serves a request such as `GET /subjects/a?deleted=true`. As in the router, a literal part beats a parameter. */
export function routeOf(request: string, routes: readonly string[]): string | undefined {
  const patternOf = (route: string) =>
    route.replaceAll(/::|:\w+|[^:]/g, (part) => {
      if (part.startsWith(":")) return part === "::" ? ":" : "[^/]+";
      return part === "*" ? ".*" : RegExp.escape(part);
    });
  const literalLength = (route: string) => route.replaceAll(/(?<!:):\w+/g, "").length;
  return routes
    .filter((route) => new RegExp(`^${patternOf(route)}$`).test(request.split("?")[0]!))
    .toSorted((a, b) => literalLength(b) - literalLength(a))[0];
}

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Reply, type Route } from "@moldau/services-kit";

/** The build puts these files into the folder `console` beside this package's bundle. No other file is served. */
const types = {
  "index.html": "text/html; charset=utf-8",
  "main.js": "text/javascript; charset=utf-8",
  "main.css": "text/css; charset=utf-8",
  "icon.svg": "image/svg+xml",
};
type Name = keyof typeof types;

export function assetRoutes(): Route[] {
  const file = async (name: Name) =>
    new Reply(200, await readFile(join(__dirname, "console", name)), { "content-type": types[name] });
  // All addresses are relative, so that a proxy may add a prefix. That needs the final slash.
  const redirect = new Reply(302, undefined, { location: "console/" });
  return [
    { method: "GET", path: "/", handle: () => redirect },
    {
      method: "GET",
      path: "/console",
      handle: ({ request }) => (request.url === "/console" ? redirect : file("index.html")),
    },
    ...Object.keys(types).map((name): Route => ({
      method: "GET",
      path: `/console/${name}`,
      handle: () => file(name as Name),
    })),
  ];
}

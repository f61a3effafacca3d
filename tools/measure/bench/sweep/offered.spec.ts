import { commandOf, offeredCommands, routeOf } from "./offered";
import { commandSteps } from "./command-steps";

it("has a command of the product for each step", () => {
  const commands = offeredCommands();
  expect(commandSteps.filter((line) => commandOf(line, commands) === undefined)).toEqual([]);
});

it.each([
  ["GET /topics/-/configs", "GET /topics/-/configs"],
  ["GET /topics/a/configs?all=true", "GET /topics/:name/configs"],
  ["POST /topics/a/configs:alter", "POST /topics/:name/configs::alter"],
  ["GET /status/a/b", "GET /status/*"],
  ["PUT /topics/a/configs", undefined],
])("finds the route of %s", (request, route) => {
  const routes = ["GET /topics/:name/configs", "GET /topics/-/configs", "POST /topics/:name/configs::alter"];
  expect(routeOf(request, [...routes, "GET /status/*"])).toBe(route);
});

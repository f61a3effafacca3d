import { settingsOfEnvironment } from "@moldau/config";
import type { Environment, Given } from "../decide/given";

/** What a container with these variables is given. */
export function givenOf(env: Environment): Given {
  const settings = new Map(settingsOfEnvironment(env).settings.map(({ key, value }) => [key, value]));
  return { env, settings, hostName: "3fa9c1d07b42" };
}

// This is a separate module, so that only the SQL pages load the SQL language package.
import { quoteName } from "@moldau/sql";

export { quoteName };

/** The case of a topic's name does not matter in FROM, so only other characters and reserved words need quotes. */
export function quoteTopic(topic: string): string {
  return quoteName(topic.toUpperCase()) === topic.toUpperCase() ? topic : quoteName(topic);
}

// A node with moldau.settings.from.controllers completes its configuration from the metadata, before its roles start.
import { setTimeout as delay } from "node:timers/promises";
import { type Config, FROM_CONTROLLERS, inheritedSettings, readersOf, withInheritedSettings } from "@moldau/config";
import { storedDocuments } from "@moldau/metadata";
import type { MetadataObserver } from "@moldau/metadata-observer";
import type { Logger } from "@moldau/telemetry";

export const SETTINGS_WAIT = `it waits for the settings of the controllers, which must be running with ${FROM_CONTROLLERS}=true`;

/** The observer does not notify its listeners when it has caught up. */
const CHECK_MS = 20;

interface Parts {
  readonly observer: Pick<MetadataObserver, "subscribe" | "caughtUp" | "image">;
  readonly log: Pick<Logger, "info" | "warn">;
  readonly isStopping: () => boolean;
}

/**
 * Resolves with the node's configuration and the controllers' settings, or with undefined if the node stops first. Like a changed
 * file, a later change takes effect at the next start, so it is only logged. Rejects with a ConfigError if the result is incomplete.
 */
export async function inheritSettings(own: Config, { observer, log, isStopping }: Parts): Promise<Config | undefined> {
  const stored = () => storedDocuments.sharedSettings.byKey.readShared(observer.image);
  // A replayed log passes through settings that no longer hold.
  while (!observer.caughtUp || stored() === undefined) {
    if (isStopping()) return undefined;
    await delay(CHECK_MS);
  }
  let seen = stored()!;
  const settings = inheritedSettings(seen, own.given());
  log.info({ keys: [...settings.keys()] }, "this node has received these settings from the controllers");
  const roles = own.list("process.roles");
  observer.subscribe(() => {
    const shared = stored();
    if (shared === undefined || shared === seen) return;
    seen = shared;
    const now = inheritedSettings(shared, own.given());
    const keys = [...new Set([...settings.keys(), ...now.keys()])].filter(
      (key) => settings.get(key) !== now.get(key) && readersOf(key).roles.some((role) => roles.includes(role)),
    );
    if (keys.length > 0)
      log.warn({ keys }, "these settings have changed at the controllers; restart this node to apply them");
  });
  return withInheritedSettings(own, settings);
}

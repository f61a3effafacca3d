// The gateways' part of mirrors.
import { type ConfigDefinition, define } from "./definition";
import { longEnough } from "./restore-definitions";

export const mirrorRows: readonly ConfigDefinition[] = [
  define(
    "password",
    "moldau.mirror.encryption.key",
    null,
    "Encrypts the credentials for the sources of mirrors in the metadata. All gateways need the same key.",
    { check: longEnough },
  ),
  define(
    "long",
    "moldau.mirror.memory.bytes",
    256 * 1024 * 1024,
    "Limit for the records that a gateway has fetched from the sources of mirrors and not yet appended. A distant source needs more.",
    { min: 1024 * 1024 },
  ),
  define(
    "int",
    "moldau.mirror.sync.interval.ms",
    2_000,
    "How often a mirror looks for new topics, partitions, settings and group offsets at its source.",
    { min: 10 },
  ),
];

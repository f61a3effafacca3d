// The gateways' part of mirrors.
import type { KeyDeclarations } from "./definition";
import { longEnough } from "./restore-definitions";

export const mirrorRows = {
  "moldau.mirror.encryption.key": {
    type: "password",
    documentation:
      "Encrypts the credentials for the sources of mirrors in the metadata. All gateways need the same key.",
    check: longEnough,
  },
  "moldau.mirror.memory.bytes": {
    type: "long",
    default: 256 * 1024 * 1024,
    documentation:
      "Limit for the records that a gateway has fetched from the sources of mirrors and not yet appended. A distant source needs more.",
    min: 1024 * 1024,
  },
  "moldau.mirror.sync.interval.ms": {
    type: "int",
    default: 2_000,
    documentation: "How often a mirror looks for new topics, partitions, settings and group offsets at its source.",
    min: 10,
  },
} as const satisfies KeyDeclarations;

import type { Connection } from "@moldau/net";

type Closable = Pick<Connection, "closed" | "close">;

interface Session {
  readonly user: string;
  isRevoked(): boolean;
}

const CHECK_MS = 5_000;

/**
 * Closes the connections of deleted users and delegation tokens. An account must be missing at two checks in a row, because tools
 * replace a credential by deleting and creating it.
 */
export class Revocations {
  readonly #sessions = new Map<Closable, Session & { wasRevoked?: boolean }>();
  #timer: NodeJS.Timeout | undefined;

  watch(connection: Closable, session: Session): void {
    this.#sessions.set(connection, session);
    this.#timer ??= setInterval(() => this.#check(), CHECK_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #check(): void {
    for (const [connection, session] of this.#sessions) {
      const isRevoked = !connection.closed && session.isRevoked();
      if (isRevoked && session.wasRevoked) connection.close(`the credentials of ${session.user} no longer exist`);
      session.wasRevoked = isRevoked;
      if (connection.closed) this.#sessions.delete(connection);
    }
    if (this.#sessions.size === 0) this.stop();
  }
}

import type { Outcome } from "./oracle";

/** The messages with which Moldau may reject what Java accepts. */
const trueCauses = /is not supported|unknown cipher suites|no enabled cipher suite can use|OpenSSL rejects/;
const SHOWN_MAX = 15;

/** Counts the results of one part of the comparison. */
export class Tally {
  private same = 0;
  private rejectedByJava = 0;
  private readonly unsupported: string[] = [];
  readonly differences: string[] = [];

  constructor(private readonly name: string) {}

  add(input: string, { java, moldau }: { java: Outcome; moldau: Outcome }): void {
    const show = (outcome: Outcome) => (outcome instanceof Error ? outcome.message : JSON.stringify(outcome));
    if (java instanceof Error) this.rejectedByJava++;
    else if (moldau instanceof Error && trueCauses.test(moldau.message)) this.unsupported.push(moldau.message);
    else if (show(java) === show(moldau)) this.same++;
    else this.differences.push(`${input}\n      Java:   ${show(java)}\n      Moldau: ${show(moldau)}`);
  }

  /** A part in which nothing was compared has failed. */
  get hasPassed(): boolean {
    return this.differences.length === 0 && this.same > 0;
  }

  report(): string {
    const { same, unsupported, rejectedByJava, differences } = this;
    return [
      `${this.name}: ${same} the same, ${unsupported.length} rejected with their cause, ${rejectedByJava} rejected by Java, ${differences.length} different`,
      ...unsupported.slice(0, SHOWN_MAX).map((line) => `  rejected: ${line}`),
      ...differences.slice(0, SHOWN_MAX).map((line) => `  DIFFERENT: ${line}`),
    ].join("\n");
  }
}

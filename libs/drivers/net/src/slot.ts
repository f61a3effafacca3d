import { Lent, type Piece } from "@moldau/base";
import type { ExchangeMemory } from "./connection";

/** A request's place in the order of responses. */
export class Slot extends Lent implements ExchangeMemory {
  done = false;
  answer: Piece[] | null = null;
  isFrameFree = false;

  constructor(
    readonly frame: Uint8Array,
    readonly takenMs: number,
    private readonly sendsFiles: () => boolean,
  ) {
    super();
  }

  get acceptsFileRanges(): boolean {
    return this.sendsFiles();
  }

  frameIsFree(): void {
    this.isFrameFree = true;
  }
}

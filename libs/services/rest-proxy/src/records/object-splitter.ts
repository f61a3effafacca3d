import { HttpError } from "@moldau/services-kit";

/** Finds the JSON objects in a text that arrives in pieces. It only counts braces; `JSON.parse` judges the rest. */
export class ObjectSplitter {
  private begun = "";
  private depth = 0;
  private state: "outside" | "in string" | "after backslash" = "outside";

  constructor(private readonly lengthMax: number) {}

  /** Length of the object that has begun and not ended. */
  get pending(): number {
    return this.begun.length;
  }

  /** The objects that end in this piece. Throws where the next one cannot be found any more. */
  *push(piece: string): Generator<string> {
    let start = 0;
    for (let i = 0; i < piece.length; i++) {
      const sign = piece[i]!;
      if (this.state === "after backslash") this.state = "in string";
      else if (this.state === "in string") {
        if (sign === "\\") this.state = "after backslash";
        else if (sign === '"') this.state = "outside";
      } else if (sign === "{") {
        if (this.depth++ === 0) start = i;
      } else if (this.depth === 0) {
        if (sign.trim() === "") continue;
        throw new HttpError(400, `expected { and found ${sign}; send JSON objects one after another, without commas`);
      } else if (sign === '"') this.state = "in string";
      else if (sign === "}" && --this.depth === 0) {
        const whole = this.extended(piece.slice(start, i + 1));
        this.begun = "";
        yield whole;
      }
    }
    if (this.depth > 0) this.begun = this.extended(piece.slice(start));
  }

  private extended(more: string): string {
    if (this.begun.length + more.length <= this.lengthMax) return this.begun + more;
    throw new HttpError(413, `a record is larger than ${this.lengthMax} bytes`);
  }
}

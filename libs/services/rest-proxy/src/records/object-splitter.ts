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

  /** Yields the objects that end in this piece. Throws for text outside an object, or for an object that is too long. */
  *push(piece: string): Generator<string> {
    let start = 0;
    for (let i = 0; i < piece.length; i++) {
      const character = piece[i]!;
      if (this.state === "after backslash") this.state = "in string";
      else if (this.state === "in string") {
        if (character === "\\") this.state = "after backslash";
        else if (character === '"') this.state = "outside";
      } else if (character === "{") {
        if (this.depth++ === 0) start = i;
      } else if (this.depth === 0) {
        if (character.trim() === "") continue;
        throw new HttpError(
          400,
          `expected { and found ${character}; send JSON objects one after another, without commas`,
        );
      } else if (character === '"') this.state = "in string";
      else if (character === "}" && --this.depth === 0) {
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

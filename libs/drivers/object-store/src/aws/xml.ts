import { createRequire } from "node:module";
import type { XMLParser } from "fast-xml-parser";

/** Loaded at the first response, so that a directory store does not pay for it. */
let parser: XMLParser | undefined;

function loadParser(): XMLParser {
  const library = createRequire(__filename)("fast-xml-parser") as typeof import("fast-xml-parser");
  // Text is kept exactly: a key can look like a number or end with a space. htmlEntities enables numeric references.
  return new library.XMLParser({ parseTagValue: false, trimValues: false, htmlEntities: true, removeNSPrefix: true });
}

export function escapeXml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

/** An element of a parsed document. */
export class XmlElement {
  private constructor(private readonly content: unknown) {}

  /** Returns the node above the root element. It has no children if the bytes are not well-formed XML. */
  static parse(bytes: Buffer): XmlElement {
    parser ??= loadParser();
    try {
      // S3 sends spaces to keep the connection alive while it completes a multipart upload.
      return new XmlElement(parser.parse(bytes.toString().trim(), true));
    } catch {
      return new XmlElement(undefined);
    }
  }

  children(name: string): XmlElement[] {
    if (typeof this.content !== "object" || this.content === null) return [];
    return [(this.content as Record<string, unknown>)[name] ?? []].flat().map((each) => new XmlElement(each));
  }

  child(name: string): XmlElement | undefined {
    return this.children(name)[0];
  }

  /** The text of the first child with this name. */
  text(name: string): string | undefined {
    const content = this.child(name)?.content;
    return typeof content === "string" ? content : undefined;
  }
}

import { printable } from "@moldau/admin-kit";
import { labelOf, placeOf, type Trace } from "@moldau/inspect";

export interface Drawing {
  /** Characters in a line. */
  width: number;
  color: boolean;
  /** Replaces the generated ids of nodes in a text. */
  named?: (text: string) => string;
}

/** Left ends of a bar are on whole characters; right ends are on eighths. */
const eighths = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];
const BAR_MIN = 12;
const RED = "\u001b[31m";
const BOLD = "\u001b[1m";
const DIM = "\u001b[2m";
const PLAIN = "\u001b[0m";

/** A trace as bars over time, one line for each part, below the process that recorded it. */
export function waterfall(trace: Trace, { width, color, named = String }: Drawing): string {
  const { parts, slowest, startMs, durationMs } = trace;
  const paint = (style: string, text: string) => (color ? `${style}${text}${PLAIN}` : text);
  const labels = parts.map((part) => `${"  ".repeat(part.depth)}${printable(named(labelOf(part)))}`);
  const places = parts.map((part) => printable(named(placeOf(part))));
  const times = parts.map((part) => ms(part.durationMs));
  const [placeWidth, labelWidth, timeWidth] = [places, labels, times].map((texts) =>
    Math.max(...texts.map(({ length }) => length)),
  ) as [number, number, number];
  const mark = "  ◀ slowest";
  const barWidth = Math.max(BAR_MIN, width - placeWidth - labelWidth - timeWidth - mark.length - 6);
  const lines = parts.map((part, i) => {
    const isSlowest = part === slowest;
    const bar = barOf((part.startMs - startMs) / durationMs, part.durationMs / durationMs, barWidth);
    const place = places[i] === places[i - 1] ? "" : places[i]!;
    const error = part.error === undefined ? "" : `  ${printable(part.error)}`;
    const style = part.error !== undefined || isSlowest ? RED : "";
    return [
      paint(DIM, place.padEnd(placeWidth)),
      paint(isSlowest ? BOLD : "", labels[i]!.padEnd(labelWidth)),
      paint(style, bar.padEnd(barWidth)),
      `${times[i]!.padStart(timeWidth)}${isSlowest ? paint(RED, mark) : ""}${error}`,
    ].join("  ");
  });
  return [`trace ${trace.traceId}, ${ms(durationMs)}`, ...lines].map((line) => line.trimEnd()).join("\n");
}

/** A bar for a share of the line; the shortest is still visible. */
function barOf(from: number, share: number, width: number): string {
  const start = Math.min(width - 1, Math.floor(from * width));
  const length = Math.min(width - start, share * width);
  const filled = Math.floor(length);
  const rest = eighths[Math.floor((length - filled) * 8)]!;
  return " ".repeat(start) + ("█".repeat(filled) + rest || "▏");
}

export function ms(value: number): string {
  if (value < 10) return `${value.toFixed(2)} ms`;
  return `${value.toFixed(value < 100 ? 1 : 0)} ms`;
}

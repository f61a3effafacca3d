// Prometheus' text exposition format, version 0.0.4.

export const METRICS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

export function header(line: (text: string) => void, name: string, help: string, kind: string): void {
  line(`# HELP ${name} ${help.replaceAll("\\", "\\\\").replaceAll("\n", "\\n")}`);
  line(`# TYPE ${name} ${kind}`);
}

export function labelText(names: readonly string[], values: readonly string[]): string {
  if (names.length === 0) return "";
  let text = "";
  for (let i = 0; i < names.length; i++) {
    text += `${i === 0 ? "{" : ","}${names[i]}="${escaped(values[i] ?? "")}"`;
  }
  return `${text}}`;
}

function escaped(value: string): string {
  if (!/[\\"\n]/.test(value)) return value;
  return value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

export function numberText(value: number): string {
  if (value === Infinity) return "+Inf";
  return value === -Infinity ? "-Inf" : String(value);
}

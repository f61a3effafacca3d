// Dates and times as the server prints them.
import { formatMicros } from "@moldau/rows";
import type { LocalDateTime } from "./definition";

export function formatDate({ year, month, day }: LocalDateTime): string {
  return `${String(year).padStart(4, "0")}-${String(month).padStart(2, "0")}-${String(day).padStart(2, "0")}`;
}

export function formatDateTime(value: LocalDateTime): string {
  return `${formatDate(value)} ${formatMicros(value.micros)}`;
}

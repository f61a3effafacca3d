// Dates and times as the server prints them.
import { isoTime } from "@moldau/connectors-change-capture";
import type { LocalDateTime } from "./definition";

export function formatDate({ year, month, day }: LocalDateTime): string {
  return `${String(year).padStart(4, "0")}-${String(month).padStart(2, "0")}-${String(day).padStart(2, "0")}`;
}

export function formatTime(micros: number): string {
  return `${micros < 0 ? "-" : ""}${isoTime(Math.abs(micros), 6)}`;
}

export function formatDateTime(value: LocalDateTime): string {
  return `${formatDate(value)} ${formatTime(value.micros)}`;
}

// PostgreSQL's `inet` and `cidr`, as the text that it prints. That text is unique for a value, except that an `inet` omits the
// prefix length of a single host.
import { excerpt, ValueError } from "@moldau/rows";

const BYTE = String.raw`(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`;
const IPV4 = new RegExp(String.raw`^${BYTE}(?:\.${BYTE}){3}(?:/(?:3[0-2]|[12]?\d))?$`);

/** The result of a cast to TEXT, which is also identical for equal values. */
export function addressText(text: string): string {
  if (text.includes("/")) return text;
  return `${text}/${text.includes(":") ? 128 : 32}`;
}

/** An IPv6 address has many spellings, so a literal must be of IPv4. @throws ValueError */
export function addressLiteral(text: string): string {
  if (IPV4.test(text)) return text.replace(/\/32$/, "");
  throw new ValueError(`${excerpt(text)} is not an IPv4 address; for IPv6, cast the column to TEXT, as in '::1/128'`);
}

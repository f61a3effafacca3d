/** The document and the decoded fragment that a reference names. `base` may be relative itself, or "". Source: RFC 3986, 5.2. */
export function resolveUri(reference: string, base: string): { document: string; fragment: string } {
  const to = partsOf(reference);
  const fragment = decoded(to.fragment);
  if (reference === "" || reference.startsWith("#")) return { document: base, fragment };
  const from = partsOf(base);
  const origin = to.scheme ? to.scheme + to.authority : from.scheme + (to.authority || from.authority);
  const isRooted = to.scheme || to.authority || to.path.startsWith("/");
  const folder = from.path.slice(0, from.path.lastIndexOf("/") + 1) || (from.authority && "/");
  return { document: origin + withoutDots(isRooted ? to.path : folder + to.path), fragment };
}

function partsOf(uri: string) {
  const [, scheme = "", authority = "", path = "", fragment = ""] =
    /^([a-z][a-z\d+.-]*:)?(\/\/[^/#]*)?([^#]*)#?(.*)$/is.exec(uri)!;
  return { scheme, authority, path, fragment };
}

function withoutDots(path: string): string {
  const kept: string[] = [];
  for (const segment of path.split("/")) {
    if (segment === ".." && kept.at(-1) && kept.at(-1) !== "..") kept.pop();
    else if (segment !== ".") kept.push(segment);
  }
  return kept.join("/");
}

function decoded(fragment: string): string {
  try {
    return decodeURIComponent(fragment);
  } catch {
    return fragment;
  }
}

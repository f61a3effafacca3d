export function fetchJars(pom: string, directory: string): string | undefined;

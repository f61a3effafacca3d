/** Whether the schema registry, the SQL server or Connect keeps its state in a topic of this name by default. */
export function isServiceTopic(name: string): boolean {
  return name === "_schemas" || name.startsWith("_moldau-");
}

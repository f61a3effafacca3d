import type { ConfigDefinition, ConfigOf, Configurable, Properties } from "../config/definition";

export interface Log {
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  /** Present in a worker's task. Open an incident with `reportIncident`, and resolve it when its damage is repaired. */
  incidents?: { open(incident: Incident): void; resolve(key: string): void };
}

/** Data was lost, skipped or falsified. */
export interface Incident {
  /** Identifies the damage within the connector. While it is open, further reports with this key are only logged. */
  readonly key: string;
  readonly message: string;
  /** A sentence that names the action, or the command in backticks. */
  readonly repair: string;
  /** The topics whose readers are affected. The default is all that the connector writes. */
  readonly topics?: readonly string[] | undefined;
  /**
   * Keeps the incident closed if it was acknowledged after the same report. Set it if the message identifies a cause that each
   * start of the task finds again, such as a column or a range of offsets.
   */
  readonly ifChanged?: boolean | undefined;
}

/** What the worker's operator allows. A caller of the REST API chooses a connector's paths and hosts. */
export interface Access {
  /**
   * Resolves links, and returns the path to open. The file need not exist.
   * @throws ConfigError if the path is outside the allowed folders
   */
  path(path: string): Promise<string>;
  /**
   * Checks an IP address before a connection to it.
   * @throws ConfigError if the address is link-local and the operator has not allowed it
   */
  address(address: string): void;
}

export interface Context<C> {
  readonly connectorName: string;
  readonly config: C;
  /** The configuration as text, with the values of config providers resolved. In a task, it includes what `tasks` returned. */
  readonly properties: Properties;
  /** Aborted when the task must stop, or when a validation times out. */
  readonly signal: AbortSignal;
  readonly log: Log;
  readonly access: Access;
}

export interface TaskContext<C> extends Context<C> {
  readonly taskId: number;
  readonly taskCount: number;
}

export interface PluginDescription<D extends ConfigDefinition> extends Configurable<D> {
  /** What `connector.class` or `transforms.NAME.type` selects. The part after the last dot selects it too. */
  readonly name: string;
  /** Other class names that select the plug-in. */
  readonly aliases?: readonly string[];
  readonly version?: string;
  readonly documentation?: string;
}

export interface ConnectorDescription<D extends ConfigDefinition> extends PluginDescription<D> {
  /**
   * Checks the keys against each other, and tests the connection. It runs during validation, and changes nothing.
   * @throws ConfigError
   */
  validate?(context: Context<ConfigOf<D>>): Promise<void> | void;
  /** Returns the properties that are added to the connector's for each task. They are stored, so they must not contain secrets. */
  tasks?(context: Context<ConfigOf<D>>, tasksMax: number): Promise<readonly Properties[]> | readonly Properties[];
}

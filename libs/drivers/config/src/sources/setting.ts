/** A setting with the place that it comes from. */
export interface Setting {
  key: string;
  value: string;
  where: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

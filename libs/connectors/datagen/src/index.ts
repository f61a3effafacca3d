import { datagen } from "./datagen";

export { datagen };
export const plugins = [datagen];

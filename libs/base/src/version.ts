/** The version of the package. `npm run sync` copies it from the root's package.json. */
export const MOLDAU_VERSION = "0.8.0";

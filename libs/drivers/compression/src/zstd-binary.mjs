// Only for bundlers, which put the bytes into the bundle: they cannot see a file that is read at run time.
export { default } from "../../../../node_modules/@bokuweb/zstd-wasm/dist/common/zstd.wasm" with { type: "bytes" };

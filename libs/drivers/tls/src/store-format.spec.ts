import { storeFormatOf } from "./store-format";

it.each([
  ["JKS", Buffer.from("feedfeed00000002", "hex"), "JKS"],
  ["PKCS12", Buffer.from("3082045c020103", "hex"), "PKCS12"],
  ["PEM", Buffer.from("-----BEGIN CERTIFICATE-----\n"), "PEM"],
  [
    "PEM behind a comment and a byte order mark",
    Buffer.from("\ufeffsubject=CN = a\n-----BEGIN CERTIFICATE-----\n"),
    "PEM",
  ],
  [
    "PEM after kilobytes of text that begins with 0",
    Buffer.from(`0${" ".repeat(5000)}-----BEGIN CERTIFICATE-----`),
    "PEM",
  ],
  ["PEM in UTF-16", Buffer.from("\ufeff-----BEGIN CERTIFICATE-----", "utf16le"), "PEM"],
  ["text", Buffer.from("password=secret"), undefined],
  ["an empty file", Buffer.alloc(0), undefined],
])("%s is recognised by its content", (_name, bytes, format) => {
  expect(storeFormatOf(bytes)).toBe(format);
});

// Names, types and numbers of the files that schemas import without a reference.
// Sources: google/type of googleapis, and Confluent's protobuf-types; both are under the Apache License 2.0.

/** Fields are numbered from 1. */
const fields = (list: string) =>
  list
    .split(/,\s+/)
    .map((field, i) => `${field} = ${i + 1};`)
    .join(" ");
const message = (name: string, list: string) => `message ${name} { ${fields(list)} }`;
const enumeration = (name: string, list: string) =>
  `enum ${name} { ${list
    .split(/\s+/)
    .map((value, i) => `${value} = ${i};`)
    .join(" ")} }`;

const googleTypes = {
  calendar_period: enumeration(
    "CalendarPeriod",
    "CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR",
  ),
  color: message("Color", "float red, float green, float blue, google.protobuf.FloatValue alpha"),
  date: message("Date", "int32 year, int32 month, int32 day"),
  datetime: `
    message DateTime {
      ${fields("int32 year, int32 month, int32 day, int32 hours, int32 minutes, int32 seconds, int32 nanos")}
      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
    }
    ${message("TimeZone", "string id, string version")}`,
  dayofweek: enumeration(
    "DayOfWeek",
    "DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY",
  ),
  decimal: message("Decimal", "string value"),
  expr: message("Expr", "string expression, string title, string description, string location"),
  fraction: message("Fraction", "int64 numerator, int64 denominator"),
  interval: message("Interval", "google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time"),
  latlng: message("LatLng", "double latitude, double longitude"),
  localized_text: message("LocalizedText", "string text, string language_code"),
  money: message("Money", "string currency_code, int64 units, int32 nanos"),
  month: enumeration(
    "Month",
    "MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER",
  ),
  phone_number: `
    message PhoneNumber {
      ${message("ShortCode", "string region_code, string number")}
      oneof kind { string e164_number = 1; ShortCode short_code = 2; }
      string extension = 3;
    }`,
  postal_address: message(
    "PostalAddress",
    `int32 revision, string region_code, string language_code, string postal_code, string sorting_code,
     string administrative_area, string locality, string sublocality, repeated string address_lines,
     repeated string recipients, string organization`,
  ),
  quaternion: message("Quaternion", "double x, double y, double z, double w"),
  timeofday: message("TimeOfDay", "int32 hours, int32 minutes, int32 seconds, int32 nanos"),
};

const meta = `
  ${message("Meta", "string doc, map<string,string> params, repeated string tags, repeated Rule rules")}
  ${message("Rule", "string name, string doc, string expr, string sql")}
  extend google.protobuf.FileOptions { Meta file_meta = 1088; }
  extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
  extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
  extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
  extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }`;

const confluentTypes = {
  decimal: message("Decimal", "bytes value, uint32 precision, int32 scale"),
  variant: message("Variant", "bytes metadata, bytes value"),
};

const packages = { "google.type": googleTypes, confluent: { meta }, "confluent.type": confluentTypes };

export const builtInTexts = Object.entries(packages).flatMap(([name, files]) =>
  Object.entries(files).map(([file, body]) => ({
    path: `${name.replace(".", "/")}/${file}.proto`,
    text: `syntax = "proto3"; package ${name}; ${body}`,
  })),
);

import { evaluate, examples } from "../../testing/evaluate";
import { scalarFunctions } from ".";

const table = examples(String.raw`
  ABS(-1.50)                                   ==> 1.50: DECIMAL(3, 2)
  ARRAY[CEIL(-1.5), FLOOR(-1.5)]               ==> [-1.0, -2.0]: ARRAY<DECIMAL(2, 1)>
  ARRAY[ROUND(2.5e0), ROUND(-2.5e0), ROUND(155, -1), TRUNC(-1.9e0)] ==> [3, -2, 160, -1]: ARRAY<BIGINT>
  ARRAY[ROUND(1.005e0, 2), TRUNC(1.19e0, 1), ROUND(1e0, -2000000000)] ==> [1.01, 1.1, 0.0]: ARRAY<DOUBLE>
  ROUND(-1.25, 1)                              ==> -1.20: DECIMAL(3, 2)
  SIGN(-0.1)                                   ==> -1: INTEGER
  ARRAY[SQRT(9), CBRT(8), EXP(0), LN(1), LOG(2, 8), POWER(2, 10)] ==> [3.0, 2.0, 1.0, 0.0, 3.0, 1024.0]: ARRAY<DOUBLE>
  TRANSFORM(ARRAY[SIN(1), COS(1), TAN(1), COT(1), SINH(1), COSH(1), TANH(1)], x => ROUND(x, 2)) ==> [0.84, 0.54, 1.56, 0.64, 1.18, 1.54, 0.76]: ARRAY<DOUBLE>
  TRANSFORM(ARRAY[ASIN(1), ACOS(1), ATAN(1), ATAN2(0, -1), PI(), RADIANS(30)], x => ROUND(DEGREES(x))) ==> [90, 0, 45, 180, 180, 30]: ARRAY<BIGINT>
  RANDOM() BETWEEN 0 AND 1                     ==> true: BOOLEAN
  ARRAY[ROUND(GEO_DISTANCE(0, 0, 90, 0, ns)), ROUND(GEO_DISTANCE(0, 0, 0, 90, 'miles'))] ==> [10008, 6219]: ARRAY<BIGINT>
  ARRAY[COALESCE(ni, NULL, 3), IFNULL(ni, 1), NULLIF(1, 1), AS_VALUE(2)] ==> [3, 1, null, 2]: ARRAY<INTEGER>
  ARRAY[GREATEST(1, ni, 3), LEAST(ni, 2, 3)]   ==> [3, 2]: ARRAY<INTEGER>
  GREATEST(10.5, 0.125)                        ==> 10.500: DECIMAL(5, 3)
  ARRAY[ARRAY_LENGTH(ARRAY[ni]), ARRAY_MAX(ARRAY[1, ni, 2]), ARRAY_MIN(ARRAY[ni, 3])] ==> [1, 2, 3]: ARRAY<INTEGER>
  ARRAY_CONTAINS(ARRAY[ARRAY[1]], ARRAY[1])    ==> true: BOOLEAN
  ARRAY_SORT(ARRAY[2, ni, 10], 'desc')         ==> [10, 2, null]: ARRAY<INTEGER>
  ARRAY_DISTINCT(ARRAY[1.0, 1.00, 2])          ==> [1.00, 2.00]: ARRAY<DECIMAL(12, 2)>
  ARRAY[ARRAY_EXCEPT(ARRAY[1, 1, 2], ARRAY[2]), ARRAY_INTERSECT(ARRAY[1, 2], ARRAY[2]), ARRAY_UNION(ARRAY[1], ARRAY[2, 1])] ==> [[1], [2], [1, 2]]: ARRAY<ARRAY<INTEGER>>
  ARRAY_REMOVE(ARRAY_CONCAT(ARRAY[1, ni], ARRAY[1]), NULL) ==> [1, 1]: ARRAY<INTEGER>
  ARRAY_JOIN(ARRAY[1e0, NULL], '|')            ==> 1.0|null: STRING
  SLICE(GENERATE_SERIES(9, 1, -2), 2, 3)       ==> [7, 5]: ARRAY<INTEGER>
  MAP_UNION(AS_MAP(ARRAY['a', 'b'], ARRAY[1, 2]), MAP('b' := 3)) ==> {a=1, b=3}: MAP<STRING, INTEGER>
  ARRAY[MAP_KEYS(MAP(1 := 2)), MAP_VALUES(MAP(1 := 2))] ==> [[1], [2]]: ARRAY<ARRAY<INTEGER>>
  ENTRIES(MAP('b' := 1, 'a' := 2), TRUE)       ==> [Struct{K=a,V=2}, Struct{K=b,V=1}]: ARRAY<STRUCT<K STRING, V INTEGER>>
  TRANSFORM(FILTER(MAP('a' := 1, 'b' := 2), (k, v) => v > 1), (k, v) => v, (k, v) => k) ==> {2=b}: MAP<INTEGER, STRING>
  REDUCE(ARRAY[1, 2], 0e0, (sum, x) => sum + x) ==> 3.0: DOUBLE
  CONCAT('a', ns, CONCAT_WS('-', 'b', ns, 'c')) ==> ab-c: STRING
  ARRAY[UCASE('aß'), LCASE('AB'), INITCAP('ab cD'), TRIM('  a ')] ==> [ASS, ab, Ab Cd, a]: ARRAY<STRING>
  ARRAY[SUBSTRING('moldau', 2, 3), SUBSTRING('moldau', -3), SUBSTRING('a', 5)] ==> [old, dau, ]: ARRAY<STRING>
  ARRAY[LPAD('7', 4, 'ab'), RPAD('abc', 2, '.'), LPAD('a', 2, ''), REPEAT('ab', 2)] ==> [aba7, ab, null, abab]: ARRAY<STRING>
  ARRAY[REPLACE('a.a', '.', '$&'), REPLACE('ab', '', '-')] ==> [a$&a, -a-b-]: ARRAY<STRING>
  ARRAY[LEN('é'), INSTR('banana', 'an', 1, 2), INSTR('banana', 'a', -2), FIELD('b', 'a', 'b')] ==> [1, 4, 4, 2]: ARRAY<INTEGER>
  SPLIT(',a,', ',')                            ==> [, a, ]: ARRAY<STRING>
  SPLIT_TO_MAP('a=1;b;a=2', ';', '=')          ==> {a=2}: MAP<STRING, STRING>
  ARRAY[CHR(65), CHR('\u00e9'), CHR(-1), ELT(2, 'a', 'b')] ==> [A, é, null, b]: ARRAY<STRING>
  ARRAY[MASK('Ab 1'), MASK('Ab 1', '*', NULL, '0', NULL)] ==> [Xx-n, *b 0]: ARRAY<STRING>
  ARRAY[MASK_LEFT('abc', 1), MASK_RIGHT('abc', 1), MASK_KEEP_LEFT('abc', 1), MASK_KEEP_RIGHT('abc', 1)] ==> [xbc, abx, axx, xxc]: ARRAY<STRING>
  UUID(TO_BYTES(REPEAT('0f', 16), 'hex'))      ==> 0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f: STRING
  FROM_BYTES(LPAD(TO_BYTES('é', 'utf8'), 3, TO_BYTES('/w==', 'base64')), 'hex') ==> FFC3A9: STRING
  TO_BYTES('abc', 'hex')                       ==> error: TO_BYTES: "abc" is not valid hex
  ENCODE('0x6869', 'hex', 'base64')            ==> aGk=: STRING
  INT_FROM_BYTES(TO_BYTES('feffffff', 'hex'), 'LITTLE_ENDIAN') ==> -2: INTEGER
  BIGINT_FROM_BYTES(TO_BYTES('7fffffffffffffff', 'hex')) ==> 9223372036854775807: BIGINT
  DOUBLE_FROM_BYTES(TO_BYTES('3ff8000000000000', 'hex')) ==> 1.5: DOUBLE
  TRANSFORM(ARRAY[MD5('abc'), SHA1('abc'), SHA256('abc'), SHA512('abc')], x => SUBSTRING(x, 1, 6)) ==> [900150, a9993e, ba7816, ddaf35]: ARRAY<STRING>
  REGEXP_EXTRACT('(\p{Alpha}+)([\p{Digit}x]+)', '-ab1x2', 2) ==> 1x2: STRING
  REGEXP_EXTRACT_ALL('\d+', 'a1b22')           ==> [1, 22]: ARRAY<STRING>
  REGEXP_REPLACE('ab', '(a)(\u0062)', '$2\$$10') ==> b$a0: STRING
  REGEXP_EXTRACT('(a+)+b', REPEAT('a', 99))    ==> null: STRING
  REGEXP_SPLIT_TO_ARRAY('1a2bb', '[a-z]')      ==> [1, 2, , ]: ARRAY<STRING>
  EXTRACTJSONFIELD('{"a": [{"b.c": 1.50}]}', '$.a[0]["b.c"]') ==> 1.50: STRING
  EXTRACTJSONFIELD('{}', '$.constructor')      ==> null: STRING
  ARRAY[IS_JSON_STRING('1'), IS_JSON_STRING('1 x'), JSON_ARRAY_CONTAINS('[1]', 1), JSON_ARRAY_CONTAINS('[1]', '1')] ==> [true, false, true, false]: ARRAY<BOOLEAN>
  JSON_ARRAY_LENGTH('[1, [2, 3]]')             ==> 2: INTEGER
  ARRAY[JSON_ITEMS('[1, {"a": 2}]'), JSON_KEYS('{"b": 1, "1": 2}')] ==> [[1, {"a":2}], [b, 1]]: ARRAY<ARRAY<STRING>>
  JSON_RECORDS('{"a": [1]}')                   ==> {a=[1]}: MAP<STRING, STRING>
  ARRAY[JSON_CONCAT('{"a": 1}', '{"a": 2}'), JSON_CONCAT('[1]', '{}', 'null')] ==> [{"a":2}, [1,{},null]]: ARRAY<STRING>
  TO_JSON_STRING(STRUCT(a := ARRAY[1e0, NULL], b := FROM_DAYS(1))) ==> {"A":[1.0,null],"B":"1970-01-02"}: STRING
  ARRAY[UNIX_TIMESTAMP(FROM_UNIXTIME(5)), UNIX_DATE('1970-01-03')] ==> [5, 2]: ARRAY<BIGINT>
  FORMAT_TIMESTAMP('2024-07-04T20:05', 'EEE d MMMM yy h:mm a z XXX', 'America/New_York') ==> Thu 4 July 24 4:05 PM EDT -04:00: STRING
  PARSE_TIMESTAMP('20240331023000123', 'yyyyMMddHHmmssSSS', 'Europe/Paris') ==> 2024-03-31T01:30:00.123: TIMESTAMP
  PARSE_TIMESTAMP('2024-10-27 02:30', 'yyyy-MM-dd HH:mm[:ss]', 'Europe/Paris') ==> 2024-10-27T00:30:00.000: TIMESTAMP
  FORMAT_DATE(PARSE_DATE('30 DEC 2024', 'dd MMM yyyy'), 'YYYY-ww DDD') ==> 2025-01 365: STRING
  FORMAT_TIME(PARSE_TIME('12:01 am', 'hh:mm a'), 'HH''h''mm') ==> 00h01: STRING
  PARSE_DATE('2024-13', 'yyyy-MM')             ==> error: PARSE_DATE: "2024-13" does not match the pattern "yyyy-MM"
  TIMESTAMPTOSTRING(STRINGTOTIMESTAMP('01:00+0100', 'HH:mmZ'), 'yyyy HH') ==> 1970 00: STRING
  DATETOSTRING(STRINGTODATE('2023-02-31', 'yyyy-MM-dd'), 'M/d') ==> 2/28: STRING
  CONVERT_TZ('2024-01-01T12:00', 'Asia/Tokyo', '-01:00') ==> 2024-01-01T02:00:00.000: TIMESTAMP
  TIMESTAMPSUB(HOURS, 1, TIMESTAMPADD(DAY, 1, '2024-01-01')) ==> 2024-01-01T23:00:00.000: TIMESTAMP
  TIMESUB(SECONDS, 1, TIMEADD(HOURS, 2, '23:00')) ==> 00:59:59: TIME
  DATESUB(DAYS, 1, DATEADD(HOURS, 49, '2024-02-28')) ==> 2024-02-29: DATE
  ARRAY[URL_ENCODE_PARAM('a é~*'), URL_DECODE_PARAM('a+%C3%A9')] ==> [a+%C3%A9%7E*, a é]: ARRAY<STRING>
  ARRAY[URL_EXTRACT_PROTOCOL('ftp://a'), URL_EXTRACT_HOST('//u@[::1]:1'), URL_EXTRACT_PATH('s://a/b%20c?d')] ==> [ftp, [::1], /b c]: ARRAY<STRING>
  ARRAY[URL_EXTRACT_QUERY('?a=%20b#c'), URL_EXTRACT_FRAGMENT('a#c'), URL_EXTRACT_PARAMETER('?a=1%262&b', 'a')] ==> [a= b, c, 1&2]: ARRAY<STRING>
  URL_EXTRACT_PORT('http://a:80/')             ==> 80: INTEGER
`);

it.each(table)("%s is %s", (text, expected) => expect(evaluate(text)).toBe(expected));

it("has an example of every function", () => {
  const called = new Set(table.flatMap(([text]) => text.match(/\w+(?=\()/g) ?? []));
  expect(scalarFunctions.map(({ name }) => name).filter((name) => !called.has(name))).toEqual([]);
});

// Reads lines of dialect, time zone, start, count and expression, separated by tabs. Prints the next occurrences of each in ms since
// the epoch, or "rejected".
import module java.base;

void main() throws IOException {
  for (String line : new String(System.in.readAllBytes()).split("\n")) {
    String[] fields = line.split("\t");
    ZoneId zone = ZoneId.of(fields[1]);
    try {
      UnaryOperator<Instant> next = fields[0].equals("quartz") ? quartz(fields[4], zone) : spring(fields[4], zone);
      Stream<Instant> times = Stream.iterate(Instant.ofEpochMilli(Long.parseLong(fields[2])), Objects::nonNull, next);
      IO.println(times.skip(1).limit(Long.parseLong(fields[3])).map(Instant::toEpochMilli).toList());
    } catch (ParseException | IllegalArgumentException rejection) {
      IO.println("\"rejected\"");
    }
  }
}

UnaryOperator<Instant> quartz(String cron, ZoneId zone) throws ParseException {
  var expression = new org.quartz.CronExpression(cron);
  expression.setTimeZone(TimeZone.getTimeZone(zone));
  return after -> Optional.ofNullable(expression.getTimeAfter(Date.from(after))).map(Date::toInstant).orElse(null);
}

UnaryOperator<Instant> spring(String cron, ZoneId zone) {
  var expression = org.springframework.scheduling.support.CronExpression.parse(cron);
  return after -> Optional.ofNullable(expression.next(after.atZone(zone))).map(ZonedDateTime::toInstant).orElse(null);
}

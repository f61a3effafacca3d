import java.util.List;
import java.util.stream.IntStream;

/** The functions that steps apply. scenario/functions.ts has the same ones. */
final class Functions {
    private static final List<String> KEYS = List.of("a", "ab", "b", "\u00e9");
    private static final int TEXT_LENGTH_MAX = 20;

    private static int hash(String text) {
        return (text.hashCode() * 0x9e3779b1) >>> 12;
    }

    static int choose(int bound, int id, String a, String b) {
        return hash(id + "|" + a + "|" + b) % bound;
    }

    static boolean test(int id, String key, String value) {
        return choose(4, id, key, value) > 0;
    }

    static String key(int id, String a, String b) {
        int choice = choose(13, id, a, b);
        return choice == 12 ? null : KEYS.get(choice % KEYS.size());
    }

    static String combine(String a, String operator, String b) {
        String text = a + operator + b;
        return text.length() > TEXT_LENGTH_MAX ? "#" + hash(text) : text;
    }

    static String combineOrNull(int id, String a, String operator, String b) {
        return choose(15, id, a, b) == 0 ? null : combine(a, operator, b);
    }

    static List<String> values(int id, String key, String value) {
        return IntStream.range(0, choose(3, id, key, value)).mapToObj(index -> combine(value, ".", "" + index)).toList();
    }
}

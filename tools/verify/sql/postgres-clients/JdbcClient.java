import java.math.BigDecimal;
import java.sql.*;
import java.util.*;

/** Prints what the JDBC driver returns. libpq's environment variables name the server. */
public class JdbcClient {
  public static void main(String[] arguments) throws SQLException {
    for (String options : List.of("", "prepareThreshold=-1", "preferQueryMode=simple")) {
      System.out.println("== " + options);
      try (Connection connection = connect(options)) {
        queries(connection);
        if (!options.isEmpty()) continue;
        metadata(connection.getMetaData());
        cancel(connection.createStatement());
      }
    }
  }

  static Connection connect(String options) throws SQLException {
    Map<String, String> env = System.getenv();
    Properties properties = new Properties();
    for (String name : List.of("user", "password", "sslmode", "sslrootcert")) {
      String value = env.get("PG" + name.toUpperCase(Locale.ROOT));
      if (value != null) properties.put(name, value);
    }
    String url = "jdbc:postgresql://" + env.get("PGHOST") + ":" + env.get("PGPORT") + "/" + env.get("PGDATABASE");
    return DriverManager.getConnection(url + "?" + options, properties);
  }

  static void queries(Connection connection) throws SQLException {
    System.out.println(connection.isValid(60) + " " + connection.getSchema() + " " + connection.getTransactionIsolation());
    for (String name : List.of("customers", "orders", "revenue", "details"))
      show(connection.prepareStatement("SELECT * FROM " + name + " ORDER BY id").executeQuery());
    PreparedStatement join = connection.prepareStatement(
        "SELECT c.name, o.id, o.total FROM orders o JOIN customers c ON c.id = o.customer_id WHERE o.total > ? AND o.placed < ?"
            + " AND c.name <> ? AND c.id = ANY(?) AND (o.due >= ? OR c.active = ?) AND o.id <> ? ORDER BY o.id LIMIT ?");
    // From the fifth execution on, the statement is prepared, and its results are binary.
    for (int round = 1; round <= 7; round++) {
      join.setBigDecimal(1, new BigDecimal("-0.5"));
      join.setTimestamp(2, Timestamp.valueOf("2025-01-01 00:00:00.5"));
      join.setString(3, "'; --");
      join.setArray(4, connection.createArrayOf("int4", new Integer[] {1, 2}));
      join.setDate(5, java.sql.Date.valueOf("2024-01-01"));
      join.setBoolean(6, true);
      join.setLong(7, round);
      join.setInt(8, round);
      show(join.executeQuery());
    }
    connection.setAutoCommit(false);
    connection.setReadOnly(true);
    Statement paged = connection.createStatement();
    paged.setFetchSize(3);
    show(paged.executeQuery("SELECT id, 'a' || id, count(*) OVER () FROM orders ORDER BY 1"));
    for (String sql : List.of("SELECT * FROM nothing", "SELECT 1")) {
      try {
        paged.executeQuery(sql);
      } catch (SQLException error) {
        System.out.println(error.getSQLState());
      }
    }
    connection.rollback();
    connection.setAutoCommit(true);
  }

  static void cancel(Statement statement) throws SQLException {
    StringJoiner tables = new StringJoiner(", ");
    for (int index = 0; index < 24; index++) tables.add("customers c" + index);
    statement.setQueryTimeout(1);
    try {
      statement.executeQuery("SELECT count(*) FROM " + tables);
    } catch (SQLException error) {
      System.out.println(error.getSQLState());
    }
  }

  static void metadata(DatabaseMetaData data) throws SQLException {
    ParameterMetaData parameters = data.getConnection()
        .prepareStatement("SELECT id FROM orders WHERE total > ? AND due = ? AND id + ? > 0 LIMIT ?").getParameterMetaData();
    for (int index = 1; index <= 4; index++) System.out.println(parameters.getParameterTypeName(index));
    System.out.println(data.getDatabaseProductName() + " " + data.getMaxColumnNameLength());
    show(data.getSchemas());
    show(data.getTables(null, "public", "%", new String[] {"TABLE", "VIEW"}));
    show(data.getTables("moldau", null, "rev%", null));
    show(data.getColumns(null, "public", "%", "%"));
    for (ResultSet none : List.of(
        data.getPrimaryKeys(null, "public", "revenue"),
        data.getImportedKeys(null, "public", "orders"),
        data.getExportedKeys(null, "public", "orders"),
        data.getIndexInfo(null, "public", "orders", false, true),
        data.getFunctions(null, "public", "%"),
        data.getProcedures(null, "public", "%"))) System.out.println(none.next());
    System.out.println(has(data.getCatalogs(), "moldau") + " " + has(data.getTypeInfo(), "numeric"));
  }

  static boolean has(ResultSet rows, String first) throws SQLException {
    while (rows.next()) if (first.equals(rows.getString(1))) return true;
    return false;
  }

  static void show(ResultSet rows) throws SQLException {
    ResultSetMetaData columns = rows.getMetaData();
    int count = columns.getColumnCount();
    for (int index = 1; index <= count; index++) System.out.print(columns.getColumnLabel(index) + " ");
    System.out.println();
    while (rows.next()) {
      for (int index = 1; index <= count; index++) {
        Object value = rows.getObject(index);
        if (value instanceof Array array) value = Arrays.toString((Object[]) array.getArray());
        System.out.print(value + (value == null ? "" : ":" + value.getClass().getSimpleName()) + " ");
      }
      System.out.println();
    }
  }
}

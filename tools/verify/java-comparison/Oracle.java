import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.security.*;
import java.security.cert.*;
import java.security.cert.Certificate;
import java.util.*;
import javax.net.ssl.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.security.ssl.*;

/** Responds to requests on standard input. A line is a list of fields in base64; a response begins with "ok" or "error". */
public class Oracle {
  public static void main(String[] args) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var request = Arrays.stream(line.split(" ", -1)).map(field -> new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8)).toList();
      var response = new ArrayList<>(List.of("ok"));
      try {
        response.addAll(respond(request.get(0), request.subList(1, request.size())));
      } catch (Exception | StackOverflowError error) {
        response = new ArrayList<>(List.of("error", error.toString()));
      }
      System.out.println(String.join(" ", response.stream().map(field -> Base64.getEncoder().encodeToString(field.getBytes(StandardCharsets.UTF_8))).toList()));
    }
  }

  static List<String> respond(String command, List<String> args) throws Exception {
    return switch (command) {
      case "version" -> List.of(String.valueOf(Runtime.version().feature()));
      case "principals" -> principals(args.get(0), args.subList(1, args.size()));
      case "properties" -> entries(properties(args.get(0)));
      case "key" -> key(factory(args.get(0)).keystore());
      case "trusted" -> trusted(factory(args.get(0)).truststore());
      case "suites" -> List.of(SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites());
      case "connect" -> connect(factory(args.get(0)), Integer.parseInt(args.get(1)));
      case "write" -> write(factory(args.get(0)).keystore(), properties(args.get(1)));
      default -> throw new IllegalArgumentException(command);
    };
  }

  /** For each name "=user", "none" if no rule matches, or "fails". */
  static List<String> principals(String rules, List<String> names) {
    var mapper = SslPrincipalMapper.fromRules(rules);
    return names.stream().map(name -> {
      try {
        return "=" + mapper.getName(name);
      } catch (IOException noRule) {
        return "none";
      } catch (RuntimeException error) {
        return "fails";
      }
    }).toList();
  }

  static Properties properties(String text) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(text));
    return properties;
  }

  static List<String> entries(Properties properties) {
    return properties.stringPropertyNames().stream().flatMap(key -> List.of(key, properties.getProperty(key)).stream()).toList();
  }

  static DefaultSslEngineFactory factory(String settings) throws IOException {
    var factory = new DefaultSslEngineFactory();
    factory.configure(new AbstractConfig(new ConfigDef().withClientSslSupport(), properties(settings), false).values());
    return factory;
  }

  static String keyAlias(KeyStore store) throws Exception {
    for (var alias : Collections.list(store.aliases())) if (store.getCertificateChain(alias) != null) return alias;
    throw new KeyStoreException("no key");
  }

  static List<String> key(KeyStore store) throws Exception {
    return subjects(store.getCertificateChain(keyAlias(store)));
  }

  static List<String> trusted(KeyStore store) throws Exception {
    var managers = TrustManagerFactory.getInstance("PKIX");
    managers.init(store);
    var trusted = ((X509TrustManager) managers.getTrustManagers()[0]).getAcceptedIssuers();
    if (trusted.length == 0) throw new KeyStoreException("nothing is trusted");
    return subjects(trusted).stream().sorted().toList();
  }

  static List<String> subjects(Certificate[] certificates) {
    return Arrays.stream(certificates).map(each -> ((X509Certificate) each).getSubjectX500Principal().getName()).toList();
  }

  static List<String> connect(DefaultSslEngineFactory factory, int port) throws IOException {
    try (var socket = (SSLSocket) factory.sslContext().getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout(30_000);
      socket.startHandshake();
      return List.of(socket.getSession().getCipherSuite());
    }
  }

  /** Writes the key of a PEM store and its CA into a new store. Settings that begin with "keystore." are system properties of the JDK. */
  static List<String> write(KeyStore source, Properties how) throws Exception {
    var tuning = how.stringPropertyNames().stream().filter(name -> name.startsWith("keystore.")).toList();
    for (var name : tuning) System.setProperty(name, how.getProperty(name));
    try (var file = Files.newOutputStream(Path.of(how.getProperty("path")))) {
      var store = how.containsKey("provider") ? KeyStore.getInstance(how.getProperty("type"), provider(how.getProperty("provider"))) : KeyStore.getInstance(how.getProperty("type"));
      store.load(null, null);
      var alias = keyAlias(source);
      var chain = source.getCertificateChain(alias);
      var password = how.getProperty("password");
      store.setKeyEntry("key", source.getKey(alias, null), how.getProperty("keyPassword", password).toCharArray(), chain);
      store.setCertificateEntry("ca", chain[chain.length - 1]);
      store.store(file, password.toCharArray());
    } finally {
      for (var name : tuning) System.clearProperty(name);
    }
    return List.of();
  }

  /** The provider is not registered, so that only the JDK reads the stores. */
  static Provider provider(String className) throws Exception {
    return (Provider) Class.forName(className).getConstructor().newInstance();
  }
}

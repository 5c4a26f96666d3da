package io.levee.testkit.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A TLS key in a file that is both the key store and the trust store of a test's JVMs. */
public final class SelfSignedKey {

  private static final String PASSWORD = "for-tests";

  private final Map<String, String> properties;

  /** Writes a key for the given IP addresses to {@code directory}. */
  public SelfSignedKey(Path directory, List<String> addresses) throws IOException {
    String file = directory.resolve("key.p12").toAbsolutePath().toString();
    Launcher.jdkTool("keytool")
        .arguments("-genkeypair", "-keyalg", "EC", "-dname", "CN=broker")
        .arguments("-keystore", file, "-storepass", PASSWORD)
        .arguments("-ext", "san=ip:" + String.join(",ip:", addresses))
        .run();
    properties =
        Map.of(
            "javax.net.ssl.keyStore", file,
            "javax.net.ssl.keyStorePassword", PASSWORD,
            "javax.net.ssl.trustStore", file,
            "javax.net.ssl.trustStorePassword", PASSWORD);
  }

  /** Returns the options with which another JVM uses and trusts the key. */
  public String[] jvmOptions() {
    return properties.entrySet().stream().map(property -> "-D" + property).toArray(String[]::new);
  }

  /** Has this JVM use and trust the key. Call it before the JVM's first use of TLS. */
  public void useInThisJvm() {
    properties.forEach(System::setProperty);
  }
}

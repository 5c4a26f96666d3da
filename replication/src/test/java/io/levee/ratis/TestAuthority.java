package io.levee.ratis;

import io.levee.store.cluster.TlsOptions;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;

/** A certificate authority that issues key stores with the JDK's keytool. */
public final class TestAuthority {

  public static final String PASSWORD = "test-secret";

  private final Path directory;
  private final Path allKeys;
  private final Path trustStore;

  /** Creates the authority {@code name} in a subdirectory of {@code parent}. */
  public TestAuthority(Path parent, String name) {
    directory = parent.resolve(name);
    allKeys = directory.resolve("all.jks");
    trustStore = directory.resolve("trust.p12");
    try {
      Files.createDirectories(directory);
      generate("ca", name, List.of("-ext", "bc:c"));
      KeyStore trusted = emptyStore();
      trusted.setCertificateEntry("ca", read(allKeys).getCertificate("ca"));
      write(trusted, trustStore);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Issues a certificate for a node on 127.0.0.1. */
  public TlsOptions node(String name) {
    return issue(name, "-ext", "san=ip:127.0.0.1", "-ext", "eku=serverAuth,clientAuth");
  }

  /** Issues a certificate for an admin client. */
  public TlsOptions admin(String name) {
    return issue(name, "-ext", "eku=clientAuth");
  }

  /** Issues a certificate with further options of {@code keytool -genkeypair}. */
  public TlsOptions issue(String name, String... keytoolOptions) {
    List<String> options = new ArrayList<>(List.of("-signer", "ca"));
    options.addAll(List.of(keytoolOptions));
    try {
      generate(name, name, options);
      KeyStore all = read(allKeys);
      KeyStore own = emptyStore();
      char[] password = PASSWORD.toCharArray();
      own.setKeyEntry(name, all.getKey(name, password), password, all.getCertificateChain(name));
      Path keyStore = directory.resolve(name + ".p12");
      write(own, keyStore);
      return new TlsOptions(keyStore, PASSWORD, trustStore, PASSWORD);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns {@code own}'s key with a trust store of its own authority and this one. */
  public TlsOptions alsoTrustedBy(TlsOptions own) throws IOException, GeneralSecurityException {
    KeyStore both = read(own.trustStore());
    both.setCertificateEntry("other", read(trustStore).getCertificate("ca"));
    Path file = Files.createTempFile(directory, "both", ".p12");
    write(both, file);
    return new TlsOptions(own.keyStore(), PASSWORD, file, PASSWORD);
  }

  /** Returns the JKS file with every key of this authority. */
  public Path allKeys() {
    return allKeys;
  }

  private void generate(String alias, String commonName, List<String> options) throws IOException {
    Launcher.jdkTool("keytool")
        .arguments("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-genkeypair")
        .arguments("-keyalg", "EC", "-alias", alias, "-dname", "CN=" + commonName)
        .arguments("-keystore", allKeys.toString(), "-storetype", "JKS")
        .arguments("-storepass:env", "PASSWORD", "-keypass:env", "PASSWORD")
        .arguments(options)
        .environment("PASSWORD", PASSWORD)
        .run();
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static KeyStore read(Path file) throws IOException, GeneralSecurityException {
    return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }

  private static void write(KeyStore store, Path file)
      throws IOException, GeneralSecurityException {
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
  }
}

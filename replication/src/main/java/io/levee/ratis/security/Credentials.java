package io.levee.ratis.security;

import io.levee.store.Crc32c;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.TlsOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The contents of a key store and a trust store.
 *
 * @param chain the own certificate, followed by its issuers
 */
record Credentials(
    TlsOptions files,
    List<X509Certificate> chain,
    KeyManager keyManager,
    X509TrustManager trustManager) {

  private static final int MAX_FILE_BYTES = 16 << 20;

  /** Throws {@code CLUSTER_CONFIGURATION} if a file cannot be used. */
  static Credentials load(TlsOptions files) {
    try {
      KeyStore keys = read("key store", files.keyStore(), files.keyStorePassword());
      KeyStore trusted = read("trust store", files.trustStore(), files.trustStorePassword());
      List<X509Certificate> chain =
          Arrays.stream(keys.getCertificateChain(onlyKey(keys, files.keyStore())))
              .map(X509Certificate.class::cast)
              .toList();
      return new Credentials(files, chain, keyManager(keys, files), trustManager(trusted, files));
    } catch (GeneralSecurityException e) {
      throw refusal(
          e,
          "Cannot use the key store %s with the trust store %s: %s. Check both with keytool -list.",
          files.keyStore(),
          files.trustStore(),
          e);
    }
  }

  /** Identifies the files by content. A copy or a new symbolic link can keep the size and time. */
  static List<String> fingerprints(TlsOptions files) {
    return List.of(fingerprint(files.keyStore()), fingerprint(files.trustStore()));
  }

  private static String fingerprint(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Integer.toUnsignedString(Crc32c.of(in.readNBytes(MAX_FILE_BYTES)));
    } catch (IOException e) {
      // Differs from any content, so a load follows and reports the error.
      return e.toString();
    }
  }

  X509Certificate firstToExpire() {
    return Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
  }

  Instant expiry() {
    return firstToExpire().getNotAfter().toInstant();
  }

  SSLContext sslContext() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {keyManager}, new TrustManager[] {trustManager}, null);
    return context;
  }

  private static KeyStore read(String kind, Path file, String password)
      throws GeneralSecurityException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_FILE_BYTES);
    } catch (NoSuchFileException e) {
      throw refusal(e, "The %s %s does not exist. Correct the path.", kind, file.toAbsolutePath());
    } catch (IOException e) {
      throw refusal(
          e, "Cannot read the %s %s: %s. Check the path and its permissions.", kind, file, e);
    }
    // The JDK's PKCS12 type reads JKS too.
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(new ByteArrayInputStream(bytes), password.toCharArray());
      return store;
    } catch (IOException e) {
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw refusal(e, "The password of the %s %s is wrong. Correct it.", kind, file);
      }
      throw refusal(
          e,
          "The %s %s is not a PKCS #12 or JKS file, or is damaged. Create it with keytool, or"
              + " convert PEM files with openssl pkcs12 -export.",
          kind,
          file);
    }
  }

  private static String onlyKey(KeyStore keys, Path file) throws GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)
          && keys.getCertificateChain(alias) != null) {
        aliases.add(alias);
      }
    }
    if (aliases.isEmpty()) {
      throw refusal(
          null,
          "The key store %s has no private key with a certificate. Check that the key store and"
              + " the trust store are not swapped.",
          file);
    }
    if (aliases.size() > 1) {
      Collections.sort(aliases);
      throw refusal(
          null,
          "The key store %s has several private keys: %s. Use a key store with only one.",
          file,
          aliases);
    }
    return aliases.get(0);
  }

  private static KeyManager keyManager(KeyStore keys, TlsOptions files)
      throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    try {
      factory.init(keys, files.keyStorePassword().toCharArray());
    } catch (UnrecoverableKeyException e) {
      throw refusal(
          e,
          "The key in the key store %s has a password of its own. Set it to the key store's"
              + " password with keytool -keypasswd.",
          files.keyStore());
    }
    return factory.getKeyManagers()[0];
  }

  private static X509TrustManager trustManager(KeyStore trusted, TlsOptions files)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(trusted);
    X509TrustManager manager = (X509TrustManager) factory.getTrustManagers()[0];
    if (manager.getAcceptedIssuers().length == 0) {
      throw refusal(
          null,
          "The trust store %s has no trusted certificate. Add the certificate authority's with"
              + " keytool -importcert.",
          files.trustStore());
    }
    return manager;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  static StoreException refusal(Throwable cause, String format, Object... values) {
    return new StoreException(
        Code.CLUSTER_CONFIGURATION, PlainText.of(String.format(format, values)), cause);
  }
}

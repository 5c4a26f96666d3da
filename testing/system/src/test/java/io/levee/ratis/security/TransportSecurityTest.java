package io.levee.ratis.security;

import static io.levee.ratis.TestAuthority.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.ratis.TestAuthority;
import io.levee.store.StoreException;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks at startup. They open no connection and resolve no name. */
@Tag("slow")
class TransportSecurityTest {

  private static final ClusterOptions LOCAL = ClusterOptions.of("a=127.0.0.1:61700");

  @TempDir static Path directory;
  private static TestAuthority authority;
  private static TlsOptions node;
  private static TlsOptions admin;

  @BeforeAll
  static void issueCertificates() {
    authority = new TestAuthority(directory, "ours");
    node = authority.issue("node", "-ext", "san=dns:*.mq.example.com,ip:127.0.0.1,ip:::1");
    admin = authority.admin("admin");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.8.0.255", "LocalHost", "[::1]", "[0:0:0:0:0:0:0:1]"})
  void loopbackNeedsNoTls(String host) {
    ClusterOptions cluster = ClusterOptions.of("a=" + host + ":61700");
    assertThatNoException().isThrownBy(() -> forNode(cluster));
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "mq.example.com", "127.0.0.1.example.com", "[::]"})
  void anotherHostNeedsTlsUnlessPlaintextIsAllowed(String host) {
    Peer remote = Peer.parse("b=" + host + ":61700");
    ClusterOptions cluster = ClusterOptions.of("a=127.0.0.1:61700," + remote);

    assertThat(refusal(() -> forNode(cluster))).contains(remote.toString(), "allowPlaintext");
    assertThat(refusal(() -> TransportSecurity.forAdmin(cluster))).contains("TLS is off");
    assertThat(refusal(() -> forNode(LOCAL).requireAllowed(remote))).contains(remote.toString());
    assertThat(refusal(() -> forNode(LOCAL).channel(remote))).contains(remote.toString());
    assertThatNoException().isThrownBy(() -> forNode(cluster.withPlaintextAllowed(true)));
    assertThatNoException().isThrownBy(() -> forNode(cluster.withTls(node)));
  }

  @Test
  void aWildcardBindAddressNeedsTls() {
    ReplicaOptions options = ReplicaOptions.of("a", LOCAL).withBindAddress("0.0.0.0");
    assertThat(refusal(() -> TransportSecurity.forNode(options))).contains("bind address 0.0.0.0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "[::1]", "one.mq.example.com"})
  void aCertificateServesEveryHostThatItNames(String host) {
    ClusterOptions cluster = ClusterOptions.of("a=" + host + ":61700").withTls(node);
    assertThatNoException().isThrownBy(() -> forNode(cluster));
  }

  @Test
  void aCertificateForAnotherHostIsRefused() {
    assertThat(refusal(() -> forNode(ClusterOptions.of("a=mq2.example.com:1").withTls(node))))
        .contains("'CN=node'", "*.mq.example.com", "-ext san=dns:mq2.example.com");
    assertThat(refusal(() -> forNode(ClusterOptions.of("a=127.0.0.2:1").withTls(node))))
        .contains("-ext san=ip:127.0.0.2");
  }

  @Test
  void anAdminsCertificateServesNoNode() {
    assertThatNoException().isThrownBy(() -> TransportSecurity.forAdmin(LOCAL.withTls(admin)));
    assertThat(refusal(admin)).contains("usage serverAuth", "eku=serverAuth,clientAuth");
  }

  @Test
  void aCertificateMustAllowClientAuthenticationAndSignatures() {
    TlsOptions serverOnly = authority.issue("server", "-ext", "eku=serverAuth");
    assertThat(refusal(serverOnly)).contains("usage clientAuth");
    assertThat(refusal(() -> TransportSecurity.forAdmin(LOCAL.withTls(serverOnly))))
        .contains("usage clientAuth");
    assertThat(refusal(authority.issue("agreement", "-ext", "ku=keyAgreement")))
        .contains("digitalSignature");
  }

  @Test
  void aCertificateMustBeValidNow() {
    assertThat(refusal(authority.issue("old", "-startdate", "-9d", "-validity", "1")))
        .contains("expired at", "Renew");
    assertThat(refusal(authority.issue("early", "-startdate", "+9d")))
        .contains("not valid before", "clock");
  }

  @Test
  void aCertificateOfAnotherAuthorityIsRefused() {
    Path keyStore = new TestAuthority(directory, "theirs").node("foreign").keyStore();
    assertThat(refusal(withKeyStore(keyStore)))
        .contains("issued by 'CN=theirs'", "not trusted", node.trustStore().toString());
  }

  @Test
  void anUnreadableFileIsNamed() throws Exception {
    Path missing = directory.resolve("missing.p12");
    assertThat(refusal(withKeyStore(missing))).contains("key store " + missing, "does not exist");
    assertThat(refusal(withTrustStore(missing))).contains("trust store " + missing);
    assertThat(refusal(withKeyStore(directory))).contains("Cannot read the key store");
    for (String text : new String[] {"", "-----BEGIN CERTIFICATE-----\nMIIB\n"}) {
      Path pem = Files.writeString(directory.resolve("node.pem"), text);
      assertThat(refusal(withKeyStore(pem))).contains("not a PKCS #12 or JKS file", "openssl");
    }
  }

  @Test
  void aWrongPasswordIsNotRepeated() {
    assertThat(refusal(new TlsOptions(node.keyStore(), "guess", node.trustStore(), PASSWORD)))
        .contains("password of the key store")
        .doesNotContain("guess");
    assertThat(refusal(new TlsOptions(node.keyStore(), PASSWORD, node.trustStore(), "guess")))
        .contains("password of the trust store");
    assertThat(refusal(new TlsOptions(authority.allKeys(), "guess", node.trustStore(), PASSWORD)))
        .contains("password of the key store");
  }

  @Test
  void theKeyStoreMustHoldExactlyOneKey() {
    assertThat(refusal(withKeyStore(node.trustStore()))).contains("no private key", "swapped");
    assertThat(refusal(withKeyStore(authority.allKeys()))).contains("several private keys", "ca");
  }

  @Test
  void aJksFileWorksIfTheKeyHasTheSamePassword() throws Exception {
    char[] password = PASSWORD.toCharArray();
    KeyStore source = KeyStore.getInstance(node.keyStore().toFile(), password);
    KeyStore jks = KeyStore.getInstance("JKS");
    jks.load(null, null);
    assertThat(refusal(withTrustStore(save(jks)))).contains("no trusted certificate");

    var key = source.getKey("node", password);
    jks.setKeyEntry("node", key, password, source.getCertificateChain("node"));
    assertThatNoException().isThrownBy(() -> forNode(LOCAL.withTls(withKeyStore(save(jks)))));

    jks.setKeyEntry("node", key, "another".toCharArray(), source.getCertificateChain("node"));
    assertThat(refusal(withKeyStore(save(jks)))).contains("password of its own", "-keypasswd");
  }

  private static Path save(KeyStore store) throws Exception {
    Path file = directory.resolve("saved.jks");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  private static TlsOptions withKeyStore(Path file) {
    return new TlsOptions(file, PASSWORD, node.trustStore(), PASSWORD);
  }

  private static TlsOptions withTrustStore(Path file) {
    return new TlsOptions(node.keyStore(), PASSWORD, file, PASSWORD);
  }

  private static TransportSecurity forNode(ClusterOptions cluster) {
    return TransportSecurity.forNode(ReplicaOptions.of("a", cluster));
  }

  private static String refusal(TlsOptions tls) {
    return refusal(() -> forNode(LOCAL.withTls(tls)));
  }

  private static String refusal(ThrowingCallable call) {
    StoreException refusal = catchThrowableOfType(StoreException.class, call);
    assertThat(refusal).as("a refusal").isNotNull();
    assertThat(refusal.code()).isEqualTo(StoreException.Code.CLUSTER_CONFIGURATION);
    assertThat(refusal.getMessage()).doesNotContain(PASSWORD);
    return refusal.getMessage();
  }
}

package io.levee.installed;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Containerfile's step that prepares the installation. */
@Tag("slow")
final class ImageTest {

  private static final String PREPARE = "sh levee/deploy/prepare-image";
  private static final String RUN = "JAVACMD=echo levee/deploy/run-broker";
  private static final String LOGIN = "<plugins><jaasAuthenticationPlugin/></plugins>";

  /** Built like ActiveMQ's, whose comments show logins and TLS. */
  private static final String STOCK =
      """
      <beans xmlns="http://www.springframework.org/schema/beans">
        <bean class="org.springframework.beans.factory.config.PropertyPlaceholderConfigurer"/>
        <broker xmlns="http://activemq.apache.org/schema/core" brokerName="localhost">
          <!--
          <plugins><jaasAuthenticationPlugin/><authorizationPlugin/></plugins>
          -->
          <persistenceAdapter><kahaDB directory="${activemq.data}/kahadb"/></persistenceAdapter>
          <transportConnectors>
            <!-- Prefer a connector with ssl:// -->
            <transportConnector name="openwire" uri="tcp://0.0.0.0:61616"/>
          </transportConnectors>
          <shutdownHooks><bean class="org.apache.activemq.hooks.SpringContextHook"/></shutdownHooks>
        </broker>
        <import resource="jetty.xml"/>
      </beans>
      """;

  @TempDir Path home;
  private Terminal terminal;

  @BeforeEach
  void unpack() throws Exception {
    Zip.BROKER_REPLICATION.unpackInto(home);
    terminal = new Terminal(home, home);
    terminal.output("touch bin/activemq.jar conf/log4j2.properties");
    Files.writeString(home.resolve("conf/activemq.xml"), STOCK);
  }

  @Test
  void aStockInstallationGetsLeveesSettingsOnce() throws Exception {
    assertThat(home.resolve("levee/deploy/Containerfile")).content().contains("RUN " + PREPARE);

    terminal.output("touch conf/levee-store-1 && " + PREPARE + " && " + PREPARE);

    Path conf = home.resolve("conf");
    assertThat(conf.resolve("levee-store-1")).as("the record of an earlier store").doesNotExist();
    assertThat(conf.resolve("activemq.xml"))
        .hasSameTextualContentAs(conf.resolve("activemq-levee.xml"));
    assertThat(conf.resolve("log4j2.properties"))
        .hasSameTextualContentAs(conf.resolve("log4j2-replication.properties"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "login | <plugins><jaasAuthenticationPlugin configuration='activemq'/></plugins>",
        "login | <!-- a --><authenticationUser username='u' password='hidden'/><!-- b -->",
        "login | <plugins><bean id='own' class='com.example.Gatekeeper'/></plugins>",
        "login | <import resource='more.xml'/>",
        "login | <entry key='jmx.remote.x.password.file' value='jmx.password'/>",
        "authorization | <amq:authorizationPlugin/>",
        "TLS | <sslContext keyStore='broker.ks' keyStorePassword='hidden'/>",
        "TLS | <transportConnector name='a' uri='amqp+nio+ssl://0.0.0.0:5671'/>",
        "TLS | <transportConnector name='a' uri='${connector}'/>"
      })
  void theBuildFailsRatherThanDrop(String kind, String elements) throws Exception {
    String own = STOCK.replace("</broker>", elements.replace(" ", "\r\n\t") + "</broker>");
    Files.writeString(home.resolve("conf/activemq.xml"), own);

    assertThat(refusal(PREPARE))
        .contains("has no " + kind, "Levee's persistenceAdapter")
        .doesNotContain("hidden");
    assertThat(home.resolve("conf/activemq.xml")).hasContent(own);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "login | <simpleAuthenticationPlugin/> | <bean class='com.example.Clock'/>",
        "login | <simpleAuthenticationPlugin/> | <import resource='more.xml'/>",
        "login | <simpleAuthenticationPlugin/> | <entry key='jmx.remote.x.password.file'/>",
        "login | <simpleAuthenticationPlugin/> | <simpleAuthenticationPlugin anonymousAccessAllowed='true'/>",
        "TLS | <transportConnector uri='ssl://h:1'/> | <transportConnector uri='${URI:tcp://h:1}'/>",
        "TLS | <sslContext/><transportConnector uri='ssl://h:1'/> | <sslContext/>",
        " | <simpleAuthenticationPlugin/> | <simpleAuthenticationPlugin anonymousAccessAllowed='false'/>",
        " | <simpleAuthenticationPlugin/> | <bean class='org.apache.activemq.security.JaasAuthenticationPlugin'/>",
        " | <simpleAuthenticationPlugin anonymousAccessAllowed='true'/> | <simpleAuthenticationPlugin anonymousAccessAllowed='true'/>",
        " | <bean class='com.example.Gatekeeper'/> | <bean class='com.example.Gatekeeper'/>",
        " | <bean class='com.example.Gatekeeper'/> | <simpleAuthenticationPlugin/>",
        " | <transportConnector uri='ssl://h:1'/> | <transportConnector uri='${URI:ssl://h:1}'/>"
      })
  void aReplacementNeedsAsSureASignAsTheOriginal(String lacks, String old, String replacement)
      throws Exception {
    String sample = Files.readString(home.resolve("conf/activemq-levee.xml"));
    Path config = home.resolve("conf/activemq.xml");
    Files.writeString(config, sample.replace("</broker>", old + "</broker>"));
    terminal.output(PREPARE);
    Files.writeString(config, sample.replace("</broker>", replacement + "</broker>"));

    if (lacks == null) {
      assertThat(terminal.output(RUN)).endsWith("start xbean:activemq.xml\n");
    } else {
      assertThat(refusal(RUN)).contains("has no " + lacks);
    }
  }

  @Test
  void theBuildFailsRatherThanDropWhatTheBaseImageHas(@TempDir Path base) throws Exception {
    String prepare = "ACTIVEMQ_HOME='%s' ACTIVEMQ_CONF='%<s/conf' ".formatted(base);
    Path theirs = Files.createDirectory(base.resolve("conf")).resolve("activemq.xml");
    Files.writeString(theirs, STOCK);
    terminal.output(
        prepare
            + "ACTIVEMQ_OPTS='-Xmx1G -Djava.security.auth.login.config=%s/conf/login.config' "
                .formatted(base)
            + PREPARE);

    assertThat(refusal(prepare + "ACTIVEMQ_OPTS=-Djavax.net.ssl.keyStore=k " + PREPARE))
        .contains("ACTIVEMQ_OPTS");
    assertThat(refusal(prepare + "ACTIVEMQ_CONF=/other " + PREPARE)).contains("ACTIVEMQ_CONF");
    Files.writeString(theirs, STOCK.replace("</broker>", LOGIN + "</broker>"));
    assertThat(refusal(prepare + PREPARE)).contains("has no login", theirs.toString());
    assertThat(refusal(RUN)).as("mounted after the build").contains("has no login");
  }

  @Test
  void theStartFailsIfAnotherFileDropsTheImagesLoginOrTls() throws Exception {
    String sample = Files.readString(home.resolve("conf/activemq-levee.xml"));
    String login = sample.replace("</broker>", LOGIN + "</broker>");
    Path config = home.resolve("conf/activemq.xml");
    Files.writeString(config, login.replace("tcp://", "ssl://"));
    terminal.output(PREPARE);
    assertThat(terminal.output(RUN)).endsWith("start xbean:activemq.xml\n");
    terminal.output(RUN + " 'xbean:file:" + config + "?validate=false'");

    assertThat(refusal(RUN + " xbean:activemq-levee.xml")).contains("has no login");
    Files.copy(home.resolve("levee/deploy/chart/files/activemq.xml"), config, REPLACE_EXISTING);
    assertThat(refusal(RUN)).contains("has no login", "jaasAuthenticationPlugin", "value config");
    Files.writeString(config, login);
    assertThat(refusal(RUN)).contains("has no TLS");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACTIVEMQ_CONNECTION_USER", "ACTIVEMQ_JMX_USER", "ACTIVEMQ_WEB_USER"})
  void theStartFailsWithALoginForActiveMqsOwnImage(String variable) throws Exception {
    terminal.output(PREPARE + " && " + RUN);

    assertThat(refusal(variable + "=app " + RUN)).contains(variable, "unset");
  }

  private String refusal(String command) throws Exception {
    Terminal.Result result = terminal.run(command);
    assertThat(result.status()).as("%s", result).isOne();
    assertThat(result.err()).hasLineCount(1);
    return result.err();
  }

  @Test
  void theInstallationOfActiveMqsImageGoesBeneathTheZip(@TempDir Path base) throws Exception {
    String prepare = "ACTIVEMQ_HOME='" + base + "' " + PREPARE;
    new Terminal(base, base)
        .output(
            "mkdir bin conf lib; touch bin/activemq.jar; echo theirs > conf/users.properties;"
                + " echo '<kahaDB/>' > conf/activemq.xml");
    terminal.output("rm bin/activemq.jar conf/activemq.xml; echo own > conf/users.properties");
    assertThat(terminal.run(PREPARE).err()).contains("bin/activemq.jar is missing");

    terminal.output(prepare);

    assertThat(home.resolve("bin/activemq.jar")).exists();
    assertThat(home.resolve("conf/users.properties")).hasContent("own");
    assertThat(home.resolve("conf/activemq.xml")).content().contains("LeveePersistenceAdapter");
    assertThat(home.resolve("levee/deploy/Containerfile"))
        .content()
        .contains("ENV ACTIVEMQ_HOME=\"\"", "ENV ACTIVEMQ_CONF=\"\"", "ENV ACTIVEMQ_OPTS=\"\"");

    Files.createFile(home.resolve("lib/activemq-broker-5.18.7.jar"));
    Terminal.Result old = terminal.run(prepare);
    assertThat(old.status()).isOne();
    assertThat(old.err()).contains("needs ActiveMQ 6");
  }

  @Test
  void theWrongZipIsRefusedUntilTheRightOneIsUnpackedOverIt() throws Exception {
    Path broker = Files.createFile(home.resolve("lib/activemq-broker-5.19.7.jar"));
    assertRefused("Unpack the -activemq5 zip");
    Zip.BROKER_ACTIVEMQ5.unpackInto(home, REPLACE_EXISTING);
    terminal.output(PREPARE);

    Files.move(broker, home.resolve("lib/activemq-broker-6.4.1.jar"));
    assertRefused("Unpack the -rocksdb or -replication zip");
    Zip.BROKER.unpackInto(home, REPLACE_EXISTING);
    terminal.output(PREPARE);
  }

  private void assertRefused(String remedy) throws Exception {
    assertThat(refusal(PREPARE)).contains(remedy);
  }

  @Test
  void anOwnLeveeConfigurationStays() throws Exception {
    terminal.output("cp conf/activemq-replicated.xml conf/activemq.xml && " + PREPARE);

    assertThat(home.resolve("conf/activemq.xml")).content().contains("LEVEE_NODE_ID");
  }

  @Test
  void messagesKeysAndPasswordsAreRefusedAnywhere() throws Exception {
    Map<String, String> files =
        Map.of(
            "data/kahadb/lock", "",
            "old/levee/levee.lock", "",
            "archive/a/b/000000000001-000000000002-1767225600000-0000abcd.commits", "",
            "conf/levee-node.p12", "",
            "my certs/ca.P12", "",
            "secret/password", "secret",
            "conf/broker.pem", "-----BEGIN EC PRIVATE KEY-----",
            "conf/credentials.properties", "guest.password=a\n levee.keyStorePassword = secret",
            "bin/setenv", "export LEVEE_KEY_STORE_PASSWORD=secret");
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.createDirectories(home.resolve(file.getKey()).getParent());
      Files.writeString(home.resolve(file.getKey()), file.getValue());
    }

    Terminal.Result result = terminal.run(PREPARE);

    assertThat(result.status()).isOne();
    assertThat(result.err())
        .contains(files.keySet().stream().map(name -> name.replace("db/lock", "db")).toList())
        .contains("freshly unpacked");
  }

  @Test
  void theJmxPasswordsStayPrivate() throws Exception {
    terminal.output(
        "umask 077; touch conf/jmx.password conf/broker.ks;"
            + " echo activemq.password=manager > conf/credentials.properties; "
            + PREPARE);

    assertThat(Files.getPosixFilePermissions(home.resolve("conf/jmx.password")))
        .containsOnly(OWNER_READ, OWNER_WRITE);
    assertThat(Files.getPosixFilePermissions(home.resolve("conf/credentials.properties")))
        .contains(OTHERS_READ);
  }
}

package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Helm makes of the chart. {@link ChartClusterIT} runs it. */
@Tag("slow")
final class ChartTest {

  private static final String ANONYMOUS = "--set auth.secretName=,auth.allowAnonymous=true";

  @TempDir static Path home;

  @BeforeAll
  static void unpack() throws Exception {
    Terminal.assumeInstalled("helm");
    Zip.BROKER_REPLICATION.unpackInto(home);
  }

  private static Manifest pod(Manifest release) {
    return release.object("StatefulSet", "mq").at("spec", "template");
  }

  private static Manifest container(Manifest release) {
    return pod(release).at("spec", "containers").named("broker");
  }

  @Test
  void lintFindsNothing() throws Exception {
    String lint =
        "helm lint --strict levee/deploy/chart --set image=i,tls.secretName=s,auth.secretName=a"
            + ",clientTls.secretName=c";

    assertThat(new Terminal(home, home).output(lint)).contains("0 chart(s) failed");
  }

  @Test
  void theFirstStartDoesNotWaitForAReadyPod() throws Exception {
    Manifest release = Manifest.render(home, "");
    Manifest set = release.object("StatefulSet", "mq").at("spec");
    Manifest peers = release.object("Service", set.text("serviceName")).at("spec");

    assertThat(set.text("podManagementPolicy")).isEqualTo("Parallel");
    assertThat(peers.text("clusterIP")).isEqualTo("None");
    assertThat(peers.text("publishNotReadyAddresses")).isEqualTo("true");
    assertThat(peers.at("selector")).isEqualTo(pod(release).at("metadata", "labels"));
  }

  @Test
  void evictionsLeaveAMajority() throws Exception {
    Manifest release = Manifest.render(home, "");
    Manifest budget = release.object("PodDisruptionBudget", "mq").at("spec");

    assertThat(budget.number("maxUnavailable")).isOne();
    assertThat(budget.at("selector", "matchLabels"))
        .isEqualTo(pod(release).at("metadata", "labels"));
    assertThat(container(release).text("readinessProbe", "httpGet", "path")).isEqualTo("/ready");
  }

  @Test
  void fivePodsKnowEachOtherAndSpareTwo() throws Exception {
    Manifest release = Manifest.render(home, "--set replicas=5,maintenance=mq-4");

    assertThat(release.object("StatefulSet", "mq").number("spec", "replicas")).isEqualTo(5);
    assertThat(container(release).at("env").named("LEVEE_PEERS").text("value").split(",", -1))
        .hasSize(5)
        .endsWith("mq-4=mq-4.mq-peers.messaging.svc.cluster.local:61700");
    assertThat(release.object("Service", "mq-4").at("spec", "selector").value()).isNotNull();
    assertThat(release.object("PodDisruptionBudget", "mq").number("spec", "maxUnavailable"))
        .isEqualTo(2);
    assertThat(release.object("ConfigMap", "mq-maintenance").text("data", "pods"))
        .isEqualTo("mq-4");
  }

  @Test
  void theValuesOfAnOlderReleaseMeanThreePodsAndAPolicy() throws Exception {
    assertThat(Manifest.render(home, "--set replicas=null,archive=null,networkPolicy=null"))
        .isEqualTo(Manifest.render(home, ""));
  }

  @Test
  void anArchivesClaimIsMountedForTheBrokerAndForMaintenance() throws Exception {
    Manifest release = Manifest.render(home, "--set archive.claimName=shared,archive.limit=80gb");
    Manifest mount = container(release).at("volumeMounts").named("levee-archive");
    Map<String, String> variables =
        Map.of(
            "LEVEE_ARCHIVE_DIRECTORY", mount.text("mountPath"),
            "LEVEE_ARCHIVE_RETENTION_MILLIS", "604800000",
            "LEVEE_ARCHIVE_LIMIT", "80gb",
            "LEVEE_ARCHIVE_BACKLOG", "1gb");

    variables.forEach((name, value) -> {
      assertThat(container(release).at("env").named(name).text("value")).isEqualTo(value);
      assertThat(release.configuration()).contains("${" + name + ":");
    });
    assertThat(pod(release).at("spec", "initContainers").named("maintenance").list("volumeMounts"))
        .contains(mount);
    Manifest volume = pod(release).at("spec", "volumes").named("levee-archive");
    assertThat(volume.text("persistentVolumeClaim", "claimName")).isEqualTo("shared");
  }

  @Test
  void anArchiveIsSwitchedOffExplicitly() throws Exception {
    Manifest broker = container(Manifest.render(home, "--set archive.switchOff=true"));

    assertThat(broker.at("env").named("LEVEE_ARCHIVE_DIRECTORY").text("value")).isEqualTo("none");
  }

  @Test
  void theClientsTimeoutBecomesAProperty() throws Exception {
    Manifest release = Manifest.render(home, "--set clientInactivityTimeoutMillis=2000");

    assertThat(release.configuration())
        .contains("  <property name=\"clientInactivityTimeoutMillis\" value=\"2000\"/>\n");
  }

  @Test
  void createIfMissingBecomesAPropertyUnlessBlank() throws Exception {
    String property = "  <property name=\"createIfMissing\"";

    assertThat(config("--set createIfMissing=true")).contains(property + " value=\"true\"/>\n");
    assertThat(config("--set createIfMissing=false")).contains(property + " value=\"false\"/>\n");
    assertThat(config(""))
        .doesNotContain(property)
        .contains("levee-property-check.xml")
        .isEqualTo(config("--set createIfMissing=null"));
  }

  @Test
  void theLoginComesFromTheSecretUnlessItIsDeclined() throws Exception {
    Manifest variables = container(Manifest.render(home, "")).at("env");

    assertThat(variables.named("LEVEE_CLIENT_PASSWORD").at("valueFrom", "secretKeyRef").value())
        .isEqualTo(Map.of("name", "mq-login", "key", "password"));
    assertThat(config("")).contains("<simpleAuthenticationPlugin>", "'LEVEE_CLIENT_USERNAME'");
    assertThat(config(ANONYMOUS)).doesNotContain("Authentication");
  }

  @ParameterizedTest
  @CsvSource({
    "<jaasAuthenticationPlugin/>, 0",
    "<!-- <jaasAuthenticationPlugin/> -->, 1",
    "<simpleAuthenticationPlugin anonymousAccessAllowed=\"true\"/>, 1"
  })
  void anOwnConfigurationNeedsALoginToo(String plugins, int status) throws Exception {
    Files.writeString(home.resolve("plugins.xml"), plugins);
    String template =
        "helm template mq levee/deploy/chart --set image=i,tls.secretName=s"
            + ",clientTls.allowPlaintext=true --set-file config=plugins.xml";

    assertThat(new Terminal(home, home).run(template).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    "<transportConnector name='a' uri='amqp+nio+ssl://h:1'/>, 0",
    "<transportConnector uri='ssl://h:1'/><!-- <transportConnector uri='tcp://h:2'/> -->, 0",
    "<transportConnector uri='ssl://h:1'/><amq:transportConnector uri='stomp://h:2'/>, 1",
    "<transportConnector uri='${uri}'/>, 1",
    "<import resource='connectors.xml'/>, 1"
  })
  void anOwnConfigurationNeedsTlsOnEachConnector(String connectors, int status) throws Exception {
    Files.writeString(home.resolve("connectors.xml"), connectors);
    String template =
        "helm template mq levee/deploy/chart --set image=i,tls.secretName=s"
            + ",auth.allowAnonymous=true --set-file config=connectors.xml";

    assertThat(new Terminal(home, home).run(template).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "clientTls.allowPlaintext=false | 61617",
        "clientTls.allowPlaintext=true | 61616 61617",
        "clientTls.allowPlaintext=true,clientTls.secretName= | 61616",
        "clientPorts.own=61617 | 61617"
      })
  void thePlainPortIsOpenOnlyOnRequest(String values, String ports) throws Exception {
    Manifest release = Manifest.render(home, "--set " + values);

    assertThat(release.object("Service", "mq-0").list("spec", "ports"))
        .map(port -> port.text("port"))
        .containsExactly(ports.split(" ", -1));
  }

  /** With {@code --reuse-values}, the release has none of this chart's defaults. */
  @Test
  void theClientsCertificateNeedsOnlyItsSecretsName() throws Exception {
    assertThat(Manifest.render(home, "--set clientTls.keyStore=null,clientTls.passwordKey=null"))
        .isEqualTo(Manifest.render(home, ""));
  }

  @Test
  void thePolicyAdmitsPeersAndTheOwnNamespaceUntilOthersAreNamed() throws Exception {
    Manifest release = Manifest.render(home, "--set clientPorts.amqp=5672");
    Object labels = pod(release).at("metadata", "labels").value();
    assertThat(
            release.object("NetworkPolicy", "mq").at("spec", "podSelector", "matchLabels").value())
        .isEqualTo(labels);
    List<Object> namespace = List.of(Map.of("podSelector", Map.of()));
    List<Object> peers = List.of(Map.of("podSelector", Map.of("matchLabels", labels)));
    assertThat(admitted(release))
        .isEqualTo(Map.of(61700, peers, 61617, namespace, 5672, namespace, 9161, namespace));

    Files.writeString(
        home.resolve("policy.yaml"),
        ManualPage.in(home, "kubernetes.md").example("networkPolicy:"));
    Map<Integer, Object> named = admitted(Manifest.render(home, "-f policy.yaml"));
    assertThat(named.get(61617)).asString().contains("shop");
    assertThat(named.get(9161)).asString().contains("monitoring");
    assertThat(named).containsEntry(61700, peers);

    assertThat(Manifest.render(home, "--set networkPolicy.enabled=false").list())
        .noneMatch(object -> object.text("kind").equals("NetworkPolicy"));
  }

  private static Map<Integer, Object> admitted(Manifest release) {
    Map<Integer, Object> sources = new HashMap<>();
    for (Manifest rule : release.object("NetworkPolicy", "mq").list("spec", "ingress")) {
      rule.list("ports").forEach(port -> sources.put(port.number("port"), rule.at("from").value()));
    }
    return sources;
  }

  /** A rolling update while a volume is lost would take the majority away. */
  @Test
  void rejoinEmptyIsOffAndChangesWithoutReplacingAPod() throws Exception {
    Manifest normal = Manifest.render(home, "");
    Manifest rejoining = Manifest.render(home, "--set rejoinEmpty=true");
    Manifest source =
        container(normal).at("env").named("LEVEE_REJOIN_EMPTY").at("valueFrom", "configMapKeyRef");

    assertThat(Stream.of(normal, rejoining))
        .map(each -> each.object("ConfigMap", source.text("name")).text("data", source.text("key")))
        .containsExactly("false", "true");
    assertThat(pod(rejoining)).isEqualTo(pod(normal));
  }

  private static String config(String options) throws Exception {
    return Manifest.render(home, options).configuration();
  }

  @Test
  void anOwnConfigurationArrivesUnchangedAndReplacesThePods() throws Exception {
    String own = "  <beans a=\"{{ b }}\">\n\t<!-- \\ ü: ${c} -->\n</beans>\n";
    Files.writeString(home.resolve("own.xml"), own);
    Manifest release =
        Manifest.render(
            home,
            ANONYMOUS
                + ",clientTls.secretName=,clientTls.allowPlaintext=true --set-file config=own.xml");

    assertThat(release.configuration()).isEqualTo(own);
    assertThat(pod(release)).isNotEqualTo(pod(Manifest.render(home, ANONYMOUS)));
  }

  @Test
  void theCommandInAPodHasASmallHeapAndCopiesToTheDataVolume() throws Exception {
    Manifest broker = container(Manifest.render(home, ""));
    String data = broker.at("volumeMounts").named("data").text("mountPath");

    assertThat(broker.at("env").named("LEVEE_JAVA_OPTS").text("value").split(" ", -1))
        .contains("-Xmx256m", "-Djava.io.tmpdir=" + data);
  }

  @Test
  void aPodInMaintenanceWaitsUntilItIsNoLongerNamed() throws Exception {
    Manifest release = Manifest.render(home, "--set 'maintenance=mq-0 mq-2'");
    Manifest normal = Manifest.render(home, "--set maintenance=");
    assertThat(pod(release)).as("no pod is replaced").isEqualTo(pod(normal));
    Manifest init = pod(release).at("spec", "initContainers").named("maintenance");
    assertThat(init.list("volumeMounts"))
        .contains(container(release).at("volumeMounts").named("data"));
    Path pods = Files.createDirectory(home.resolve("mounted")).resolve("pods");
    Files.writeString(pods, release.object("ConfigMap", "mq-maintenance").text("data", "pods"));

    Process other = start(init, "mq-1", pods.getParent());
    Process deleted = start(init, "mq-0", pods.getParent());
    Process named = start(init, "mq-2", pods.getParent());
    try {
      assertThat(exitStatus(other)).isZero();
      awaitSleep(named);
      awaitSleep(deleted);
      assertThat(named.isAlive()).isTrue();
      deleted.destroy();
      assertThat(exitStatus(deleted)).isEqualTo(143);
      Files.writeString(pods, normal.object("ConfigMap", "mq-maintenance").text("data", "pods"));
      assertThat(exitStatus(named)).isZero();
    } finally {
      List.of(other, deleted, named).forEach(Process::destroyForcibly);
    }
  }

  private static Process start(Manifest init, String pod, Path volume) throws IOException {
    String mount = init.at("volumeMounts").named("maintenance").text("mountPath");
    ProcessBuilder builder =
        new ProcessBuilder(
            init.list("command").stream()
                .map(word -> word.text().replace(mount, volume.toString()))
                .toList());
    builder.environment().put("POD_NAME", pod);
    return builder.start();
  }

  /** Returns when the script has found its pod in the list, and waits to look again. */
  private static void awaitSleep(Process script) {
    await().atMost(1, TimeUnit.MINUTES).until(() -> script.children().anyMatch(ChartTest::isSleep));
  }

  private static boolean isSleep(ProcessHandle process) {
    return process.info().command().orElse("").endsWith("sleep");
  }

  private static int exitStatus(Process process) throws InterruptedException {
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return process.exitValue();
  }

  @Test
  void optionalValuesReachTheObjects() throws Exception {
    Files.writeString(
        home.resolve("own.yaml"),
        """
        spreadOver: ""
        brokerName: localhost
        storage: {className: fast}
        tls: {passwordSecretName: other}
        clientPorts: {amqp: 5672}
        extraVolumes: [{name: users, secret: {secretName: users}}]
        extraVolumeMounts: [{name: users, mountPath: /users}]
        """);
    Manifest release = Manifest.render(home, "-f own.yaml");
    Manifest claim =
        release.object("StatefulSet", "mq").list("spec", "volumeClaimTemplates").get(0);
    Manifest password = container(release).at("env").named("LEVEE_KEY_STORE_PASSWORD");

    assertThat(pod(release).at("spec", "affinity").value()).isNull();
    assertThat(container(release).at("env").named("LEVEE_BROKER_NAME").text("value"))
        .isEqualTo("localhost");
    assertThat(claim.text("spec", "storageClassName")).isEqualTo("fast");
    assertThat(password.at("valueFrom", "secretKeyRef").value())
        .isEqualTo(Map.of("name", "other", "key", "password"));
    assertThat(release.object("Service", "mq-2").at("spec", "ports").named("amqp").number("port"))
        .isEqualTo(5672);
    assertThat(pod(release).at("spec", "volumes").named("users").text("secret", "secretName"))
        .isEqualTo("users");
    assertThat(container(release).at("volumeMounts").named("users").text("mountPath"))
        .isEqualTo("/users");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mq --set image=i,tls.secretName=s | Set auth.secretName",
        "mq --set image=i,tls.secretName=s,auth=null | Set auth.secretName",
        "mq --set image=i,tls.secretName=s,auth.secretName=a,config=own | has no effect",
        "mq --set image=i,tls.secretName=s,auth.secretName=a | Set clientTls.secretName",
        "mq --set image=i,tls.secretName=s,auth.secretName=a,clientTls=null | clientTls.allowPlaintext=true",
        "mq --set image=i,tls.secretName=s,clientTls.secretName=c,config=own | clientTls.secretName has no effect",
        "mq --set image=i,auth.secretName=a,clientTls.secretName=c | Set tls.secretName",
        "mq --set tls.secretName=s,auth.secretName=a,clientTls.secretName=c | Set image",
        "mq --set image=i,tls.secretName=s,replicas=4 | replicas",
        "mq --set image=i,tls.secretName=s,electionTimeoutMillis=5 | electionTimeoutMillis",
        "mq --set image=i,tls.secretName=s,auth.secretName=a,clientTls.secretName=c,maintenance=mq-3 | maintenance names mq-3",
        "mq --set image=i,tls.secretName=s,auth.secretName=a,clientTls.secretName=c,replicas=5,maintenance=mq-5 | are mq-0 to mq-4",
        "mq --set image=i,tls.secretName=s,auth.secretName=a,clientTls.secretName=c,archive.switchOff=true,archive.claimName=c | contradict",
        "mq.east --set image=i,tls.secretName=s | The release name mq.east"
      })
  void badValuesAreRefusedByName(String arguments, String message) throws Exception {
    Terminal.Result result =
        new Terminal(home, home).run("helm template " + arguments + " levee/deploy/chart");

    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains(message);
  }
}

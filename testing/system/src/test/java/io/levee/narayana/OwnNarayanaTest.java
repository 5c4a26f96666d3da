package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;

import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.coordinator.TxControl;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.jta.TransactionManager;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.dtx.narayana.ResourceNames;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application's own Narayana is left as it is. Its state is static, so each case has a JVM. */
@Tag("slow")
final class OwnNarayanaTest {

  private static final String WAY_OUT = "io.levee.dtx.narayana";

  @TempDir Path directory;

  /** Runs the steps that its arguments name. */
  static final class Application {
    public static void main(String[] steps) throws Exception {
      for (String step : steps) {
        switch (step) {
          case "identify" -> arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("host");
          case "plugin" ->
              jtaPropertyManager
                  .getJTAEnvironmentBean()
                  .setXAResourceRecordWrappingPlugin(new ResourceNames());
          case "transact" -> {
            TransactionManager.transactionManager().begin();
            TransactionManager.transactionManager().commit();
          }
          case "recover" -> RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
          case "node" -> System.out.println("node " + TxControl.getXANodeName());
          default -> startLevee(step);
        }
      }
      System.exit(0);
    }

    private static void startLevee(String node) throws Exception {
      List<String> before = settings();
      try (Narayana narayana = Narayana.builder(Path.of(node), node).start()) {
        narayana.transact(() -> System.out.println("started " + node));
      } catch (IllegalStateException refusal) {
        System.out.println(refusal.getMessage());
        assertThat(settings()).isEqualTo(before);
      }
    }

    private static List<String> settings() {
      return List.of(
          "" + arjPropertyManager.getCoreEnvironmentBean().getNodeIdentifier(),
          arjPropertyManager.getObjectStoreEnvironmentBean().getObjectStoreDir(),
          "" + jtaPropertyManager.getJTAEnvironmentBean().getXaRecoveryNodes(),
          "" + recoveryPropertyManager.getRecoveryEnvironmentBean().getRecoveryModuleClassNames());
    }
  }

  private String run(String steps, String... jvmOptions) throws IOException {
    return Launcher.testJvm(List.of(jvmOptions), Application.class)
        .arguments(steps.split(" "))
        .directory(directory)
        .run();
  }

  private void writePropertiesFile(String key, String value) throws IOException {
    Files.writeString(
        directory.resolve("jbossts-properties.xml"),
        "<properties><entry key=\"%s\">%s</entry></properties>".formatted(key, value));
  }

  @ParameterizedTest
  @CsvSource({
    "plugin levee, io.levee.dtx.narayana.ResourceNames",
    "transact levee, it has already been used",
    "recover levee, its recovery manager is running",
    "first identify levee, nodeIdentifier is host",
    "first recover levee, its recovery manager is running"
  })
  void oneThatIsConfiguredOrInUseIsRefused(String steps, String sign) throws IOException {
    assertThat(run(steps)).contains(sign, WAY_OUT).doesNotContain("started levee");
  }

  @Test
  void theApplicationCanStillConfigureItAfterARefusal() throws IOException {
    assertThat(
            run("levee identify transact node", "-DObjectStoreEnvironmentBean.objectStoreDir=own"))
        .contains("objectStoreDir is own", WAY_OUT, "node host");
  }

  @Test
  void oneThatAFileConfiguresIsRefused() throws IOException {
    writePropertiesFile("CoreEnvironmentBean.nodeIdentifier", "host");

    assertThat(run("levee node")).contains("nodeIdentifier is host", WAY_OUT, "node host");
  }

  @Test
  void tuningAndRestartsAreAllowed() throws IOException {
    writePropertiesFile("CoordinatorEnvironmentBean.defaultTimeout", "90");

    assertThat(run("first transact second", "-DRecoveryEnvironmentBean.periodicRecoveryPeriod=3"))
        .contains("started first", "started second");
  }
}

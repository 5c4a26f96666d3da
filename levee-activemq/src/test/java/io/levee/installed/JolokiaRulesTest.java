package io.levee.installed;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.ReplicationViewMBean;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.ObjectName;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.transaction.XATransaction;
import org.jolokia.server.core.restrictor.policy.PolicyRestrictor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shipped rules, added as the manual says and read by Jolokia's own policy code. */
@Tag("slow")
final class JolokiaRulesTest {

  /** Built like ActiveMQ's. Its commands decide which of the other two sections Jolokia reads. */
  private static final String POLICY =
      """
      <restrict>
        <commands><command>%s</command></commands>
        <allow>
          <mbean>
            <name>org.apache.activemq:*</name>
            <attribute>*</attribute>
            <operation>*</operation>
          </mbean>
        </allow>
        <deny>
          <mbean>
            <name>org.apache.activemq:type=Broker,brokerName=*,destinationType=*,destinationName=*</name>
            <operation>purge</operation>
          </mbean>
        </deny>
      </restrict>
      """;

  /** A new operation must be listed here or in the rules. */
  private static final List<String> HARMLESS =
      List.of("listBranches", "listDiskHolders", "resetStatistics", "showBranch", "startScrub");

  @TempDir static Path home;
  private static ObjectName brokerName;
  private static ObjectName adapterName;
  private static MBeanInfo adapter;

  private record Policies(PolicyRestrictor before, PolicyRestrictor after) {}

  @BeforeAll
  static void unpack() throws Exception {
    Zip.BROKER.unpackInto(home);
  }

  private static Policies addRules(String command) throws Exception {
    Path file = home.resolve("conf/jolokia-access.xml");
    PolicyRestrictor before = read(Files.writeString(file, POLICY.formatted(command)));
    new Terminal(home, home).output(ManualPage.in(home, "deploy.md").example("sed "));
    return new Policies(before, read(file));
  }

  private static PolicyRestrictor read(Path policy) throws Exception {
    try (InputStream in = Files.newInputStream(policy)) {
      return new PolicyRestrictor(in);
    }
  }

  @BeforeAll
  static void describeARunningBroker(@TempDir Path data) throws Exception {
    LeveePersistenceAdapter store = new LeveePersistenceAdapter();
    store.setDirectory(data.resolve("a store, with = signs").toFile());
    BrokerService broker = new BrokerService();
    broker.setDataDirectoryFile(data.toFile());
    broker.setPersistenceAdapter(store);
    broker.getManagementContext().setCreateConnector(false);
    broker.start();
    try {
      brokerName = broker.getBrokerObjectName();
      ObjectName pattern = new ObjectName(brokerName + ",service=PersistenceAdapter,*");
      adapterName =
          ManagementFactory.getPlatformMBeanServer().queryNames(pattern, null).iterator().next();
      adapter = ManagementFactory.getPlatformMBeanServer().getMBeanInfo(adapterName);
    } finally {
      broker.stop();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "exec"})
  void onlyHarmlessOperationsStayAllowed(String command) throws Exception {
    Policies policy = addRules(command);

    assertThat(adapter.getOperations())
        .extracting(MBeanOperationInfo::getName)
        .contains("commitBranch", "rollbackBranch", "forgetBranch", "backup");
    for (MBeanOperationInfo operation : adapter.getOperations()) {
      for (String request : List.of(operation.getName(), withSignature(operation))) {
        assertThat(policy.before().isOperationAllowed(adapterName, request)).isTrue();
        assertThat(policy.after().isOperationAllowed(adapterName, request))
            .as(request)
            .isEqualTo(HARMLESS.contains(operation.getName()));
      }
    }
  }

  private static String withSignature(MBeanOperationInfo operation) {
    return Arrays.stream(operation.getSignature())
        .map(MBeanParameterInfo::getType)
        .collect(joining(",", operation.getName() + "(", ")"));
  }

  @Test
  void attributesStayReadableAndNoneNeedsARule() throws Exception {
    Policies policy = addRules("read");

    assertThat(adapter.getAttributes())
        .isNotEmpty()
        .allMatch(
            attribute -> policy.after().isAttributeReadAllowed(adapterName, attribute.getName()))
        .noneMatch(attribute -> attribute.isWritable());
  }

  @Test
  void theReplicationViewNeedsNoRule() {
    assertThat(ReplicationViewMBean.class.getMethods())
        .extracting(Method::getName)
        .allMatch(name -> name.matches("(get|is)[A-Z].*") || HARMLESS.contains(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "exec"})
  void theBrokersOwnHeuristicsAreDenied(String command) throws Exception {
    Policies policy = addRules(command);
    XATransactionId xid = new XATransactionId();
    xid.setGlobalTransactionId(new byte[] {1});
    xid.setBranchQualifier(new byte[] {2});
    ObjectName branch =
        BrokerMBeanSupport.createXATransactionName(
            brokerName, new XATransaction(null, xid, null, null));

    assertThat(List.of("heuristicCommit", "heuristicRollback"))
        .allMatch(operation -> policy.before().isOperationAllowed(branch, operation))
        .noneMatch(operation -> policy.after().isOperationAllowed(branch, operation));
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "exec"})
  void otherOperationsKeepTheirPolicy(String command) throws Exception {
    Policies policy = addRules(command);
    ObjectName queue =
        BrokerMBeanSupport.createDestinationName(brokerName.toString(), "Queue", "q");

    assertThat(policy.after().isOperationAllowed(queue, "purge"))
        .isEqualTo(policy.before().isOperationAllowed(queue, "purge"))
        .as("the manual warns that deny alone has no effect without exec")
        .isEqualTo(command.equals("read"));
    assertThat(policy.after().isOperationAllowed(queue, "browse")).isTrue();
  }
}

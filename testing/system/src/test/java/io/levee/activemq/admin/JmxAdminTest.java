package io.levee.activemq.admin;

import static io.levee.Branches.xid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.LeveePersistenceAdapterViewMBean;
import io.levee.activemq.ReplicationViewMBean;
import io.levee.activemq.XaBrokerCase;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What JMX, and so Jolokia, can do to a broker with default settings. */
final class JmxAdminTest extends XaBrokerCase {

  private static final List<String> BRANCH_OPERATIONS =
      List.of("commitBranch", "rollbackBranch", "forgetBranch");

  JmxAdminTest() {
    allowJmxAdmin = false;
  }

  @Test
  void aBranchCanBeListedButOnlyItsManagerCompletesIt() throws Exception {
    prepareSend(1, "prepared");
    restart("0");

    for (String operation : BRANCH_OPERATIONS) {
      assertThatThrownBy(() -> manage(operation, 1))
          .rootCause()
          .hasMessageContainingAll(operation + " is off", "levee xa", "allowJmxAdmin");
    }

    ObjectName recovered = new ObjectName("*:transactionType=RecoveredXaTransaction,*");
    assertThat(broker.getManagementContext().queryNames(recovered, null)).isEmpty();
    assertThat(listed()).containsExactly(branch(1) + " PREPARED");
    resource.commit(xid(1), false);
    assertThat(drain()).containsExactly("prepared");
  }

  @Test
  void aBackupWritesNothing(@TempDir Path target) {
    assertThatThrownBy(
            () -> manage("backup", new Object[] {target.toString()}, String.class.getName()))
        .rootCause()
        .hasMessageContainingAll("levee backup", "allowJmxAdmin");

    assertThat(target).isEmptyDirectory();
  }

  /** A new operation must be harmless, or need the property. */
  @Test
  void everyOtherOperationIsHarmless() {
    assertThat(
            Stream.of(LeveePersistenceAdapterViewMBean.class, ReplicationViewMBean.class)
                .flatMap(view -> Stream.of(view.getMethods()))
                .map(Method::getName)
                .filter(name -> !name.matches("(get|is)[A-Z].*|backup"))
                .filter(name -> !BRANCH_OPERATIONS.contains(name)))
        .containsOnly(
            "listBranches", "listDiskHolders", "resetStatistics", "showBranch", "startScrub");
  }
}

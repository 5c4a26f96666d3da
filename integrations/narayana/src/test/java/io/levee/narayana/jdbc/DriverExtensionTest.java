package io.levee.narayana.jdbc;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A driver's own interfaces, on a stub that records its calls, because H2 has none. */
final class DriverExtensionTest {

  /** Like PostgreSQL's {@code PGConnection}. */
  public interface Extension {
    int processId();

    BulkLoader loader();
  }

  /** Like {@code CopyManager}: a class, which no proxy can stand in for. */
  public static final class BulkLoader {}

  private final List<String> calls = new CopyOnWriteArrayList<>();

  @AutoClose
  private final DatabasePool pool =
      new DatabasePool("stub", (XADataSource) driver(), 30, Duration.ZERO);

  @Test
  void driverInterfaceIsGuardedLikeTheConnection() throws Exception {
    DatabaseBranch branch = begin();
    Extension extension = branch.connection().unwrap(Extension.class);
    assertThat(extension.processId()).isZero();
    assertThatThrownBy(((Connection) extension)::commit).isInstanceOf(SQLException.class);

    branch.end(null, TMFAIL);
    branch.rollback(null);
    branch.release();

    assertThatThrownBy(extension::processId).hasCauseInstanceOf(SQLException.class);
    assertThat(calls).containsOnlyOnce("processId", "rollback").doesNotContain("commit", "abort");
  }

  @Test
  void rollbackDisconnectsOnceADriverObjectIsExposed() throws Exception {
    DatabaseBranch branch = begin();
    assertThat(branch.connection().unwrap(Extension.class).loader()).isNotNull();
    calls.clear();

    branch.end(null, TMFAIL);
    branch.rollback(null);

    assertThat(calls).containsExactly("setNetworkTimeout", "isClosed", "abort", "isClosed");
  }

  @Test
  void releaseAfterACommitDisconnectsOnceADriverObjectIsExposed() throws Exception {
    DatabaseBranch branch = begin();
    assertThat(branch.connection().unwrap(Extension.class).loader()).isNotNull();
    calls.clear();

    branch.end(null, TMSUCCESS);
    branch.commit(null, true);
    branch.release();
    begin();

    assertThat(calls).containsSubsequence("commit", "abort", "getXAConnection");
  }

  private DatabaseBranch begin() throws SQLException, XAException {
    DatabaseBranch branch = pool.borrow();
    branch.start(null, TMNOFLAGS);
    return branch;
  }

  /** One object that plays every part of the driver. */
  private Object driver() {
    Class<?>[] parts = {
      XADataSource.class,
      XAConnection.class,
      XAResource.class,
      Connection.class,
      DatabaseMetaData.class,
      Extension.class
    };
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          calls.add(method.getName());
          Class<?> type = method.getReturnType();
          if (type == boolean.class) {
            return true;
          }
          if (type == int.class) {
            return 0;
          }
          if (type == BulkLoader.class) {
            return new BulkLoader();
          }
          return type.isInstance(proxy) ? proxy : null;
        };
    return Proxy.newProxyInstance(getClass().getClassLoader(), parts, handler);
  }
}

package io.levee.dtx.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.arjuna.ats.jta.xa.XidImple;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

final class NamedResourceTest {

  private static final Xid XID = new XidImple();

  private static NamedResource failingWith(Integer... codes) {
    Queue<Integer> failures = new ArrayDeque<>(List.of(codes));
    return new NamedResource(
        "broker",
        (XAResource)
            Proxy.newProxyInstance(
                NamedResourceTest.class.getClassLoader(),
                new Class<?>[] {XAResource.class},
                (proxy, method, arguments) -> {
                  throw new XAException(failures.remove());
                }));
  }

  /** Returns {@code XA_OK} if the call succeeds. */
  private static int end(NamedResource resource, int flags) {
    XAException failure = catchThrowableOfType(XAException.class, () -> resource.end(XID, flags));
    return failure == null ? XAResource.XA_OK : failure.errorCode;
  }

  @Test
  void theSecondEndOfAFailedBranchLetsNarayanaGoOnToTheRollback() {
    NamedResource resource =
        failingWith(XAException.XAER_RMFAIL, XAException.XAER_PROTO, XAException.XAER_PROTO);
    assertThat(end(resource, XAResource.TMSUCCESS)).isEqualTo(XAException.XAER_RMFAIL);
    assertThat(end(resource, XAResource.TMFAIL)).isEqualTo(XAResource.XA_OK);
    assertThat(end(resource, XAResource.TMFAIL)).isEqualTo(XAException.XAER_PROTO);
  }

  @Test
  void anyOtherFailureOfTheSecondEndIsReported() {
    NamedResource resource = failingWith(XAException.XAER_RMFAIL, XAException.XAER_RMERR);
    assertThat(end(resource, XAResource.TMSUCCESS)).isEqualTo(XAException.XAER_RMFAIL);
    assertThat(end(resource, XAResource.TMFAIL)).isEqualTo(XAException.XAER_RMERR);
  }
}

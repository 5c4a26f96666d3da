package io.levee.activemq.suite;

import static io.levee.system.Setups.defaultPolicy;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.LoginBrokerService;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.jdbc.XACompletionTest;
import org.junit.runners.Parameterized;

/** ActiveMQ's {@code XACompletionTest} with its messages in Levee. */
public class XaCompletionOnLeveeTest extends XACompletionTest {

  /** Once, in the place of the stores that the base class tries. */
  @Parameterized.Parameters
  public static Iterable<Object[]> getTestParameters() {
    return List.<Object[]>of(new Object[] {PersistenceAdapterChoice.KahaDB});
  }

  /** The base class starts its broker in here, so there is no hook to set an adapter before. */
  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {

    BrokerService started = new LoginBrokerService();
    started.setAdvisorySupport(false);
    defaultPolicy(started).setExpireMessagesPeriod(0);
    started.setDeleteAllMessagesOnStartup(delete);
    started.setPersistenceAdapter(new LeveePersistenceAdapter());
    connectionUri = started.addConnector("tcp://127.0.0.1:0").getPublishableConnectString();
    started.start();
    started.waitUntilStarted();
    return started;
  }
}

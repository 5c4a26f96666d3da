package io.levee.activemq.suite;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JmsCronSchedulerTest;

/** ActiveMQ's {@code JmsCronSchedulerTest} with its messages and jobs in Levee. */
public class CronSchedulerOnLeveeTest extends JmsCronSchedulerTest {

  private static final int SECONDS_LEFT = 30;

  @Override
  protected BrokerService createBroker(boolean delete) throws Exception {
    return SuiteBrokers.onLevee(super.createBroker(delete), delete);
  }

  @Override
  protected boolean isPersistent() {
    return false;
  }

  /**
   * In ActiveMQ 6.1.8 it takes for granted that no minute ends in the 20 seconds in which it sends.
   * If one does, the messages that were sent before it come twice until the last one has come.
   */
  @Override
  @SuppressWarnings("JUnitMethodInvoked") // runs ActiveMQ's test unchanged
  public void testSimulatenousCron() throws Exception {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> LocalTime.now(ZoneOffset.UTC).getSecond() <= 60 - SECONDS_LEFT);
    super.testSimulatenousCron();
  }
}

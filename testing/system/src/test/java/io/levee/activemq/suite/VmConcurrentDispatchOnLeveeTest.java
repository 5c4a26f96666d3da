package io.levee.activemq.suite;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.AbstractVmConcurrentDispatchTest;
import org.junit.runner.RunWith;
import org.junit.runners.Parameterized;

/** ActiveMQ's {@code AbstractVmConcurrentDispatchTest} with its messages in Levee. */
@RunWith(Parameterized.class)
public class VmConcurrentDispatchOnLeveeTest extends AbstractVmConcurrentDispatchTest {

  public VmConcurrentDispatchOnLeveeTest(
      MessageType messageType, boolean reduceMemoryFootPrint, boolean useTopic) {
    super(messageType, reduceMemoryFootPrint, useTopic);
  }

  /** Every kind of message, with and without a smaller footprint, on a queue and on a topic. */
  @Parameterized.Parameters(name = "Type:{0}; ReduceMemoryFootPrint:{1}; UseTopic:{2}")
  public static Iterable<Object[]> data() {
    List<Object[]> all = new ArrayList<>();
    for (MessageType type : MessageType.values()) {
      for (boolean reduce : booleanVals) {
        for (boolean topic : booleanVals) {
          all.add(new Object[] {type, reduce, topic});
        }
      }
    }
    return all;
  }

  @Override
  protected void configurePersistenceAdapter(BrokerService broker) throws IOException {
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
  }
}

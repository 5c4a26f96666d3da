package io.levee.activemq.lifecycle;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.util.LongSequenceGenerator;

/**
 * The broker's private generator of sequence numbers. The broker asks the adapter for its start
 * only once, and {@code getBroker()} makes it ask before the store is open.
 */
public final class SequenceGenerator {

  private SequenceGenerator() {}

  /** Raises the generator to {@code start} if {@code broker} has already created it. */
  public static void raise(BrokerService broker, long start) throws IOException {
    if (broker == null || !(broker.getRegionBroker() instanceof RegionBroker region)) {
      return;
    }
    try {
      LongSequenceGenerator generator =
          (LongSequenceGenerator)
              MethodHandles.privateLookupIn(RegionBroker.class, MethodHandles.lookup())
                  .findVarHandle(
                      RegionBroker.class, "sequenceGenerator", LongSequenceGenerator.class)
                  .get(region);
      if (generator.getLastSequenceId() < start) {
        generator.setLastSequenceId(start);
      }
    } catch (ReflectiveOperationException e) {
      throw new IOException(
          "Cannot set the sequence numbers of this ActiveMQ version after getBroker(). Start the"
              + " broker before calling getBroker().",
          e);
    }
  }
}

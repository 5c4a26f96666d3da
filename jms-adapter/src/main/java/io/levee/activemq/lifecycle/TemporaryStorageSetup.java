package io.levee.activemq.lifecycle;

import io.levee.activemq.limit.TemporaryLists;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PListStore;
import org.apache.activemq.usage.SystemUsage;

/** Starts the temporary storage and installs it in the broker. */
public final class TemporaryStorageSetup {

  private TemporaryStorageSetup() {}

  /**
   * Starts {@code lists}, unless the broker is configured with another temporary store.
   *
   * <p>The broker uses an adapter that implements {@link PListStore} as its temporary store, and
   * would count the size of the persistent store against the temporary limit. So it is given the
   * lists in place of the adapter.
   *
   * @param broker the adapter's broker, or null
   */
  public static void start(
      TemporaryLists lists, PListStore adapter, BrokerService broker, long diskReserveBytes)
      throws IOException {
    if (broker == null) {
      lists.setDirectory(adapter.getDirectory());
    } else if (adapter.equals(broker.getTempDataStore())) {
      install(lists, broker);
    } else if (!lists.equals(broker.getTempDataStore())) {
      return;
    }
    lists.setDiskReserveBytes(diskReserveBytes);
    lists.start();
  }

  private static void install(TemporaryLists lists, BrokerService broker) throws IOException {
    lists.setDirectory(broker.getTmpDataDirectory());
    broker.setTempDataStore(lists);
    for (SystemUsage each : // the same one, unless producers and consumers have their own
        List.of(
            broker.getSystemUsage(),
            broker.getProducerSystemUsage(),
            broker.getConsumerSystemUsage())) {
      each.getTempUsage().setStore(lists);
    }
    lists.setLimitBytes(broker.getSystemUsage().getTempUsage()::getLimit);
  }
}

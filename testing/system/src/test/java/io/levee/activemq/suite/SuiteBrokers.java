package io.levee.activemq.suite;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.util.IOHelper;

/**
 * Puts Levee into the brokers of ActiveMQ's own tests. Those of scheduled messages take a
 * persistent broker for one on KahaDB, and look into its files; so they are told that theirs is not
 * persistent, and it is made so here.
 */
final class SuiteBrokers {

  private static final File DIRECTORY = new File("target/scheduler-on-levee");

  private SuiteBrokers() {}

  /** Makes the broker persistent, on Levee and without earlier messages. */
  static BrokerService onEmptyLevee(BrokerService broker) throws IOException {
    broker.setPersistent(true);
    broker.setDeleteAllMessagesOnStartup(true);
    broker.setPersistenceAdapter(new LeveePersistenceAdapter());
    return broker;
  }

  /** The same broker with its messages and jobs in Levee; those of before unless {@code delete}. */
  static BrokerService onLevee(BrokerService broker, boolean delete) throws IOException {
    if (delete) {
      IOHelper.deleteFile(DIRECTORY);
    }
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(DIRECTORY);
    broker.setPersistent(true);
    broker.setPersistenceAdapter(adapter);
    return broker;
  }

  /** The same for a broker whose limits were set, and which has made stores of KahaDB for that. */
  static BrokerService onLeveeInstead(BrokerService broker) throws IOException {
    LeveePersistenceAdapter adapter =
        (LeveePersistenceAdapter) onLevee(broker, true).getPersistenceAdapter();
    JobSchedulerStore jobs = adapter.createJobSchedulerStore();
    broker.setJobSchedulerStore(jobs);
    broker.getSystemUsage().getStoreUsage().setStore(adapter);
    broker.getSystemUsage().getJobSchedulerUsage().setStore(jobs);
    return broker;
  }
}

package io.levee.activemq.suite;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.broker.scheduler.JobSchedulerTest;

/** ActiveMQ's {@code JobSchedulerTest} with its jobs in Levee. */
public class JobSchedulerOnLeveeTest extends JobSchedulerTest {

  @Override
  protected JobSchedulerStore createJobSchedulerStore() {
    return new StandaloneJobs();
  }

  /** The schedulers of an adapter that is started and stopped with them, for there is no broker. */
  private static final class StandaloneJobs implements JobSchedulerStore {
    private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    private final JobSchedulerStore schedulers = adapter.createJobSchedulerStore();

    @Override
    public void start() throws Exception {
      adapter.start();
      schedulers.start();
    }

    @Override
    public void stop() throws Exception {
      schedulers.stop();
      adapter.stop();
    }

    @Override
    public File getDirectory() {
      return schedulers.getDirectory();
    }

    @Override
    public void setDirectory(File directory) {
      adapter.setDirectory(directory);
    }

    @Override
    public long size() {
      return schedulers.size();
    }

    @Override
    public JobScheduler getJobScheduler(String name) throws Exception {
      return schedulers.getJobScheduler(name);
    }

    @Override
    public boolean removeJobScheduler(String name) throws Exception {
      return schedulers.removeJobScheduler(name);
    }
  }
}

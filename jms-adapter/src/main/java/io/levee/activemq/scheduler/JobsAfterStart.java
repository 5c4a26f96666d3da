package io.levee.activemq.scheduler;

import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;

/**
 * Fires scheduled jobs only while the broker runs. Before its start and during its stop, the broker
 * can fail to send a job's message, and only logs that.
 */
public final class JobsAfterStart extends BrokerFilter {

  public JobsAfterStart(Broker next) {
    super(next);
  }

  @Override
  public void brokerServiceStarted() {
    super.brokerServiceStarted();
    if (getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers jobs) {
      getBrokerService().addPreShutdownHook(jobs::brokerStopping);
      jobs.brokerStarted();
    }
  }
}

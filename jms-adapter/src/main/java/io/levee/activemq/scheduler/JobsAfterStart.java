package io.levee.activemq.scheduler;

import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;

/** Has scheduled jobs fired from when the broker has started: before, it takes no message. */
public final class JobsAfterStart extends BrokerFilter {

  public JobsAfterStart(Broker next) {
    super(next);
  }

  @Override
  public void brokerServiceStarted() {
    super.brokerServiceStarted();
    if (getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers jobs) {
      jobs.brokerStarted();
    }
  }
}

package io.levee.activemq.scheduler;

import io.levee.activemq.schema.DueJob;
import java.io.IOException;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobSupport;

/** A job as the broker shows it to people. */
final class ListedJob implements Job {

  private final DueJob due;
  private final JobTable table;
  private String destinationName;

  ListedJob(DueJob due, JobTable table) {
    this.due = due;
    this.table = table;
  }

  @Override
  public String getJobId() {
    return due.job().id();
  }

  @Override
  public int getRepeat() {
    return due.job().repeat();
  }

  @Override
  public long getStart() {
    return due.job().startMillis();
  }

  @Override
  public long getDelay() {
    return due.job().delayMillis();
  }

  @Override
  public long getPeriod() {
    return due.job().periodMillis();
  }

  @Override
  public String getCronEntry() {
    return due.job().cron();
  }

  @Override
  public byte[] getPayload() {
    return due.job().payload().toArray();
  }

  @Override
  public String getStartTime() {
    return JobSupport.getDateTime(getStart());
  }

  @Override
  public String getNextExecutionTime() {
    return JobSupport.getDateTime(due.key().dueAtMillis());
  }

  /** How often it was fired until now, and not until it was listed: a program may watch it. */
  @Override
  public int getExecutionCount() {
    try {
      return table.find(getJobId()).orElse(due.job()).fired();
    } catch (IOException e) {
      return due.job().fired();
    }
  }

  /** The broker reads it from the payload and sets it. */
  @Override
  public String getDestinationName() {
    return destinationName;
  }

  @Override
  public void setDestinationName(String destinationName) {
    this.destinationName = destinationName;
  }

  @Override
  public String toString() {
    return "Job " + getJobId() + ", due " + getNextExecutionTime();
  }
}

package io.levee.activemq.scheduler;

/** A job and when it is due. */
public record DueJob(JobKey key, StoredJob job) {}

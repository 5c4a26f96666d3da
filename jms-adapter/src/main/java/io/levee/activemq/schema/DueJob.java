package io.levee.activemq.schema;

/** A job and when it is due. */
public record DueJob(JobKey key, StoredJob job) {}

package io.levee.activemq.access;

/** The log category that the adapter's components share. */
public final class AdapterLog {

  /** The name of the adapter's bean class. Operators filter their logs by it. */
  public static final String NAME = "io.levee.activemq.LeveePersistenceAdapter";

  private AdapterLog() {}
}

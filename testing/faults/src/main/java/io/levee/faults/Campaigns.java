package io.levee.faults;

import io.levee.faults.harness.Campaign;
import java.util.List;
import java.util.stream.Stream;

/** The table of campaigns. Each row names a topology, its workloads, faults and checks. */
public final class Campaigns {
  private Campaigns() {}

  /** Returns the rows in the order of the listing. */
  public static List<Campaign<?>> all() {
    return Stream.of(store(), jobs(), xa(), brokers(), traffic(), sharedStorage())
        .flatMap(List::stream)
        .toList();
  }

  /** One store in a child JVM, embedded or below a broker. */
  private static List<Campaign<?>> store() {
    return List.of();
  }

  /** Work queues, repairs and disk space of an embedded store. */
  private static List<Campaign<?>> jobs() {
    return List.of();
  }

  /** Orders that XA transactions turn into rows and invoices. */
  private static List<Campaign<?>> xa() {
    return List.of();
  }

  /** Faults of brokers, their disks and their network. */
  private static List<Campaign<?>> brokers() {
    return List.of();
  }

  /** Edits, bridges and restarts under JMS clients. */
  private static List<Campaign<?>> traffic() {
    return List.of();
  }

  /** Takeovers on NFS and SMB. */
  private static List<Campaign<?>> sharedStorage() {
    return List.of();
  }
}

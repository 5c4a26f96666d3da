package io.levee.activemq.limit;

import io.levee.activemq.StoreQuota;

/** Entries for {@code storeQuotas}. */
public final class Quotas {

  private Quotas() {}

  public static StoreQuota shared(String queues, String limit) {
    StoreQuota quota = new StoreQuota();
    quota.setQueue(queues);
    quota.setLimit(limit);
    return quota;
  }

  /** A quota that each of the queues reaches with its first message. */
  public static StoreQuota oneMessageEach(String queues) {
    StoreQuota quota = shared(queues, "1");
    quota.setPerDestination(true);
    return quota;
  }
}

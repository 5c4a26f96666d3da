package io.levee.activemq;

import io.levee.activemq.registry.StoreHandle;

/** Gives the tests of the subpackages the store behind an adapter. */
public final class AdapterInternals {

  private AdapterInternals() {}

  public static StoreHandle handle(LeveePersistenceAdapter adapter) {
    return adapter.handle();
  }
}

package io.levee.activemq.suite;

import io.levee.activemq.limit.TemporaryLists;
import org.apache.activemq.store.PListStore;
import org.apache.activemq.store.PListTestSupport;

/** ActiveMQ's tests of temporary lists on those of Levee. */
public class PListOnLeveeTest extends PListTestSupport {

  @Override
  protected PListStore createPListStore() {
    return new TemporaryLists();
  }

  @Override
  protected PListStore createConcurrentAddRemovePListStore() {
    return new TemporaryLists();
  }

  @Override
  protected PListStore createConcurrentAddRemoveWithPreloadPListStore() {
    return new TemporaryLists();
  }

  @Override
  protected PListStore createConcurrentAddIterateRemovePListStore(boolean enablePageCaching) {
    return new TemporaryLists();
  }

  @Override
  protected PListStore createConcurrentAddIteratePListStore() {
    return new TemporaryLists();
  }
}

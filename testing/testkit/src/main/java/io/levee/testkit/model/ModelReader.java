package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.GROUP_EXISTS;
import static io.levee.store.StoreException.Code.NAME_TOO_LONG;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.testkit.model.ModelCommit.refuseUnless;

import io.levee.store.Bytes;
import io.levee.store.topic.NamedReader;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicPage;

/** A named reader of the model. */
record ModelReader(ModelStore model, String topic, String name) implements NamedReader {

  @Override
  public long position() {
    ModelTopic now = model.topic(topic);
    return now.reader(name).orElseGet(() -> now.firstHeld(model.nowMillis()) - 1);
  }

  @Override
  public TopicPage read(int limit) {
    boolean interrupted = Thread.interrupted();
    try {
      return model.transact(transaction -> transaction.read(topic, name, limit));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void seek(Seek to) {
    model.change(next -> {
      ModelTopic now = next.topic(topic);
      long position = now.resolve(to, model.nowMillis());
      requireNoGroup(now, name);
      refuseUnless(position <= now.last, POSITION_OUT_OF_RANGE, to);
      checkName(model, name);
      next.requireFree("reader", topic, name);
      return now.readers.put(name, position);
    });
  }

  static void requireNoGroup(ModelTopic topic, String name) {
    refuseUnless(!topic.groups.containsKey(name), GROUP_EXISTS, name);
  }

  static void checkName(ModelStore model, String name) {
    int size = Bytes.utf8(name).size();
    refuseUnless(size <= model.limits().maxNameBytes(), NAME_TOO_LONG, name);
  }

  @Override
  public boolean remove() {
    return model.change(next -> {
      requireNoGroup(next.topic(topic), name);
      next.requireFree("reader", topic, name);
      return next.topic(topic).readers.remove(name) != null;
    });
  }
}

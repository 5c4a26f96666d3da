package io.levee.leveldb.commit;

import io.levee.leveldb.plan.draft.PendingView;
import java.util.ArrayList;
import java.util.List;

/** The keys of one batch, kept until they are reported to the observer. */
final class WrittenKeys {

  private static final class WrittenKey {
    private final byte[] key;
    private final boolean deleted;

    WrittenKey(byte[] key, boolean deleted) {
      this.key = key;
      this.deleted = deleted;
    }

    byte[] key() {
      return key;
    }

    boolean deleted() {
      return deleted;
    }
  }

  private final List<WrittenKey> keys = new ArrayList<>();

  void add(byte[] key, boolean deleted) {
    keys.add(new WrittenKey(key, deleted));
  }

  void forEach(PendingView.KeyObserver observer) {
    for (int i = 0; i < keys.size(); i++) {
      WrittenKey written = keys.get(i);
      observer.written(written.key(), written.deleted());
    }
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }
}

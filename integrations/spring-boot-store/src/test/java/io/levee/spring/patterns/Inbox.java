package io.levee.spring.patterns;

import io.levee.spring.store.QueueListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the payloads of its queue, and fails on those that begin with "bad". */
final class Inbox {
  static final String QUEUE = "inbox";

  final List<String> received = new CopyOnWriteArrayList<>();

  @QueueListener(value = QUEUE, attempts = 2, backoff = "1ms")
  void receive(String payload) {
    received.add(payload);
    if (payload.startsWith("bad")) {
      throw new IllegalStateException("Cannot process " + payload);
    }
  }
}

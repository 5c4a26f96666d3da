package io.levee.faults.check;

import io.levee.engine.Engine;
import io.levee.faults.history.Finding;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import io.levee.store.SubscriptionInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads a store in which nothing changes. A wrong counter there is a finding. */
public final class Stores {

  private static final int PAGE = 500;

  private Stores() {}

  /** Returns what the store's own check finds in a closed store. */
  public static List<String> faults(Path directory) {
    try (Engine engine =
        LevelDbEngine.openReadOnly(directory, StoreOptions.DEFAULT.engineOptions()).engine()) {
      return StoreCheck.faults(engine);
    }
  }

  /** A queue that was never used has no messages. */
  public static List<StoredMessage> messages(MessageStore store, Destination queue) {
    return store.find(queue).map(info -> messages(store, info)).orElse(List.of());
  }

  /** Returns the messages of a queue, lane by lane, except those that a branch holds. */
  public static List<StoredMessage> messages(MessageStore store, DestinationInfo queue) {
    List<StoredMessage> messages = new ArrayList<>();
    for (int lane = 0; lane < queue.options().lanes(); lane++) {
      messages.addAll(read(lane, request -> store.browse(queue.destination(), request)));
    }
    return counted(messages, queue.messageCount() - queue.heldCount(), queue.destination());
  }

  /** Returns the messages that are pending for a subscription. */
  public static List<StoredMessage> messages(MessageStore store, SubscriptionInfo subscription) {
    return counted(
        read(
            0,
            page -> store.subscriptions().browse(subscription.topic(), subscription.name(), page)),
        subscription.pendingCount(),
        subscription.name().toUtf8());
  }

  private static List<StoredMessage> read(
      int lane, Function<PageRequest, Page<StoredMessage>> browse) {
    List<StoredMessage> messages = new ArrayList<>();
    Page<StoredMessage> page;
    do {
      long after = messages.isEmpty() ? 0 : messages.getLast().position().sequence();
      page = browse.apply(PageRequest.after(after, PAGE).inLane(lane));
      messages.addAll(page.items());
    } while (page.more());
    return messages;
  }

  private static List<StoredMessage> counted(List<StoredMessage> read, long count, Object owner) {
    Finding.INCONSISTENT.unless(
        read.size() == count,
        "%s counts %d messages, but has %d".formatted(owner, count, read.size()));
    return read;
  }
}

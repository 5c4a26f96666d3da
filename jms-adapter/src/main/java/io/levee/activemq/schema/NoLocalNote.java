package io.levee.activemq.schema;

import static io.levee.activemq.schema.BrokerCollections.MIGRATION;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.util.Optional;
import org.apache.activemq.command.SubscriptionInfo;

/**
 * What is known about {@code noLocal} of a subscription that was copied without that flag. One note
 * covers all topics of a wildcard subscription, so that the flag changes in one commit. Without a
 * note, the stored subscription has the right flag.
 */
public enum NoLocalNote {
  /** No consumer has connected since the migration. */
  UNKNOWN("unknown"),
  /** The first consumer had the flag. */
  SET("true");

  private final String text;

  NoLocalNote(String text) {
    this.text = text;
  }

  /** The key of the note on the subscription with the stored name {@code subscription}. */
  public static Bytes key(Bytes subscription) {
    return Bytes.utf8("noLocal:" + subscription.toUtf8());
  }

  public Bytes value() {
    return Bytes.utf8(text);
  }

  public static Optional<NoLocalNote> find(MessageStore store, Bytes subscription) {
    return store
        .collections()
        .find(MIGRATION)
        .flatMap(notes -> store.collections().get(MIGRATION, key(subscription)))
        .map(value -> value.equals(SET.value()) ? SET : UNKNOWN);
  }

  /** Gives {@code stored} the flag that was noted for it, and returns it. */
  public static SubscriptionInfo apply(MessageStore store, SubscriptionInfo stored) {
    if (find(store, JmsSubscriptions.name(stored)).equals(Optional.of(SET))) {
      stored.setNoLocal(true);
    }
    return stored;
  }

  /** Replaces the note durably, also on a full disk. */
  public void write(MessageStore store, Bytes subscription) {
    StoreTransaction transaction = store.begin();
    transaction.useReserve();
    transaction.put(MIGRATION, key(subscription), value());
    transaction.commit(CommitDurability.SYNC);
  }

  /** Deletes the note durably, if there is one. */
  public static void delete(MessageStore store, Bytes subscription) {
    if (find(store, subscription).isPresent()) {
      StoreTransaction transaction = store.begin();
      transaction.useReserve();
      transaction.delete(MIGRATION, key(subscription));
      transaction.commit(CommitDurability.SYNC);
    }
  }
}

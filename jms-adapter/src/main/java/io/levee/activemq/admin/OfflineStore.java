package io.levee.activemq.admin;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.migration.CopySelector;
import io.levee.activemq.migration.RetirementUndo;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.JmsNameResolver;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.transaction.DismissedMessages;
import io.levee.store.MessageStore;
import io.levee.store.NameResolver;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SubscriptionInfo;

/** A broker's store that a tool has opened. The tool still owns the store, and closes it. */
public final class OfflineStore {

  private final StoreAccess store;

  public OfflineStore(MessageStore store) {
    this.store = new StoreGate(store, failure -> {}); // the gate also throws each failure
  }

  /** Returns a new converter between stored messages and the broker's. */
  public JmsMessages newMessageCodec() {
    return new JmsMessages(store);
  }

  /** Returns what addresses the messages of one commit to their targets. */
  public MessageCopies newMessageCopies() {
    return new MessageCopies(store);
  }

  /** Opens the jobs of {@code scheduler}. Keep the result: its first new job costs an fsync. */
  public OfflineJobs openJobs(String scheduler) {
    return new OfflineJobs(store, scheduler);
  }

  /**
   * Makes the broker remove the message at {@code held} when the branch that holds it has ended.
   */
  public static void purgeHeld(MessageStore store, StoreTransaction transaction, Position held) {
    DismissedMessages.note(store, transaction, held);
  }

  /** Each journal with its new name, and the markers that were removed. */
  public record Unretired(Map<Path, Path> renamed, List<Path> markers) {}

  /** Lets KahaDB start again on a {@code directory} that a migration has retired. */
  public static Unretired unretire(Path directory, boolean keepCurrent) throws IOException {
    RetirementUndo undo = RetirementUndo.plan(directory, keepCurrent);
    undo.run();
    return new Unretired(undo.renames(), undo.markers());
  }

  /** Returns what lets a repair read lost names from a broker's data. */
  public static NameResolver nameResolver() {
    return new JmsNameResolver();
  }

  /** Whether {@code message} matches the selector of {@code subscription}, or there is none. */
  public static boolean selects(SubscriptionInfo subscription, Message message)
      throws JMSException {
    return CopySelector.of(subscription).takes(message);
  }
}

package io.levee.leveldb.change;

import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Marker;
import io.levee.leveldb.key.RedeliveryRecord;
import io.levee.store.Bytes;
import io.levee.store.Position;

/** The changes to single messages of queues, JMS topics and dead-letter channels. */
public sealed interface EntryChange extends Change {

  /**
   * A message came to lie at a position.
   *
   * @param position where
   * @param entry the message
   * @param expiryIndexed whether its destination keeps its messages in the order of expiries
   */
  record EntryAdded(Position position, EntryRecord entry, boolean expiryIndexed)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.entry(position);
      out.put(key, entry.toBytes(key));
      entry
          .identity()
          .ifPresent(
              identity -> {
                byte[] identityKey = Keys.identity(identity, position.destinationId());
                IdentityRecord place = new IdentityRecord(position.lane(), position.sequence());
                out.put(identityKey, place.toBytes(identityKey));
              });
      if (expiryIndexed && entry.expiresAtMillis() != 0) {
        byte[] expiryKey = Keys.expiry(entry.expiresAtMillis(), position);
        out.put(expiryKey, Marker.toBytes(expiryKey));
      }
    }

    @Override
    public void applyTo(Image image) {
      image.outlines().stored(position, entry);
      image
          .change(position.destinationId())
          .add(position.lane(), position.sequence(), entry.countedBytes());
    }
  }

  /**
   * A message left its position, for good or for another one.
   *
   * @param position where it lay
   * @param outline the message
   * @param expiryIndexed whether its destination keeps its messages in the order of expiries
   * @param redelivered whether it has a count of redeliveries
   * @param keepChunks whether its body lives on in another place
   */
  record EntryRemoved(
      Position position,
      EntryOutline outline,
      boolean expiryIndexed,
      boolean redelivered,
      boolean keepChunks)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      EntryRecord entry = outline.entry();
      EntryKeys.delete(position, entry, expiryIndexed, out);
      if (redelivered) {
        out.delete(Keys.redelivery(position));
      }
      if (!keepChunks) {
        EntryKeys.deleteChunks(entry, out);
      }
      entry
          .identity()
          .ifPresent(identity -> out.delete(Keys.identity(identity, position.destinationId())));
    }

    @Override
    public void applyTo(Image image) {
      long sequence = position.sequence();
      image
          .change(position.destinationId())
          .remove(
              position.lane(),
              outline.entry().firstCovered(sequence),
              sequence,
              outline.countedBytes(),
              redelivered);
    }
  }

  /**
   * The bytes of a message that was purged before are gone; it was not counted any more.
   *
   * @param position where it lay
   * @param entry the message
   * @param ownsIdentity whether the place of its identity still names this position, and not that
   *     of a message that came later under the same identity
   */
  record EntryErased(Position position, EntryRecord entry, boolean ownsIdentity)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      EntryKeys.delete(position, entry, true, out);
      EntryKeys.deleteChunks(entry, out);
      out.delete(Keys.redelivery(position));
      if (ownsIdentity) {
        entry
            .identity()
            .ifPresent(identity -> out.delete(Keys.identity(identity, position.destinationId())));
      }
    }

    @Override
    public void applyTo(Image image) {
      // The counters left it out when it was purged.
    }
  }

  /**
   * A message got another header in its place.
   *
   * @param position where it lies
   * @param entry the message with the new header
   * @param addedBytes by how much it grew; negative when it shrank
   */
  record HeaderReplaced(Position position, EntryRecord entry, long addedBytes)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.entry(position);
      out.put(key, entry.toBytes(key));
    }

    @Override
    public void applyTo(Image image) {
      image.outlines().stored(position, entry);
      int destinationId = position.destinationId();
      image.change(destinationId).adjustBytes(position.lane(), addedBytes);
      for (SubscriptionImage subscription : image.subscriptions(destinationId)) {
        if (subscription.isSettled(position.sequence())) {
          subscription.adjustSettledBytes(addedBytes);
          image.touch(subscription);
        }
      }
    }
  }

  /**
   * The delivery state of a message was set.
   *
   * @param state {@link RedeliveryRecord#NONE} deletes the record
   * @param first whether the message had no record before
   */
  record RedeliveryCounted(Position position, RedeliveryRecord state, boolean first)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.redelivery(position);
      if (state.equals(RedeliveryRecord.NONE)) {
        out.delete(key);
      } else {
        out.put(key, state.toBytes(key));
      }
    }

    @Override
    public void applyTo(Image image) {
      int added = (state.equals(RedeliveryRecord.NONE) ? 0 : 1) - (first ? 0 : 1);
      if (added != 0) {
        image.change(position.destinationId()).countRedelivered(added);
      }
    }
  }

  /**
   * Where a dead letter came from, and why, was recorded; the fence of its origin is there.
   *
   * @param channelId the dead-letter channel
   * @param originId the destination it came from
   * @param sequence its sequence in the channel
   * @param record origin, reason and time
   */
  record DeadLetterNoted(int channelId, int originId, long sequence, DeadLetterRecord record)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.deadLetter(channelId, originId, sequence);
      out.put(key, record.toBytes(key));
      byte[] fence = Keys.deadLetter(channelId, originId, Keys.FENCE);
      out.put(fence, Marker.toBytes(fence));
    }

    @Override
    public void applyTo(Image image) {
      // Nothing of it is kept in memory.
    }
  }

  /**
   * A producer stored a message.
   *
   * @param producer its name
   * @param lastSequence the highest sequence that it stored now or before
   * @param complete whether no stored message of it can have a higher one
   */
  record ProducerAdvanced(Bytes producer, long lastSequence, boolean complete)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      // Written once for each batch, however many messages it stored in it.
    }

    @Override
    public void applyTo(Image image) {
      image.advanceProducer(producer, lastSequence, complete);
    }
  }
}

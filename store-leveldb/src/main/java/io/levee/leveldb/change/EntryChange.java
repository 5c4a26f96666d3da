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
   * A message was stored at a position.
   *
   * @param position its position
   * @param entry the message
   * @param expiryIndexed whether its destination indexes its messages by expiry time
   */
  record EntryAdded(Position position, EntryRecord entry, boolean expiryIndexed)
      implements EntryChange {

    @Override
    public void writeTo(WriteSet out) {
      byte[] key = Keys.entry(position);
      out.put(key, entry.toBytes(key));
      entry
          .identity()
          .ifPresent(identity -> {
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
   * A message was removed from its position, permanently or to be moved.
   *
   * @param position its former position
   * @param outline the message
   * @param expiryIndexed whether its destination indexes its messages by expiry time
   * @param redelivered whether it has a count of redeliveries
   * @param keepChunks whether its body is kept for another position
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
   * A purged message was erased from disk. The counters already exclude it.
   *
   * @param position its former position
   * @param entry the message
   * @param ownsIdentity whether its identity key still points to this position, and not to a later
   *     message with the same identity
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
      // The purge has already updated the counters.
    }
  }

  /**
   * A message's header was replaced, at the same position.
   *
   * @param position its position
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
   * The origin and reason of a dead letter were recorded, with the fence key of that origin.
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

package io.levee.cli.edit;

import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.Delay;
import io.levee.cli.message.FoundMessage;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.Optional;

/** Plans moves out of one source. Messages of applications are moved by the store itself. */
final class Mover {

  private static final String REASON = "moved by an operator";

  private final MessageStore store;
  private final DestinationInfo source;
  private final JmsMover jms;

  Mover(MessageStore store, DestinationInfo source, LanePolicy lanes) {
    this.store = store;
    this.source = source;
    this.jms = new JmsMover(store, lanes);
  }

  Step plan(FoundMessage message, Destination target) throws IOException {
    if (target.equals(source.destination())) {
      return new Leave("already in " + target);
    }
    if (message.delay().orElse(null) instanceof Delay.Job job) {
      return planJob(message, job, target);
    }
    if (message.jms().isPresent() && !isFromChannel()) {
      return jms.plan(message, target);
    }
    if (target.kind() == Kind.TOPIC && store.find(target).isEmpty()) {
      return new Leave(target + " does not exist");
    }
    StoredMessage stored = message.stored().orElseThrow();
    long bytes = stored.body().isPresent() ? stored.countedBytes() : stored.header().size();
    return new Change(Optional.of(target), false, bytes, tx -> move(stored.position(), target, tx));
  }

  /** A JMS message would need new routing headers, which the store's own move does not write. */
  private Step planJob(FoundMessage message, Delay.Job job, Destination target) {
    if (target.kind() != Kind.QUEUE || message.jms().isPresent()) {
      return new Leave("cannot stay delayed in " + target + "; use 'levee run-now' first");
    }
    return new Change(
        Optional.of(target),
        false,
        message.recordBytes(),
        tx -> {
          declare(target);
          tx.moveJob(job.queue(), job.key(), target);
        });
  }

  private boolean isFromChannel() {
    return source.destination().kind() == Kind.DEAD_LETTER_CHANNEL;
  }

  private void declare(Destination target) {
    boolean toChannel = target.kind() == Kind.DEAD_LETTER_CHANNEL;
    if (store.find(target).isEmpty()) {
      store.declare(
          target, toChannel || isFromChannel() ? DestinationOptions.DEFAULT : source.options());
    }
  }

  private void move(Position position, Destination target, StoreTransaction transaction) {
    declare(target);
    if (target.kind() == Kind.DEAD_LETTER_CHANNEL) {
      transaction.deadLetter(position, target.name(), REASON);
    } else if (isFromChannel()) {
      transaction.restore(position, Optional.of(target));
    } else {
      transaction.move(position, target);
    }
  }
}

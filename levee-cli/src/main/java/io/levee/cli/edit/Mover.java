package io.levee.cli.edit;

import io.levee.activemq.schema.MessageCopies;
import io.levee.cli.edit.Action.Change;
import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.FoundMessage;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/** Plans moves out of one source. Messages of applications are moved by the store itself. */
final class Mover {

  private final MessageStore store;
  private final DestinationInfo source;
  private final JmsMover jms;

  Mover(MessageStore store, DestinationSource source, LanePolicy lanes) {
    this.store = store;
    this.source = source.info();
    this.jms = new JmsMover(store, source, lanes);
  }

  Step plan(FoundMessage message, Destination target) throws IOException {
    if (target.equals(source.destination())) {
      return new Leave("already in " + target);
    }
    if (source.destination().equals(DamagedRecords.CHANNEL)
        && DamagedRecords.CHANNEL.name().equals(message.fields().get("reason"))
        && !isReadable(message)) {
      return new Leave("damaged, so it would pause its target; have its sender resend it");
    }
    if (message.delay().orElse(null) instanceof Subject.Job job) {
      return planJob(message, job, target);
    }
    if (message.jms().isPresent() && !isFromChannel()) {
      return jms.plan(message, target);
    }
    if (source.destination().kind() == Kind.TOPIC) {
      return new Leave("not a JMS message, so it cannot move for one subscription alone");
    }
    if (target.kind() == Kind.TOPIC && store.find(target).isEmpty()) {
      return new Leave(target + " does not exist");
    }
    StoredMessage stored = message.stored().orElseThrow();
    long bytes = stored.body().isPresent() ? stored.countedBytes() : stored.header().size();
    return new Change(Operation.move(message.subject().orElseThrow(), target), bytes);
  }

  /** Plans the return of a broker's message to the queue or subscription that it came from. */
  Step planRetry(FoundMessage message, Message headers) throws IOException {
    Optional<String> obstacle = jms.whyNotRetry(headers);
    if (obstacle.isPresent()) {
      return new Leave(obstacle.get());
    }
    ActiveMQDestination origin = MessageCopies.origin(headers).orElseThrow().destination();
    String name = origin.getPhysicalName();
    return plan(message, origin.isTopic() ? Destination.topic(name) : Destination.queue(name));
  }

  /** A JMS message would need new routing headers, which the store's own move does not write. */
  private static Step planJob(FoundMessage message, Subject.Job job, Destination target) {
    if (target.kind() != Kind.QUEUE || message.jms().isPresent()) {
      return new Leave("cannot stay delayed in " + target + "; use 'levee run-now' first");
    }
    return new Change(Operation.move(job, target), message.recordBytes());
  }

  private boolean isReadable(FoundMessage message) {
    DamagedRecords records = ((LevelDbMessageStore) store).damagedRecords();
    return message.jms().isPresent()
        && records.hasIntactBody(message.stored().orElseThrow().position());
  }

  private boolean isFromChannel() {
    return source.destination().kind() == Kind.DEAD_LETTER_CHANNEL;
  }
}

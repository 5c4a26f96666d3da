package io.levee.cli.edit;

import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "retry",
    description = "Returns dead letters to the destinations that they came from.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  levee dlq retry data/levee --all --dry-run",
      "  levee dlq retry data/levee DLQ.orders --selector \"region = 'eu'\" --yes",
      "",
      EditCommand.EXIT_STATUS
    })
final class RetryCommand extends TransferCommand {

  @Parameters(
      paramLabel = "SOURCE",
      index = "1",
      arity = "0..1",
      defaultValue = "queue://ActiveMQ.DLQ",
      description = "A dead-letter queue or channel (default: ${DEFAULT-VALUE}).")
  private String sourceName;

  RetryCommand() {
    super(new Verb("retry", "Retried"));
  }

  @Override
  MessageSource source(MessageStore store) throws IOException {
    return Sources.resolve(store, sourceName, Optional.empty());
  }

  @Override
  Action action(MessageStore store, MessageSource source) throws IOException {
    Mover mover = mover(store, source);
    return message -> plan(message, store, mover);
  }

  private static Step plan(FoundMessage message, MessageStore store, Mover mover)
      throws IOException {
    if (message.fields().get(FoundMessage.ORIGIN) instanceof Destination origin) {
      // Only the application knows the options that its destination should have.
      return store.find(origin).isPresent()
          ? mover.plan(message, origin)
          : new Leave("the origin " + origin + " no longer exists; use 'levee move'");
    }
    ActiveMQDestination original =
        message.jms().map(jms -> jms.headers().getOriginalDestination()).orElse(null);
    if (original == null) {
      return new Leave("no original destination is recorded; use 'levee move'");
    }
    if (original.isTemporary()) {
      return new Leave("the original destination was temporary");
    }
    String name = original.getPhysicalName();
    return mover.plan(
        message, original.isTopic() ? Destination.topic(name) : Destination.queue(name));
  }
}

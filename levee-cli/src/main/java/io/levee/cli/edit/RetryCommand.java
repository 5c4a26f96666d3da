package io.levee.cli.edit;

import io.levee.cli.edit.Action.Leave;
import io.levee.cli.edit.Action.Step;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.cli.option.DestinationPattern;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "retry",
    description =
        "Returns dead letters to the destinations that they came from, and can correct them.",
    footer = {
      "",
      "Examples:",
      "  levee dlq retry data/levee --all --dry-run",
      "  levee dlq retry data/levee 'DLQ.>' --all --online",
      "  levee dlq retry data/levee --id 1/7 --body-file order.json",
      "  levee dlq retry data/levee DLQ.orders --selector \"region = 'eu'\" --yes",
      "",
      EditCommand.EXIT_STATUS
    })
final class RetryCommand extends TransferCommand {

  private static final Destination BROKER_DLQ = Destination.queue("ActiveMQ.DLQ");

  @Parameters(
      paramLabel = "SOURCE",
      index = "1",
      arity = "0..1",
      description =
          "A dead-letter queue or channel (default: queue://ActiveMQ.DLQ, or else the store's only channel)."
              + DestinationPattern.HELP)
  private Optional<String> sourceName = Optional.empty();

  RetryCommand() {
    super(new Verb("retry", "Retried"));
  }

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    String name = sourceName.isPresent() ? sourceName.get() : defaultSource(store);
    return resolve(store, name, Optional.empty());
  }

  private static String defaultSource(MessageStore store) throws IOException {
    List<String> channels =
        store.destinations().stream()
            .map(DestinationInfo::destination)
            .filter(each -> each.kind() == Destination.Kind.DEAD_LETTER_CHANNEL)
            .filter(each -> !each.equals(DamagedRecords.CHANNEL))
            .map(Destination::toString)
            .toList();
    if (channels.isEmpty() || store.find(BROKER_DLQ).isPresent()) {
      return BROKER_DLQ.toString();
    }
    if (channels.size() > 1) {
      throw new IOException(
          PlainText.of(
              "The store has no %s, and several dead-letter channels. Name one of %s."
                  .formatted(BROKER_DLQ, String.join(", ", channels))));
    }
    return channels.get(0);
  }

  @Override
  Action moves(MessageStore store, MessageSource source) throws IOException {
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
    return message.jms().isPresent()
        ? mover.planRetry(message, message.jms().get().headers())
        : new Leave("no original destination is recorded; use 'levee move'");
  }
}

package io.levee.cli.edit;

import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.cli.option.DestinationPattern;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "move",
    description = "Moves messages to another destination, and can correct them.",
    footer = {
      "",
      "Examples:",
      "  levee move data/levee orders --to orders.parked --id 1/42 --yes",
      "  levee move data/levee orders --to orders.parked --id 1/42 --online --dispatched",
      "  levee move data/levee parked --to orders --id 1/7 --set-property region=eu",
      "  levee move data/levee events --subscription app:audit --to parked --id 131",
      "  levee move data/levee 'orders.*.eu' --to orders.parked --all --dry-run",
      "  levee move data/levee orders.parked --to orders --all --dry-run",
      "",
      EditCommand.EXIT_STATUS
    })
public final class MoveCommand extends TransferCommand {

  @Parameters(
      paramLabel = "SOURCE",
      index = "1",
      description =
          "A queue or dead-letter channel: NAME, queue://NAME or dlc://NAME. With --subscription, topic://NAME."
              + DestinationPattern.HELP)
  private String sourceName;

  @Option(
      names = "--subscription",
      paramLabel = "NAME",
      description = "Move this durable subscription's messages (CLIENT_ID:NAME) to a queue.")
  private Optional<String> subscription = Optional.empty();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "TARGET",
      converter = TargetConverter.class,
      description = "A queue's NAME, topic://NAME or dlc://NAME. A missing queue is created.")
  private Destination target;

  @Option(names = "--dispatched", description = DISPATCHED_HELP)
  private boolean dispatched;

  MoveCommand() {
    super(new Verb("move", "Moved"));
  }

  static final class TargetConverter implements ITypeConverter<Destination> {
    @Override
    public Destination convert(String text) {
      String[] parts = text.contains("://") ? text.split("://", 2) : new String[] {"queue", text};
      if (parts[1].isBlank()) {
        throw new TypeConversionException("the name is empty");
      }
      return switch (parts[0]) {
        case "queue" -> Destination.queue(parts[1]);
        case "topic" -> Destination.topic(parts[1]);
        case "dlc" -> Destination.deadLetterChannel(parts[1]);
        default ->
            throw new TypeConversionException(
                PlainText.of(text) + " is not a queue, JMS topic or dead-letter channel");
      };
    }
  }

  @Override
  boolean takesDispatched() {
    return dispatched;
  }

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    Sources.Matches found = resolve(store, sourceName, subscription);
    List<MessageSource> others =
        found.all().stream().filter(it -> !it.name().equals(target.toString())).toList();
    return others.isEmpty() || others.size() == found.all().size()
        ? found
        : new Sources.Matches(
            found.name(),
            true,
            others,
            Optional.of(target + " matches too, but is the target, so its messages stay."));
  }

  @Override
  Action moves(MessageStore store, MessageSource source) throws IOException {
    if (source.name().equals(target.toString())) {
      throw new IOException(
          PlainText.of(source.name()) + " is both source and target. Name another target.");
    }
    if (subscription.isPresent() && target.kind() != Destination.Kind.QUEUE) {
      throw new IOException(
          PlainText.of("Cannot move a subscription's messages to " + target + ". Name a queue."));
    }
    Mover mover = mover(store, source);
    return message -> mover.plan(message, target);
  }
}

package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code move} and {@code dlq retry} share. */
abstract class TransferCommand extends EditCommand {

  @Mixin private Selection selection;

  @Option(names = "--all", description = "Select every message.")
  private boolean all;

  @Option(
      names = "--prioritized",
      arity = "1",
      paramLabel = "true|false",
      description =
          "Whether the target queue has prioritizedMessages (default: as its messages so far).")
  private Boolean prioritized;

  private LanePolicy lanes;

  TransferCommand(Verb verb) {
    super(verb);
  }

  @Override
  final Selection selection() {
    selection.validate(spec, all);
    return selection;
  }

  @Override
  final void inspect(Inspection inspection) {
 lanes = LanePolicy.read(inspection.engine(), Optional.ofNullable(prioritized));
  }

  final Mover mover(MessageStore store, MessageSource source) throws IOException {
    if (source instanceof DestinationSource destination
        && (destination.info().destination().kind() != Destination.Kind.TOPIC
            || destination.subscription().isPresent())) {
      return new Mover(store, destination, lanes);
    }
    throw new IOException(
        "Cannot take messages from %s. The source must be a queue or a dead-letter channel, or for 'levee move' a JMS topic with --subscription CLIENT_ID:NAME."
            .formatted(PlainText.of(source.name())));
  }
}

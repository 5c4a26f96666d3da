package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.message.DelayFilter;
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
  @Mixin DelayFilter delays = filter;

  @Option(names = "--all", description = "Select every message.")
  private boolean all;

  @Option(
      names = "--prioritized",
      arity = "1",
      paramLabel = "true|false",
      description =
          "Whether the target queue has prioritizedMessages (default: as its messages so far).")
  private Boolean prioritized;

  @Mixin private Corrector corrector;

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
  final void inspect(Inspection inspection) throws IOException {
    corrector.prepare(spec, inspection.isRunning());
    lanes = LanePolicy.read(inspection.engine(), Optional.ofNullable(prioritized));
  }

  /** A correction destroys the old content. */
  @Override
  final boolean destroys() {
    return corrector.isGiven();
  }

  /** Plans the moves out of {@code source}. */
  abstract Action moves(MessageStore store, MessageSource source) throws IOException;

  @Override
  final Action action(MessageStore store, MessageSource source) throws IOException {
    Action moves = moves(store, source);
    if (corrector.isGiven() && hasJobRows(store)) {
      throw new IOException(
          "These jobs are rows of a database, which would keep the old content. Enqueue the corrected job in the service, and delete this one.");
    }
    return corrector.isGiven() ? message -> corrector.plan(message, moves) : moves;
  }

  @Override
  final void review(EditReport plan, long earlier) throws IOException {
    plan.corrections.addAll(corrector.takeDiffs());
    plan.corrected = corrector.isGiven();
    if (corrector.replacesBody() && earlier + plan.changed > 1 && !isGiven("--id")) {
      throw new IOException(
          "Several messages are selected, and all would get the same body. Choose each with --id.");
    }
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

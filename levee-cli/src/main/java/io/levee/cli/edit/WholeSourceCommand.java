package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.leveldb.edit.Subject;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@code purge} and {@code remove} share. */
abstract class WholeSourceCommand extends EditCommand {

  /** Whether the store is a broker's. */
  boolean brokers;

  WholeSourceCommand() {
    super(Verb.DELETE);
  }

  @Override
  void inspect(Inspection inspection) throws IOException {
    brokers = inspection.isBrokers();
  }

  @Override
  Selection selection() {
    return new Selection();
  }

  @Override
  Optional<Subject> shortcut(MessageSource source) {
    return source.whole();
  }

  /**
   * A queue loses its delayed jobs. A log topic keeps its delayed messages, as at its retention.
   */
  @Override
  List<MessageSource> parts(MessageSource source, Selection selection) {
    Optional<MessageSource> jobs =
        source.delayed().filter(any -> source instanceof DestinationSource);
    return Stream.concat(Stream.of(source), jobs.stream()).toList();
  }

  @Override
  Action action(MessageStore store, MessageSource source) {
    return Action.DELETE;
  }
}

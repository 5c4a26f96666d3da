package io.levee.cli.edit;

import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.cli.message.Sources;
import io.levee.leveldb.edit.Subject;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "purge",
    description = "Deletes all messages of a source.",
    footer = {
      "",
      "Examples:",
      "  levee purge data/levee orders --dry-run",
      "  levee purge data/levee 'DLQ.>' --online",
      "  levee purge data/levee reminders --delayed --yes",
      "  levee purge data/levee topic://events --subscription app:audit --yes",
      "",
      EditCommand.EXIT_STATUS
    })
public final class PurgeCommand extends EditCommand {

  @Parameters(paramLabel = "SOURCE", index = "1", description = Sources.HELP)
  private String sourceName;

  @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION_HELP)
  private Optional<String> subscription = Optional.empty();

  PurgeCommand() {
    super(Verb.DELETE);
  }

  @Override
  Selection selection() {
    return new Selection();
  }

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    return resolve(store, sourceName, subscription);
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

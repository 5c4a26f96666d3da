package io.levee.cli.edit;

import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.Sources;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
public final class PurgeCommand extends WholeSourceCommand {

  @Parameters(paramLabel = "SOURCE", index = "1", description = Sources.HELP)
  private String sourceName;

  @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION_HELP)
  private Optional<String> subscription = Optional.empty();

  @Mixin final DelayFilter delays = filter;

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    return resolve(store, sourceName, subscription);
  }
}

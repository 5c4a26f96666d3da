package io.levee.cli.edit;

import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.cli.message.Sources;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Deletes selected messages or cancels jobs.",
    footer = {
      "",
      "Examples:",
      "  levee delete data/levee orders --selector \"region = 'eu'\" --dry-run",
      "  levee delete data/levee orders --id ID:shop-4021-1764567890-1:1:1:1:7 --yes",
      "  levee delete data/levee orders --contains C-1042 --until 2h --online",
      "  levee delete data/levee reminders --delayed --selector \"header = 'trial'\" --yes",
      "",
      EditCommand.EXIT_STATUS
    })
public final class DeleteCommand extends EditCommand {

  @Parameters(paramLabel = "SOURCE", index = "1", description = Sources.HELP)
  private String sourceName;

  @Option(names = "--subscription", paramLabel = "NAME", description = SUBSCRIPTION_HELP)
  private Optional<String> subscription = Optional.empty();

  @Mixin private Selection selection;
  @Mixin DelayFilter delays = filter;

  @Option(names = "--dispatched", description = DISPATCHED_HELP)
  private boolean dispatched;

  DeleteCommand() {
    super(Verb.DELETE);
  }

  @Override
  Selection selection() {
    selection.validate(spec);
    if (!selection.isRestricted()) {
      throw usage("Specify " + Selection.FILTERS + ", or use 'levee purge' to delete all");
    }
    return selection;
  }

  @Override
  boolean takesDispatched() {
    return dispatched;
  }

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    return resolve(store, sourceName, subscription);
  }

  @Override
  Action action(MessageStore store, MessageSource source) {
    return message -> {
      if (message.subject().isEmpty()) {
        throw new IOException(
            PlainText.of(source.name())
                + " is append-only, so single messages cannot be deleted. Use 'levee purge'.");
      }
      return Action.DELETE.plan(message);
    };
  }
}

package io.levee.cli.edit;

import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Sources;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Destination;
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

  @Mixin DelayFilter delays = filter;

  private boolean hasWarned;

  @Override
  Sources.Matches sources(MessageStore store) throws IOException {
    return resolve(store, sourceName, subscription);
  }

  @Override
  Action action(MessageStore store, MessageSource source) {
    return brokers ? new BrokerPurge(store) : Action.DELETE;
  }

  /** Like a purge through JMX, it also takes the messages of a queue that branches hold. */
  private final class BrokerPurge implements Action {

    private final MessageStore store;

    BrokerPurge(MessageStore store) {
      this.store = store;
    }

    @Override
    public Step plan(FoundMessage message) throws IOException {
      return DELETE.plan(message);
    }

    @Override
    public Step planHeld(FoundMessage message) {
      if (!(message.subject().orElse(null) instanceof Subject.Stored held)
          || held.source().kind() != Destination.Kind.QUEUE) {
        return Action.super.planHeld(message);
      }
      if (!hasWarned) {
        hasWarned = true;
        output.warn(
            "In-doubt XA branches hold some of these messages. They stay listed until their branches end, and no rollback delivers them. An undo leaves them out.");
      }
      return new Change(
          Operation.of(Operation.Action.DELETE_HELD, held),
          0,
          Optional.of(transaction -> OfflineStore.purgeHeld(store, transaction, held.position())));
    }
  }
}
